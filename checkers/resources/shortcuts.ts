/**
 * Spares the engine most of its work. A history has thousands of short-lived records, and setting up a search
 * for each costs more than the search itself. Neither shortcut can report an anomaly.
 */
import { NEVER } from '../linearizable/index.ts';
import { type Access, earliest, isObservation } from './operations.ts';

type Row = Access['fields'];

/** The guess takes quadratic time, and a long record repays the set-up of a search. */
const GUESSED_ACCESSES_MAX = 200;

function includes(row: Row, seen: Row): boolean {
  if (row === null || seen === null) return row === seen;
  for (const field in seen) if (row[field] !== seen[field]) return false;
  return true;
}

function sharesMark(a: Row | undefined, b: Row): boolean {
  for (const field in a) if (a[field] === b?.[field]) return true;
  return false;
}

/** Omits each list entry that only repeats the one before it, if nothing overlaps either of the two. */
export function withoutRepeats(accesses: readonly Access[]): Access[] {
  let busyUntil = -1;
  let previous: Access | undefined;
  return accesses.filter((access, i) => {
    const isAlone = busyUntil < access.op && access.end < (accesses[i + 1]?.op ?? NEVER);
    const isCandidate = isAlone && access.kind === 'list' && !access.isFinal;
    if (access.end !== NEVER) busyUntil = Math.max(busyUntil, access.end);
    if (isCandidate && previous !== undefined && includes(previous.fields, access.fields)) return false;
    previous = isCandidate ? access : undefined;
    return true;
  });
}

/** True if one guess, without backtracking, finds a legal order. */
export function hasObviousOrder(
  accesses: readonly Access[],
  mayLag: (access: Access) => boolean,
  mayWriteBack: boolean,
): boolean {
  return accesses.length <= GUESSED_ACCESSES_MAX && new Guess(accesses, mayLag, mayWriteBack).isLegal();
}

/** Replays the accesses. A write takes effect when it completes, unless another access needs it earlier. */
class Guess {
  readonly #accesses: readonly Access[];
  readonly #mayLag: (access: Access) => boolean;
  readonly #mayWriteBack: boolean;
  #row: Row = null;
  /** Each earlier row, and the last invocation before it was replaced. */
  readonly #past: { readonly row: Row; readonly until: number }[] = [];
  #pending: Access[] = [];
  #lastInvocation = -1;

  constructor(accesses: readonly Access[], mayLag: (access: Access) => boolean, mayWriteBack: boolean) {
    this.#accesses = accesses;
    this.#mayLag = mayLag;
    this.#mayWriteBack = mayWriteBack;
  }

  isLegal(): boolean {
    for (const access of this.#accesses) {
      if (!this.#completeUntil(access.op)) return false;
      this.#lastInvocation = access.op;
      if (!this.#isExplained(access)) this.#pending.push(access);
    }
    return this.#completeUntil(NEVER);
  }

  #isExplained(access: Access): boolean {
    if (!isObservation(access)) return false;
    if (includes(this.#row, access.fields)) return true;
    if (this.#mayLag(access)) for (const { row } of this.#past) if (includes(row, access.fields)) return true;
    return false;
  }

  #completeUntil(index: number): boolean {
    for (;;) {
      const due = earliest(this.#pending);
      if (due === undefined || due.end > index) return true;
      if (!this.#apply(due)) return false;
    }
  }

  #apply(access: Access): boolean {
    const { kind, fields, ifMatch } = access;
    if (!isObservation(access)) this.#pending = this.#pending.filter((each) => each !== access);
    for (const other of this.#pending)
      if (!isObservation(other) && this.#pending.includes(other) && this.#precedes(other, access))
        if (!this.#apply(other)) return false;
    if (isObservation(access)) return !this.#pending.includes(access);
    const row = this.#row;
    if (row !== null && (kind === 'create' || (ifMatch && !includes(row, ifMatch.fields)))) return false;
    this.#row = kind === 'update' ? this.#updatedRow(access) : fields;
    this.#past.push({ row, until: this.#lastInvocation });
    this.#pending = this.#pending.filter((each) => !this.#isExplained(each));
    return true;
  }

  /** An update writes back an old copy only if that explains the next sighting of its mark. */
  #updatedRow({ op, fields, ifMatch }: Access): Row {
    const next = this.#row && { ...this.#row, ...fields };
    if (!this.#mayWriteBack || ifMatch !== undefined) return next;
    const seen = this.#accesses.find(
      (each) => each.end > op && isObservation(each) && sharesMark(fields, each.fields),
    );
    if (seen === undefined || includes(next, seen.fields)) return next;
    for (const { row, until } of this.#past) {
      const copy = until >= op && row && { ...row, ...fields };
      if (copy && includes(copy, seen.fields)) return copy;
    }
    return next;
  }

  /** Whether a pending write should take effect before this access. */
  #precedes(write: Access, access: Access): boolean {
    if (isObservation(access))
      return access.fields === null ? write.kind === 'delete' : sharesMark(write.fields, access.fields);
    if (access.kind === 'create') return this.#row !== null && write.kind === 'delete';
    if (write.kind !== 'update') return false;
    if (access.ifMatch !== undefined) return sharesMark(access.ifMatch.fields, write.fields);
    if (write.ifMatch !== undefined) return true;
    if (write.end === NEVER) return false;
    // Of two concurrent writes, the one that is visible for longer came second.
    for (let i = this.#accesses.length - 1; this.#accesses[i] !== access; i--) {
      const seen = this.#accesses[i]!;
      if (!isObservation(seen) || this.#mayLag(seen)) continue;
      if (sharesMark(write.fields, seen.fields)) return false;
      if (access.fields === null ? seen.fields === null : sharesMark(access.fields, seen.fields)) return true;
    }
    return access.kind === 'delete';
  }
}
