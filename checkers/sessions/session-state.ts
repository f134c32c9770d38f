/**
 * A session's accesses so far, per key, and what it must see by now. A write is forgotten once a remembered
 * write is known to follow it in the version order.
 */
import type { Clock } from '../lib/weak-isolation/clock.ts';
import type { Guarantees } from './guarantees.ts';

const NOTHING: ReadonlySet<number> = new Set();

export class SessionState {
  readonly #guarantees: Guarantees;
  /** By key: the session's own writes. */
  readonly #writes = new Map<number, Set<number>>();
  /** By key: the writes that it has read from, excluding the initial state. */
  readonly #reads = new Map<number, Set<number>>();
  /** The dependencies of its last write. */
  wroteClock: Clock | undefined;
  /** The dependencies of everything it has read. */
  readClock: Clock | undefined;

  constructor(guarantees: Guarantees) {
    this.#guarantees = guarantees;
  }

  writesOf(key: number): ReadonlySet<number> {
    return this.#writes.get(key) ?? NOTHING;
  }

  readsOf(key: number): ReadonlySet<number> {
    return this.#reads.get(key) ?? NOTHING;
  }

  wrote(key: number, write: number): void {
    const has = this.#guarantees;
    if (has.has('monotonic-writes')) this.#writes.delete(key);
    note(this.#writes, key, write);
    // Earlier reads precede this write, and hence later writes too. With monotonic reads, one is remembered
    // anyway and gives a shorter proof.
    const isBehind = has.has('monotonic-writes') && has.has('writes-follow-reads');
    if (isBehind && !has.has('monotonic-reads')) this.#reads.delete(key);
  }

  /** A negative `write` means the initial state. */
  hasRead(key: number, write: number): void {
    if (write < 0) return;
    const has = this.#guarantees;
    const isOwn = this.writesOf(key).has(write);
    if (has.has('monotonic-reads')) this.#reads.delete(key);
    note(this.#reads, key, write);
    if (!has.has('read-your-writes') || has.has('monotonic-writes')) return;
    // The session's own writes precede the version it has just read.
    if (isOwn) this.#writes.set(key, new Set([write]));
    else if (has.has('monotonic-reads')) this.#writes.delete(key);
  }
}

function note(lists: Map<number, Set<number>>, key: number, write: number): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, new Set([write]));
  else list.add(write);
}
