/**
 * Read-through caching. A miss is loaded from the key's store, and concurrent misses share one load. A load
 * that is overtaken by an invalidation is discarded, like a fill without a valid lease in "Scaling Memcache
 * at Facebook" (NSDI 2013, section 3.2.1).
 */
import { assert, type Env } from '../../../src/index.ts';
import type { Message, ToCache } from '../messages.ts';
import { STATUS } from '../requests.ts';
import { DRIFT_RATIO } from '../settings.ts';
import { NONE } from '../tiers/slot-lists.ts';
import type { CacheContext } from './context.ts';
import type { Entries } from './entries.ts';
import type { ReadRequester, ReplyBuffer } from './reply-buffer.ts';
import { NO_LEASE, type Stores } from './stores.ts';

type Loaded = Extract<ToCache, { kind: 'loaded' }>;

/** The retransmission interval for loads. */
const RETRY_MS = 150;
/** A read is rejected after waiting this long. */
const TIMEOUT_MS = 500;

/** A read that is waiting for a load. */
export interface Waiter extends ReadRequester {
  readonly staleMs: number;
  readonly sinceMs: number;
}

/** A load in flight. */
export interface Flight {
  readonly key: string;
  readonly store: number;
  /** The request id; 0 until the request is sent. */
  id: number;
  /** When the request with this id was first and last sent. */
  firstMs: number;
  lastMs: number;
  /** The version of the cached entry, or 0 if there is none. */
  known: number;
  /** The version of the latest invalidation. An older result is stale. */
  changedAt: number;
  waiters: Waiter[];
}

export class Loads {
  readonly #env: Env<Message>;
  readonly #stores: Stores;
  readonly #entries: Entries;
  readonly #replies: ReplyBuffer;
  /** The loads that other reads can join, by key. */
  readonly #flights = new Map<string, Flight>();
  readonly #byId = new Map<number, Flight>();
  #sentCount = 0;

  constructor({ env, stores, entries, replies }: CacheContext) {
    this.#env = env;
    this.#stores = stores;
    this.#entries = entries;
    this.#replies = replies;
  }

  get pendingCount(): number {
    return this.#flights.size + this.#byId.size;
  }

  /** The number of load requests sent, including retransmissions. */
  get sentCount(): number {
    return this.#sentCount;
  }

  /** Replies once the value is available. */
  load(key: string, waiter: Waiter): void {
    const store = this.#stores.storeOf(key);
    const flight = this.joinable(key);
    if (flight !== undefined) flight.waiters.push(waiter);
    else if (!this.#stores.isAvailable(store) && !this.#entries.disk.has(key))
      this.#replies.status(waiter, STATUS.rejected);
    else {
      const started = { key, store, id: 0, firstMs: 0, lastMs: 0, known: 0, changedAt: 0, waiters: [waiter] };
      this.#flights.set(key, started);
      if (this.#entries.disk.has(key)) this.#readFromDisk(started);
      else this.#startLoad(started);
    }
  }

  /** The load in flight for this key, if any. */
  protected joinable(key: string): Flight | undefined {
    return this.#flights.get(key);
  }

  #end(flight: Flight): void {
    this.#byId.delete(flight.id);
    if (this.#flights.get(flight.key) === flight) this.#flights.delete(flight.key);
  }

  /** The disk entry may be fresh enough. If not, the store can revalidate it without resending the value. */
  #readFromDisk(flight: Flight): void {
    const { key } = flight;
    this.#entries.disk.read(key, (entry) => {
      if (entry !== null && flight.changedAt === 0 && this.#entries.find(key) === NONE)
        this.#entries.promote(key, entry);
      const slot = this.#entries.find(key);
      if (slot !== NONE) this.#serveFrom(slot, flight);
      if (flight.waiters.length > 0 && this.#stores.isAvailable(flight.store)) {
        this.#startLoad(flight);
        return;
      }
      this.#end(flight);
      for (const waiter of flight.waiters) this.#replies.status(waiter, STATUS.rejected);
    });
  }

