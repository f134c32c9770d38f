/**
 * Index of each key's writers by session. A *group* holds the writers of one key in one session, in session
 * order. "The last writer of x among the first n transactions of session s" is then a search within a group.
 */
import { NONE } from '../../../src/index.ts';
import type { Recorded } from './recorded.ts';

export interface WritersByKey {
  /** Groups of each key: `groupsAt[key]` to `groupsAt[key + 1]`. */
  readonly groupsAt: Int32Array;
  /** By group: its session. */
  readonly session: Int32Array;
  /** Writers of each group: `writersAt[group]` to `writersAt[group + 1]` in `writers`. */
  readonly writersAt: Int32Array;
  readonly writers: Int32Array;
}

/** Stable sort of numbers by a small code. Also returns the start index of each code. */
function sortedBy(items: Int32Array, codeOf: (item: number) => number, codes: number) {
  const at = new Int32Array(codes + 1);
  for (const item of items) at[codeOf(item) + 1]!++;
  for (let code = 0; code < codes; code++) at[code + 1]! += at[code]!;
  const next = at.slice(0, codes);
  const sorted = new Int32Array(items.length);
  for (const item of items) sorted[next[codeOf(item)]!++] = item;
  return { sorted, at };
}

export function writersByKey({ txns, sessions, seen }: Recorded): WritersByKey {
  const { writesAt, writtenKeys } = seen;
  const writerOf = new Int32Array(writtenKeys.length);
  for (let txn = 0; txn < txns.count; txn++) writerOf.fill(txn, writesAt[txn]!, writesAt[txn + 1]!);
  const sessionOf = (write: number) => sessions.session[writerOf[write]!]!;
  const all = new Int32Array(writtenKeys.length).map((_, write) => write);
  const bySession = sortedBy(all, sessionOf, sessions.count).sorted;
  const { sorted, at } = sortedBy(bySession, (write) => writtenKeys[write]!, txns.versions.keyCount);
  const groupsAt = new Int32Array(txns.versions.keyCount + 1);
  const session: number[] = [];
  const writersAt: number[] = [];
  for (let key = 0; key < txns.versions.keyCount; key++) {
    groupsAt[key] = session.length;
    for (let i = at[key]!; i < at[key + 1]!; i++) {
      const ofWrite = sessionOf(sorted[i]!);
      if (i > at[key]! && session[session.length - 1] === ofWrite) continue;
      session.push(ofWrite);
      writersAt.push(i);
    }
  }
  groupsAt[txns.versions.keyCount] = session.length;
  writersAt.push(sorted.length);
  return {
    groupsAt,
    session: Int32Array.from(session),
    writersAt: Int32Array.from(writersAt),
    writers: sorted.map((write) => writerOf[write]!),
  };
}

/** Finds last writers, exploiting the locality of consecutive queries. */
export class LastWriters {
  readonly #by: WritersByKey;
  readonly #position: Int32Array;
  /** By group: the position of the previous result. */
  readonly #hint: Int32Array;

  constructor(by: WritersByKey, position: Int32Array) {
    this.#by = by;
    this.#position = position;
    this.#hint = by.writersAt.slice(0, by.session.length);
  }

  /** The group's last writer among the first `count` transactions of its session, or NONE. */
  within(group: number, count: number): number {
    const { writers, writersAt } = this.#by;
    const position = this.#position;
    let low = writersAt[group]!;
    let high = writersAt[group + 1]!;
    let at = this.#hint[group]!;
    const isForward = position[writers[at]!]! <= count;
    for (let step = 1; at >= low && at < high; step *= 2) {
      if (position[writers[at]!]! <= count) {
        low = at + 1;
        if (!isForward) break;
        at += step;
      } else {
        high = at;
        if (isForward) break;
        at -= step;
      }
    }
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (position[writers[middle]!]! <= count) low = middle + 1;
      else high = middle;
    }
    if (low === writersAt[group]!) return NONE;
    this.#hint[group] = low - 1;
    return writers[low - 1]!;
  }
}
