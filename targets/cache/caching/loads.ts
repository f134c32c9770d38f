/**
 * Read-through caching. A miss is loaded from the key's store, and concurrent misses share one load. A load
 * that is overtaken by an invalidation is discarded, like a fill without a valid lease in "Scaling Memcache
 * at Facebook" (NSDI 2013, section 3.2.1).
 */
import type { ToCache } from '../messages.ts';
import { STATUS } from '../requests.ts';
import { DRIFT_RATIO } from '../settings.ts';
import { NONE } from '../tiers/slot-lists.ts';
import { Core, NO_LEASE, type Requester, wholeOf } from './core.ts';

type Loaded = Extract<ToCache, { kind: 'loaded' }>;

/** The retransmission interval for loads. */
const RETRY_MS = 150;
/** A read is rejected after waiting this long. */
const TIMEOUT_MS = 500;

/** A read that is waiting for a load. */
export interface Waiter extends Requester {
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

export abstract class Loads extends Core {
  /** The loads that other reads can join, by key. */
  readonly #flights = new Map<string, Flight>();
  readonly #byId = new Map<number, Flight>();
  protected loadCount = 0;

  /** Replies once the value is available. */
  protected load(key: string, waiter: Waiter): void {
    const store = this.storeOf(key);
    const flight = this.joinable(key);
    if (flight !== undefined) flight.waiters.push(waiter);
    else if (!this.isLeased(store) && !this.disk.has(key)) this.reject(waiter);
    else {
      const started = { key, store, id: 0, firstMs: 0, lastMs: 0, known: 0, changedAt: 0, waiters: [waiter] };
      this.#flights.set(key, started);
      if (this.disk.has(key)) this.#readFromDisk(started);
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
    this.disk.read(key, (entry) => {
      const range = this.keyRange(key);
      const isMissingInMemory = entry !== null && flight.changedAt === 0 && this.memory.find(range) === NONE;
      if (isMissingInMemory) this.memory.put(range, wholeOf(entry.value), entry.info);
      const slot = this.memory.find(range);
      if (slot !== NONE) this.#serveFrom(slot, flight);
      if (flight.waiters.length > 0 && this.isLeased(flight.store)) {
        this.#startLoad(flight);
        return;
      }
      this.#end(flight);
      for (const waiter of flight.waiters) this.reject(waiter);
    });
  }

  #serveFrom(slot: number, flight: Flight): void {
    const nowMs = this.env.monotonic();
    const value = this.memory.isAbsent(slot) ? null : this.memory.valueOf(slot);
    const isServed = ({ staleMs }: Waiter) => this.isUsable(slot, staleMs, nowMs);
    for (const waiter of flight.waiters.filter(isServed))
      this.respond(waiter, value, this.memory.loadOf(slot));
    flight.waiters = flight.waiters.filter((waiter) => !isServed(waiter));
  }

  /** Also used to restart a load whose result was unusable. */
  #startLoad(flight: Flight): void {
    const slot = this.memory.find(this.keyRange(flight.key));
    flight.known = slot === NONE || this.memory.isAbsent(slot) ? 0 : this.memory.versionOf(slot);
    this.#byId.delete(flight.id);
    flight.id = this.nextId();
    this.#byId.set(flight.id, flight);
    flight.firstMs = this.env.monotonic();
    this.#sendLoad(flight);
  }

  #sendLoad(flight: Flight): void {
    const { id, key, known } = flight;
    flight.lastMs = this.env.monotonic();
    this.loadCount++;
    this.links[flight.store]!.send({ kind: 'load', id, key, known, leased: true });
  }

  protected override onTick(): void {
    super.onTick();
    const nowMs = this.env.monotonic();
    for (const flight of this.#byId.values()) {
      const late = flight.waiters.filter(({ sinceMs }) => nowMs - sinceMs > TIMEOUT_MS);
      for (const waiter of late) this.reject(waiter);
      flight.waiters = flight.waiters.filter((waiter) => !late.includes(waiter));
      if (flight.waiters.length === 0) this.#end(flight);
      else if (nowMs - flight.lastMs > RETRY_MS) this.#sendLoad(flight);
    }
  }

  protected reject({ client, id }: Waiter): void {
    this.reply(client, { id, status: STATUS.rejected, value: null, replicas: 1 });
  }

  protected onLoaded(store: number, loaded: Loaded): void {
    const flight = this.#byId.get(loaded.id);
    if (flight?.key !== loaded.key) return;
    if (this.isOvertaken(flight, loaded)) {
      this.#startLoad(flight);
      return;
    }
    const lease = this.leaseIn(store, loaded.session);
    const value = this.#keep(flight, loaded, lease);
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
  #keep(flight: Flight, loaded: Loaded, lease: number): Uint8Array | null | undefined {
    const { memory } = this;
    const { version, asOf, value } = loaded;
    const key = this.keyRange(flight.key);
    const slot = memory.find(key);
    const { id: load, firstMs: knownMs } = flight;
    const info = this.infoOf({ version: version === 0 ? asOf : version, lease, load, knownMs });
    if (!loaded.isSame) {
      const isOlder = slot !== NONE && memory.versionOf(slot) > asOf;
      if (!isOlder) this.keep(flight.key, value, info);
      return value;
    }
    if (slot === NONE || memory.isAbsent(slot) || memory.versionOf(slot) !== version) return undefined;
    memory.renew(slot, info);
    this.disk.renew(flight.key, info);
    return memory.valueOf(slot);
  }

  /** Linearizable reads need a lease. Other reads are served if the result is within their bound. */
  #serveWaiters(flight: Flight, value: Uint8Array | null, isLeased: boolean): void {
    const nowMs = this.env.monotonic();
    const isFresh = ({ staleMs }: Waiter) => isLeased || nowMs - flight.firstMs < staleMs * (1 - DRIFT_RATIO);
    for (const waiter of flight.waiters.filter(isFresh)) this.respond(waiter, value, flight.id);
    flight.waiters = flight.waiters.filter((waiter) => !isFresh(waiter));
    if (flight.waiters.length === 0) this.#end(flight);
    // The load's session has expired. Retry if there is a new one.
    else if (this.isLeased(flight.store)) this.#startLoad(flight);
  }

  /** Invalidates any entry older than `version`. */
  protected drop(store: number, key: string, version: number): void {
    const slot = this.memory.find(this.keyRange(key));
    if (slot !== NONE && this.memory.versionOf(slot) < version) this.memory.remove(slot);
    this.dropFromDisk(key);
    const flight = this.#flights.get(key);
    if (flight !== undefined) flight.changedAt = Math.max(flight.changedAt, version);
    this.links[store]!.send({ kind: 'dropped', key, version });
  }

  protected dropFromDisk(key: string): void {
    this.disk.remove(key);
  }
}
