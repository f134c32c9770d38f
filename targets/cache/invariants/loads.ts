/** Misses share one load, which is retried and times out on schedule, and whose result is cached. */
import { around, before, type Check, type ProcessMonitor } from '../../shared/invariants/calls.ts';
import type { Cache } from '../caching/cache.ts';
import { RETRY_MS, TIMEOUT_MS, type Waiter } from '../caching/loads.ts';
import type { Requester } from '../caching/reply-buffer.ts';
import type { Message } from '../messages.ts';
import { DRIFT_RATIO, settingsOf } from '../settings.ts';
import { NONE } from '../tiers/slot-lists.ts';
import { footprintOf } from './memory-tier.ts';

interface Miss {
  readonly waiters: Set<Waiter>;
  /** Null while the disk tier is read. */
  load: { readonly id: number; readonly firstMs: number; lastMs: number } | null;
  invalidated: number;
}

export function watchLoads(cache: Cache, check: Check): ProcessMonitor<Message> {
  const { env, stores, entries, replies, loads, writeThrough } = cache.inspect();
  const { memory, disk } = entries;
  const misses = new Map<string, Miss>();
  const keys = new Map<Requester, string>();
  const writes = new Map<number, { readonly key: string; readonly value: Uint8Array | null }>();
  let [hasTicked, isHandlingResult] = [false, false];

  const fits = (key: string, value: Uint8Array | null) =>
    footprintOf(Buffer.byteLength(key) + (value?.length ?? 0)) <= settingsOf(env).memoryBytes;

  /** The version of the key's value in memory, or 0. */
  function versionOf(key: string): number {
    const slot = entries.find(key);
    return slot === NONE || memory.isAbsent(slot) ? 0 : memory.versionOf(slot);
  }

  function isLeasedBy(key: string, store: number, load: number): boolean {
    const slot = entries.find(key);
    if (slot === NONE || memory.loadOf(slot) !== load) return false;
    return stores.isLeased(store) && env.monotonic() < stores.leaseEndMs(memory.leaseOf(slot));
  }

  function onReply(requester: Requester): void {
    const key = keys.get(requester);
    if (key === undefined) return;
    keys.delete(requester);
    const { waiters } = misses.get(key)!;
    waiters.delete(requester as Waiter);
    if (waiters.size === 0) misses.delete(key);
  }

  before(replies, 'status', onReply);
  before(replies, 'value', onReply);
  before(stores, 'tick', () => (hasTicked = true));

  around(loads, 'load', (load, key, waiter) => {
    const isOnDisk = !misses.has(key) && disk.has(key);
    const mustLoad = !misses.has(key) && !isOnDisk;
    const miss = misses.get(key) ?? { waiters: new Set(), load: null, invalidated: 0 };
    misses.set(key, miss);
    miss.waiters.add(waiter);
    keys.set(waiter, key);
    load(key, waiter);
    if (isOnDisk) check(keys.has(waiter) && miss.load === null, 'a miss skipped the disk tier');
    if (mustLoad)
      check((miss.load !== null) === stores.isLeased(stores.storeOf(key)), 'a load needs a lease');
  });

  around(disk, 'read', (read, key, done) =>
    read(key, (entry) => {
      const miss = misses.get(key);
      const mustPromote = entry !== null && miss?.invalidated === 0 && fits(key, entry.value);
      done(entry);
      const slot = entries.find(key);
      check(!mustPromote || slot !== NONE, 'an entry that was read from disk is not in memory');
      if (miss === undefined) return;
      check(miss.waiters.size === 0 || miss.load !== null, 'a read waits for nothing after the disk tier');
      for (const { staleMs } of slot === NONE ? [] : miss.waiters)
        check(!entries.isUsable(slot, staleMs, env.monotonic()), 'a read waits although its entry is usable');
    }),
  );

  before(entries, 'invalidate', (key, version) => {
    const miss = misses.get(key);
    if (miss !== undefined) miss.invalidated = Math.max(miss.invalidated, version);
  });

  before(stores, 'send', (_, item) => {
    if (item.kind === 'change') writes.set(item.id, item.change);
    if (item.kind !== 'load') return;
    const miss = misses.get(item.key);
    const nowMs = env.monotonic();
    check(miss !== undefined, 'a key was loaded that no read awaits');
    if (miss === undefined) return;
    if (miss.load?.id === item.id) {
      check(nowMs - miss.load.lastMs > RETRY_MS, 'a load was retransmitted early');
      miss.load.lastMs = nowMs;
      return;
    }
    check(miss.load === null || isHandlingResult, 'a key has two loads in flight');
    check(item.known === versionOf(item.key), 'a load must name the cached version, for revalidation');
    miss.load = { id: item.id, firstMs: nowMs, lastMs: nowMs };
  });

  around(loads, 'onLoaded', (onLoaded, store, loaded) => {
    const { id, key, version, asOf, isSame, value, session } = loaded;
    const miss = misses.get(key);
    const load = miss?.load;
    const slot = entries.find(key);
    const hasNewer = slot !== NONE && memory.versionOf(slot) > asOf;
    const hasValue = !isSame || versionOf(key) === version;
    isHandlingResult = load?.id === id;
    onLoaded(store, loaded);
    isHandlingResult = false;
    if (miss === undefined || load?.id !== id) return;
    const isRestarted = miss.load !== load;
    if (asOf < miss.invalidated || !hasValue) {
      check(isRestarted, 'a load with an unusable result was not restarted');
      return;
    }
    if (hasNewer && !isSame)
      check(memory.versionOf(entries.find(key)) > asOf, 'a load replaced a newer entry');
    if (session === stores.leasedSession(store)) {
      check(miss.waiters.size === 0, 'a leased result did not serve all of its reads');
      check(hasNewer || !fits(key, value) || isLeasedBy(key, store, id), 'a leased result was not cached');
      return;
    }
    const ageMs = env.monotonic() - load.firstMs;
    for (const { staleMs } of miss.waiters)
      check(ageMs >= staleMs * (1 - DRIFT_RATIO), 'a result within the staleness bound was not served');
    check(isRestarted === (miss.waiters.size > 0 && stores.isLeased(store)), 'a new session must reload');
  });

  around(writeThrough, 'onChanged', (onChanged, store, changed) => {
    const { id, version, session } = changed;
    const [write, pendingCount] = [writes.get(id), writeThrough.pendingCount];
    writes.delete(id);
    onChanged(store, changed);
    if (write === undefined || writeThrough.pendingCount === pendingCount) return;
    const mustCache = version > 0 && session === stores.leasedSession(store) && fits(write.key, write.value);
    check(
      mustCache === isLeasedBy(write.key, store, id),
      'a write is cached if it was applied under a lease',
    );
  });

  return {
    afterTurn() {
      if (!hasTicked) return;
      hasTicked = false;
      const nowMs = env.monotonic();
      for (const { load, waiters } of misses.values()) {
        if (load === null) continue;
        check(nowMs - load.lastMs <= RETRY_MS, 'a load was not retransmitted');
        for (const { sinceMs } of waiters) check(nowMs - sinceMs <= TIMEOUT_MS, 'a read did not time out');
      }
    },
  };
}
