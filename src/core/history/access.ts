/** What a client operation does to the system's data. A workload declares it for each of its functions. */

export const ACCESSES = ['read', 'write', 'take', 'other'] as const;

/**
 * - `read` returns data and changes none.
 * - `write` may change data, whatever it returns. A transaction is a write.
 * - `take` removes data and returns it, as a dequeue does.
 * - `other` neither returns data nor changes it, as a subscription or a health probe does.
 */
export type Access = (typeof ACCESSES)[number];

/** The declared accesses, by function. */
export type Accesses = Readonly<Record<string, Access>>;

const READ_VERBS = /^(read|get|poll|peek|list|scan|range|effects)$/;
const TAKE_VERBS = /^(dequeue|drain|receive)$/;

export function declaredAccesses(
  operations: readonly { readonly f: string; readonly access?: Access }[] = [],
): Accesses {
  // Earlier releases accepted any entry in a user's list.
  return Object.fromEntries(
    operations.flatMap((each) => (ACCESSES.includes(each?.access as Access) ? [[each.f, each.access!]] : [])),
  );
}

/**
 * The declared access of a function. This is the only fallback for a user's workload, a foreign history and a
 * run of an earlier release: the first word of the name decides, and then whether there is an argument.
 */
export function operationAccess(declared: Accesses, f: string, argument: () => unknown): Access {
  if (Object.hasOwn(declared, f)) return declared[f]!;
  const words = f.split(/[^A-Za-z]+|(?<=[a-z])(?=[A-Z])/).map((word) => word.toLowerCase());
  const verb = words.find((word) => word !== 'final') ?? '';
  if (TAKE_VERBS.test(verb)) return 'take';
  // `get-and-set` and `read-modify-write` only start as reads.
  if (READ_VERBS.test(verb) && !words.includes('and') && !words.includes('write')) return 'read';
  return (argument() ?? null) === null ? 'other' : 'write';
}
