/** Each transaction's last write to each key, which is the only one that other transactions may read. */
import { NONE, TYPE } from '../../../src/index.ts';
import type { Txns } from './transactions.ts';

/** Concatenated per-transaction lists: those of `txn` run from `writesAt[txn]` to `writesAt[txn + 1]`. */
export interface FinalWrites {
  readonly writesAt: Int32Array;
  /** Versions written by transactions that may have committed, ordered by key. */
  readonly writes: Int32Array;
  /** Key of each entry of `writes`. */
  readonly writtenKeys: Int32Array;
}

export function finalWrites(txns: Txns): FinalWrites {
  const { count, outcome, at, micros, keys, versions } = txns;
  const writesAt = new Int32Array(count + 1);
  const sizeMax = micros.reduce((sum, micro) => (micro < 0 ? sum + 1 : sum), 0);
  const writes = new Int32Array(sizeMax);
  const writtenKeys = new Int32Array(sizeMax);
  const seenBy = new Int32Array(versions.keyCount).fill(NONE);
  let end = 0;
  for (let txn = 0; txn < count; txn++) {
    const start = end;
    writesAt[txn] = start;
    if (outcome[txn] === TYPE.fail) continue;
    for (let micro = at[txn + 1]! - 1; micro >= at[txn]!; micro--) {
      const key = keys[micro]!;
      if (micros[micro]! >= 0 || seenBy[key] === txn) continue;
      seenBy[key] = txn;
      writes[end] = ~micros[micro]!;
      writtenKeys[end++] = key;
    }
    sortByKey({ writtenKeys, writes }, start, end);
  }
  writesAt[count] = end;
  return { writesAt, writes: writes.subarray(0, end), writtenKeys: writtenKeys.subarray(0, end) };
}

/** Size limit for insertion sort. */
const FEW = 32;

function sortByKey(
  { writtenKeys: keys, writes }: Pick<FinalWrites, 'writtenKeys' | 'writes'>,
  start: number,
  end: number,
): void {
  if (end - start > FEW) {
    const pairs = Array.from(writes.subarray(start, end), (write, i) => [keys[start + i]!, write] as const);
    pairs.sort(([a], [b]) => a - b);
    keys.set(
      pairs.map(([key]) => key),
      start,
    );
    writes.set(
      pairs.map(([, write]) => write),
      start,
    );
    return;
  }
  for (let next = start + 1; next < end; next++) {
    const key = keys[next]!;
    const write = writes[next]!;
    let at = next;
    for (; at > start && keys[at - 1]! > key; at--) {
      keys[at] = keys[at - 1]!;
      writes[at] = writes[at - 1]!;
    }
    keys[at] = key;
    writes[at] = write;
  }
}
