/**
 * The store's invalidation protocol (Gray and Cheriton, "Leases: an efficient fault-tolerant mechanism for
 * distributed file cache consistency", SOSP 1989). A write locks the key and invalidates it in every cache
 * that may hold it. Once the write is durable and each of those caches has confirmed or lost its session, it
 * is acknowledged and the key is unlocked.
 */
import type { DiskError, Env } from '../../../src/index.ts';
import type { Change, Message, ToCache, ToStore } from '../messages.ts';
import { isSameValue } from '../same-value.ts';
import { Directory } from './directory.ts';
import { Peers } from './peers.ts';
import { type Item, Records } from './records.ts';
import type { Session } from './session.ts';

type Load = Extract<ToStore, { kind: 'load' }>;

/** A key with an operation in progress. */
export interface Lock {
  /** The journal position that must be durable; infinite while the key is being recalled. */
  position: number;
  readonly waitsFor: Set<Session>;
  readonly acknowledge: () => void;
  /** Requests that arrived while the key was locked. */
  readonly queue: (() => void)[];
}

export abstract class Keys extends Peers {
  protected readonly records: Records;
  protected readonly directory = new Directory();
  protected readonly locks = new Map<string, Lock>();
  /** The requests waiting for a lock, to detect retransmissions. */
  readonly #waiting = new Set<string>();

  constructor(env: Env<Message>) {
    super(env);
    this.records = new Records(env, this);
  }

  // ---- locks ------------------------------------------------------------------------------------

  protected whenUnlocked(key: string, then: () => void): void {
    const lock = this.locks.get(key);
    if (lock === undefined) this.whenUnowned(key, then);
    else lock.queue.push(then);
  }

  /** Like `whenUnlocked`, but ignores retransmissions of a waiting request. */
  protected whenUnlockedOnce(
    key: string,
    { cache, id }: { cache: number; id: number },
    then: () => void,
  ): void {
    const mark = `${cache} ${id} ${key}`;
    if (this.#waiting.has(mark)) return;
    this.#waiting.add(mark);
    this.whenUnlocked(key, () => {
      this.#waiting.delete(mark);
      then();
    });
  }

  /** Runs the callback once no cache owns the key. */
  protected abstract whenUnowned(key: string, then: () => void): void;

  /** Invalidates all entries older than `version`, and then calls `acknowledge`. */
  protected lock(key: string, version: number, acknowledge: () => void): void {
    const holders = this.holdersOf(key);
    const waitsFor = new Set(this.waitingFor(holders));
    this.locks.set(key, { position: this.records.position, waitsFor, acknowledge, queue: [] });
    const sinceMs = this.env.monotonic();
    for (const session of holders) {
      session.unconfirmed.set(key, { version, sinceMs });
      this.send(session.cache, { kind: 'drop', key, version });
    }
  }

  /** The sessions to invalidate. */
  protected holdersOf(key: string): readonly Session[] {
    return this.directory.take(key);
  }

  /** The sessions whose confirmation a write must wait for. */
  protected waitingFor(holders: readonly Session[]): readonly Session[] {
    return holders;
  }

  protected onDropped(cache: number, key: string, version: number): void {
    const session = this.currentSession(cache);
    if (session === null || (session.unconfirmed.get(key)?.version ?? Number.POSITIVE_INFINITY) > version)
      return;
    session.unconfirmed.delete(key);
    this.onFree(key, session);
  }

  protected override onFree(key: string, session: Session): void {
    const lock = this.locks.get(key);
    if (lock?.waitsFor.delete(session)) this.unlockIfDone(key, lock);
  }

  protected unlockIfDone(key: string, lock: Lock): void {
    if (lock.waitsFor.size > 0 || lock.position > this.records.durable) return;
    this.locks.delete(key);
    lock.acknowledge();
    for (const then of lock.queue) this.whenUnlocked(key, then);
  }

  onDurable(): void {
    for (const [key, lock] of this.locks) this.unlockIfDone(key, lock);
  }

  /** Fail-stop: a restart recovers whatever reached the disk. */
  onDiskError(operation: string, error: DiskError): void {
    this.env.log({ name: 'disk-failed', operation, error });
    this.stop();
  }

  override endTurn(): void {
    this.records.flush();
    super.endTurn();
  }

  // ---- reads and writes -------------------------------------------------------------------------

  /** The value is read now, even if `lookupMs` delays the reply. */
  protected onLoad(cache: number, number: number, { id, key, known, leased }: Load): void {
    const session = leased ? this.sessionOf(cache, number) : null;
    const item = this.records.get(key);
    if (session !== null) this.trackHolder(key, session, item);
    const version = item?.version ?? 0;
    const isSame = version === known && version > 0;
    const value = isSame ? null : (item?.value ?? null);
    const asOf = this.records.latest;
    const result = { id, key, version, asOf, isSame, value, session: session?.number ?? 0 };
    this.#sendAfterLookup(cache, { kind: 'loaded', ...result });
  }

  #sendAfterLookup(cache: number, item: ToCache): void {
    const { lookupMs } = this.settings;
    if (lookupMs === 0) this.send(cache, item);
    else this.env.after(lookupMs, () => this.send(cache, item));
  }

  /** Records the session as a holder, also of a negative entry, so that it is invalidated. */
  protected trackHolder(key: string, session: Session, _item: Item | undefined): void {
    this.directory.add(key, session);
  }

  protected onChange(cache: number, id: number, { key, value, expected }: Change): void {
    if (expected !== null && !isSameValue(this.records.get(key)?.value, expected)) {
      this.send(cache, { kind: 'changed', id, version: 0, session: 0 });
      return;
    }
    const version = this.records.set(key, value);
    this.lock(key, version, () => this.#acknowledge(cache, { id, key, version }));
  }

  /** The writing cache may keep the new value, so it becomes a holder. */
  #acknowledge(cache: number, { id, key, version }: { id: number; key: string; version: number }): void {
    const session = this.currentSession(cache);
    if (session !== null) this.directory.add(key, session);
    this.send(cache, { kind: 'changed', id, version, session: session?.number ?? 0 });
  }

  override status(): Readonly<Record<string, string | number | boolean | null>> {
    const { size: keys, latest } = this.records;
    return { ...super.status(), keys, latest, locked: this.locks.size };
  }
}
