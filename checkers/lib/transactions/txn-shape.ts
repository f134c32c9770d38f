/**
 * Validates that a completion has the micro-operations of its invocation, with the reads filled in. A client
 * that drops or changes one would cause a false alarm.
 */
import { LENGTH_INT, LENGTH_NULL, NONE, type PackedTxns } from '../../../src/index.ts';

/** The micro-operation that reads a key. */
export const READ = 'r';
/** The micro-operation that reads all rows that match a predicate. */
export const PREDICATE_READ = 'rp';

/** Whether a micro-operation's value is known only if its transaction committed. */
export function isRead(f: string): boolean {
  return f === READ || f === PREDICATE_READ;
}

/** Whether the transactions of two events differ only in their read results. */
export function comparerButReads({ at, words, fs }: PackedTxns): (a: number, b: number) => boolean {
  const read = fs.indexOf(READ);
  const predicateRead = fs.indexOf(PREDICATE_READ);
  return (a, b) => {
    if (at[a] === NONE || at[b] === NONE) return at[a] === at[b];
    let left = at[a]!;
    let right = at[b]!;
    let count = words[left++]!;
    if (count !== words[right++]) return false;
    for (; count > 0; count--) {
      if (words[left] !== words[right] || words[left + 1] !== words[right + 1]) return false;
      const leftSize = sizeOf(words[left + 2]!);
      const rightSize = sizeOf(words[right + 2]!);
      if (words[left] !== read && words[left] !== predicateRead) {
        if (words[left + 2] !== words[right + 2]) return false;
        for (let i = 0; i < leftSize; i++) if (words[left + 3 + i] !== words[right + 3 + i]) return false;
      }
      left += 3 + leftSize;
      right += 3 + rightSize;
    }
    return true;
  };
}

/** Words that follow a length. */
export function sizeOf(length: number): number {
  if (length === LENGTH_INT) return 1;
  return length === LENGTH_NULL ? 0 : length;
}
