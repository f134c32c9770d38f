/**
 * Cuts the notices of one stream into the results of consecutive watches. It never sorts changes or drops a
 * repeated one, since those are the mistakes that the checker looks for.
 *
 * Example: a write of keys 1 and 2 gets revision 7, and the server sends each change in its own message.
 * After the first message, a result with `next: 8` would claim that key 2 was skipped, and one with
 * `next: 7` would get key 1 again after a reconnect. The change therefore waits until the write is complete,
 * or until a later revision or a progress notice shows that the rest will not come.
 */
import type { Advance, Change } from './changes.ts';

export interface Batch {
  readonly events: readonly Change[];
  readonly next: number;
}

export class Cursor {
  /** The revision at which the next watch resumes. */
  next: number;
  readonly #sizeOf: (value: unknown) => number;
  #pending: Advance[] = [];

  /** `sizeOf` returns the number of keys in the write of a value. */
  constructor(from: number, sizeOf: (value: unknown) => number) {
    this.next = from;
    this.#sizeOf = sizeOf;
  }

  /** The revision at which a watch would resume once it has taken all that is complete. */
  get reached(): number {
    const complete = this.#pending.slice(0, this.#completeCount());
    return complete.reduce((next, { revision }) => Math.max(next, revision + 1), this.next);
  }

  add(notice: Advance): void {
    this.#pending.push(notice);
  }

  /** Undefined if the stream has nothing new. With `onlyKey`, the changes of other keys only move `next`. */
  take(onlyKey?: number): Batch | undefined {
    const from = this.next;
    const events: Change[] = [];
    let promised = -1;
    let count = 0;
    for (const notice of this.#pending.slice(0, this.#completeCount())) {
      const { change } = notice;
      const isWanted = change !== undefined && (onlyKey ?? change[1]) === change[1];
      // Within one result, the checker could not see that a progress notice came before this change.
      if (isWanted && notice.revision <= promised) break;
      if (isWanted) events.push(change);
      if (notice.kind === 'progress') promised = Math.max(promised, notice.revision);
      // A lagging node may report a revision before the start of the watch, which promises nothing.
      this.next = Math.max(this.next, notice.revision + 1);
      count++;
    }
    this.#pending = this.#pending.slice(count);
    return events.length > 0 || this.next > from ? { events, next: this.next } : undefined;
  }

  /** The number of notices before a write that has arrived only in part. */
  #completeCount(): number {
    const pending = this.#pending;
    const last = pending.findLast(({ kind }) => kind === 'change');
    if (last === undefined || last.revision < this.next) return pending.length;
    const parts = pending.filter(({ kind, revision }) => kind === 'change' && revision === last.revision);
    const isComplete =
      new Set(parts.map(({ change }) => change?.[1])).size >= this.#sizeOf(last.change?.[2]) ||
      pending.some(({ kind, revision }) => revision >= last.revision + Number(kind === 'change'));
    return isComplete ? pending.length : pending.indexOf(parts[0]!);
  }
}
