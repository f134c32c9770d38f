/**
 * Checks that a transaction's completion matches its invocation: the same micro-operations, apart from read
 * results.
 */
import { type History, NONE, type PackedTxns } from '../../../src/index.ts';
import { canonicalText } from '../canonical.ts';
import type { comparerButReads } from '../transactions/txn-shape.ts';

/** Unwraps values that carry metadata besides the written value. The calling checker defines the format. */
export interface Unwrapping {
  /** Extracts the written value. */
  plain(value: unknown): unknown;
  /** Called for each version with the raw value and the invocation index of its operation. */
  note(version: number, value: unknown, operation: number): void;
}

export interface InvocationContext {
  readonly history: History;
  readonly packed: PackedTxns;
  readonly isSameButReads: ReturnType<typeof comparerButReads>;
  readonly unwrapping: Unwrapping | undefined;
}

export function matchesInvocation(
  { history, packed, isSameButReads, unwrapping }: InvocationContext,
  { invocation, completion }: { readonly invocation: number; readonly completion: number },
): boolean {
  if (packed.at[invocation] !== NONE && packed.at[completion] !== NONE) {
    return isSameButReads(invocation, completion);
  }
  const values = { requested: history.valueAt(invocation), output: history.valueAt(completion) };
  if (history.fAt(invocation) === 'write') return isSameWrite(values, unwrapping);
  const { requested, output } = values;
  if (!Array.isArray(requested) || !Array.isArray(output)) return true;
  const isSame = (micro: unknown, i: number) =>
    isSameMicro({ requested: micro, output: output[i] }, unwrapping);
  return requested.length === output.length && requested.every(isSame);
}

interface Compared {
  readonly requested: unknown;
  readonly output: unknown;
}

/** Malformed micro-operations are reported elsewhere. */
function isSameMicro({ requested, output }: Compared, unwrapping: Unwrapping | undefined): boolean {
  if (!Array.isArray(requested) || !Array.isArray(output)) return true;
  if (requested[0] !== output[0] || requested[1] !== output[1]) return false;
  return requested[0] !== 'w' || isSameWrite({ requested: requested[2], output: output[2] }, unwrapping);
}

function isSameWrite({ requested, output }: Compared, unwrapping: Unwrapping | undefined): boolean {
  const plain = (value: unknown) => (unwrapping === undefined ? value : unwrapping.plain(value)) ?? null;
  return (
    plain(requested) === plain(output) || canonicalText(plain(requested)) === canonicalText(plain(output))
  );
}
