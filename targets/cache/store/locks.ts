/**
 * The store's invalidation protocol (Gray and Cheriton, "Leases: an efficient fault-tolerant mechanism for
 * distributed file cache consistency", SOSP 1989). A write locks the key and invalidates it in every cache
 * that may hold it. Once the write is durable and each of those caches has confirmed or lost its session, it
 * is acknowledged and the key is unlocked.
 */
import { assert } from '../../../src/index.ts';
import type { Directory } from './directory.ts';
import type { Owner, Records } from './records.ts';
import type { Session } from './session.ts';
import type { Sessions } from './sessions.ts';

/** A key with an operation in progress. */
interface Lock {
  /** The journal position that must be durable; infinite while the key is being recalled. */
  position: number;
  readonly waitsFor: Set<Session>;
  readonly acknowledge: () => void;
  /** Requests that arrived while the key was locked. */
  readonly queue: (() => void)[];
}

export interface LocksOptions {
  readonly records: Records;
  readonly directory: Directory;
  readonly sessions: Sessions;
  /** Requests the return of a key that a cache owns. It stays locked until `onReturned`. */
  recall(key: string, owner: Owner): void;
}

export class Locks {
  readonly #options: LocksOptions;
  readonly #locks = new Map<string, Lock>();
  /** The requests waiting for a lock, to detect retransmissions. */
  readonly #waiting = new Set<string>();

  constructor(options: LocksOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#locks.size;
  }

  get waitingCount(): number {
    return this.#waiting.size;
  }

  /** Runs the callback once the key is unlocked and no cache owns it. */
  whenUnlocked(key: string, then: () => void): void {
    const lock = this.#locks.get(key);
    const owner = this.#options.records.ownerOf(key);
    if (lock !== undefined) lock.queue.push(then);
    else if (owner === undefined) then();
    else {
      const position = Number.POSITIVE_INFINITY;
      this.#locks.set(key, { position, waitsFor: new Set(), acknowledge: () => {}, queue: [then] });
      this.#options.recall(key, owner);
    }
  }

  /** Like `whenUnlocked`, but ignores retransmissions of a waiting request. */
  whenUnlockedOnce(key: string, { cache, id }: { cache: number; id: number }, then: () => void): void {
    const request = `${cache} ${id} ${key}`;
    if (this.#waiting.has(request)) return;
    this.#waiting.add(request);
    this.whenUnlocked(key, () => {
      this.#waiting.delete(request);
      then();
    });
  }

  /** Invalidates all entries older than `version`, and then calls `acknowledge`. */
  lock(key: string, version: number, acknowledge: () => void): void {
    assert(!this.#locks.has(key), 'a key has one operation at a time');
    const { records, directory, sessions } = this.#options;
    const holders = directory.take(key);
    const waitsFor = new Set(this.mustConfirm(holders));
    this.#locks.set(key, { position: records.position, waitsFor, acknowledge, queue: [] });
    for (const session of holders) sessions.invalidate(session, key, version);
  }

  /** The sessions whose confirmation a write must wait for. */
  protected mustConfirm(holders: readonly Session[]): readonly Session[] {
    return holders;
  }

  onInvalidated(key: string, session: Session): void {
    const lock = this.#locks.get(key);
    if (lock?.waitsFor.delete(session)) this.#unlockIfDone(key, lock);
  }

  /** A recalled key is back. It is unlocked once its return is durable. */
  onReturned(key: string): void {
    const lock = this.#locks.get(key);
    assert(lock?.position === Number.POSITIVE_INFINITY, 'a recalled key must be locked until its return');
    lock.position = this.#options.records.position;
  }

  onDurable(): void {
    for (const [key, lock] of this.#locks) this.#unlockIfDone(key, lock);
  }

  #unlockIfDone(key: string, lock: Lock): void {
    if (lock.waitsFor.size > 0 || lock.position > this.#options.records.durable) return;
    this.#locks.delete(key);
    lock.acknowledge();
    for (const then of lock.queue) this.whenUnlocked(key, then);
  }
}