  #serveFrom(slot: number, flight: Flight): void {
    const nowMs = this.#env.monotonic();
    const value = this.#entries.valueAt(slot);
    const isServed = ({ staleMs }: Waiter) => this.#entries.isUsable(slot, staleMs, nowMs);
    for (const waiter of flight.waiters.filter(isServed))
      this.#replies.value(waiter, value, this.#entries.memory.loadOf(slot));
    flight.waiters = flight.waiters.filter((waiter) => !isServed(waiter));
  }

  /** Also used to restart a load whose result was unusable. */
  #startLoad(flight: Flight): void {
    assert(flight.waiters.length > 0, 'a load needs a waiting read');
    const slot = this.#entries.find(flight.key);
    flight.known =
      slot === NONE || this.#entries.memory.isAbsent(slot) ? 0 : this.#entries.memory.versionOf(slot);
    this.#byId.delete(flight.id);
    flight.id = this.#stores.nextRequestId();
    this.#byId.set(flight.id, flight);
    flight.firstMs = this.#env.monotonic();
    this.#sendLoad(flight);
  }

  #sendLoad(flight: Flight): void {
    const { id, key, known } = flight;
    if (!this.#stores.tryCall(flight.store)) {
      // The next tick tries again.
      flight.lastMs = Number.NEGATIVE_INFINITY;
      return;
    }
    flight.lastMs = this.#env.monotonic();
    this.#sentCount++;
    this.#stores.send(flight.store, { kind: 'load', id, key, known, leased: true });
  }

  tick(): void {
    const nowMs = this.#env.monotonic();
    for (const flight of this.#byId.values()) {
      const late = flight.waiters.filter(({ sinceMs }) => nowMs - sinceMs > TIMEOUT_MS);
      for (const waiter of late) this.#replies.status(waiter, STATUS.rejected);
      flight.waiters = flight.waiters.filter((waiter) => !late.includes(waiter));
      if (flight.waiters.length === 0) this.#end(flight);
      else if (nowMs - flight.lastMs > RETRY_MS) this.#sendLoad(flight);
    }
  }

  onLoaded(store: number, loaded: Loaded): void {
    const flight = this.#byId.get(loaded.id);
    if (flight?.key !== loaded.key) return;
    if (this.isOvertaken(flight, loaded)) {
      this.#startLoad(flight);
      return;
    }
    const lease = this.#stores.leaseIn(store, loaded.session);
    const value = this.#fill(flight, loaded, lease);
    if (value === undefined) {
      this.#startLoad(flight);
      return;
    }
    this.#serveWaiters(flight, value, lease !== NO_LEASE);
  }

  /** True if the key was invalidated after the store read it. */
  protected isOvertaken({ changedAt }: Flight, { asOf }: Loaded): boolean {
    return asOf < changedAt;
  }

  /** Caches the result or renews the existing entry. Returns undefined if that entry has been evicted. */
  #fill(flight: Flight, loaded: Loaded, lease: number): Uint8Array | null | undefined {
    const { memory } = this.#entries;
    const { version, asOf, value } = loaded;
    const slot = this.#entries.find(flight.key);
    const { id: load, firstMs: knownMs } = flight;
    const info = this.#entries.withExpiry({ version: version === 0 ? asOf : version, lease, load, knownMs });
    if (!loaded.isSame) {
      const isOlder = slot !== NONE && memory.versionOf(slot) > asOf;
      if (!isOlder) this.#entries.put(flight.key, value, info);
      return value;
    }
    if (slot === NONE || memory.isAbsent(slot) || memory.versionOf(slot) !== version) return undefined;
    memory.renew(slot, info);
    this.#entries.disk.renew(flight.key, info);
    return memory.valueOf(slot);
  }

  /** Linearizable reads need a lease. Other reads are served if the result is within their bound. */
  #serveWaiters(flight: Flight, value: Uint8Array | null, isLeased: boolean): void {
    const nowMs = this.#env.monotonic();
    const isFresh = ({ staleMs }: Waiter) => isLeased || nowMs - flight.firstMs < staleMs * (1 - DRIFT_RATIO);
    for (const waiter of flight.waiters.filter(isFresh)) this.#replies.value(waiter, value, flight.id);
    flight.waiters = flight.waiters.filter((waiter) => !isFresh(waiter));
    if (flight.waiters.length === 0) this.#end(flight);
    // The load's session has expired. Retry if there is a new one.
    else if (this.#stores.isLeased(flight.store)) this.#startLoad(flight);
  }

  /** Marks the key's load in flight, so that a result older than `version` is discarded. */
  onInvalidated(key: string, version: number): void {
    const flight = this.#flights.get(key);
    if (flight !== undefined) flight.changedAt = Math.max(flight.changedAt, version);
  }
}
