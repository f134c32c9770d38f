/** Owned keys are flushed and returned on schedule, and stay within their share of memory. */
import { after, around, before, type Check, type ProcessMonitor } from '../../shared/invariants/calls.ts';
import type { Cache } from '../caching/cache.ts';
import { IDLE_MS, KEY_BYTES, RETRY_MS, SHARE } from '../caching/write-behind.ts';
import type { Message } from '../messages.ts';
import { settingsOf } from '../settings.ts';

export function watchWriteBehind(cache: Cache, check: Check): ProcessMonitor<Message> {
  const { env, stores, entries, writeThrough, writeBehind } = cache.inspect();
  const { owned, acquiring, journal } = writeBehind.inspect();
  const { flushMs, memoryBytes } = settingsOf(env);
  /** When each ownership was last flushed, and each request for one last sent. */
  const sentMs = new WeakMap<object, number>();
  /** The ownerships that must end: recalled, recovered, or granted too late. */
  const ending = new WeakSet<object>();
  let hasTicked = false;

  const isUsable = (key: string) => owned.get(key)?.isLeaving === false;
  const periodOf = (isLeaving: boolean) => (isLeaving ? RETRY_MS : flushMs);

  before(stores, 'tick', () => (hasTicked = true));

  before(entries, 'recover', () => {
    for (const own of owned.values()) ending.add(own);
  });

  around(writeBehind, 'tryWrite', (tryWrite, client, request) => {
    let bytes = 0;
    if (!isUsable(request.key)) for (const key of owned.keys()) bytes += KEY_BYTES + key.length;
    const isTaken = tryWrite(client, request);
    check(isTaken === bytes <= SHARE * memoryBytes, 'a write goes behind if and only if there is room');
    return isTaken;
  });

  after(writeBehind, 'tryRead', (isTaken, key) =>
    check(isTaken === (isUsable(key) || acquiring.has(key)), 'the owner of a key must serve its reads'),
  );

  around(writeBehind, 'onOwned', (onOwned, store, item) => {
    const isAwaited = acquiring.get(item.key)?.id === item.id;
    onOwned(store, item);
    const own = owned.get(item.key);
    check(own?.epoch === item.epoch && own.isLeaving !== isAwaited, 'a key is kept if it was awaited');
    if (own !== undefined && !isAwaited) ending.add(own);
    check(!isAwaited || !acquiring.has(item.key), 'an owned key is still requested');
  });

  before(writeBehind, 'onRecall', (_, key, epoch) => {
    const own = owned.get(key);
    if (own?.epoch === epoch) ending.add(own);
  });

  after(writeBehind, 'onFlushed', (_, ...[key, epoch, count]) => {
    const own = owned.get(key);
    if (own?.epoch !== epoch) return;
    check(own.flushed >= count, 'an acknowledged flush was ignored');
    check(!own.isLeaving || count < own.count, 'a returned key is still owned');
  });

  before(stores, 'send', (_, item) => {
    const nowMs = env.monotonic();
    if (item.kind === 'own') {
      const request = acquiring.get(item.key) ?? item;
      check(nowMs - (sentMs.get(request) ?? -RETRY_MS) >= RETRY_MS, 'ownership was requested again early');
      sentMs.set(request, nowMs);
    }
    if (item.kind !== 'flush') return;
    const own = owned.get(item.key);
    if (own?.epoch !== item.epoch) {
      check(item.isLast && !item.isChanged, 'a key that is not owned can only be returned, unchanged');
      return;
    }
    check(item.isChanged === own.count > own.flushed, 'a flush carries a value if the store may lack it');
    check(item.isChanged || item.isLast, 'a clean key was flushed');
    if (hasTicked)
      check(nowMs - (sentMs.get(own) ?? 0) >= periodOf(own.isLeaving), 'a key was flushed early');
    sentMs.set(own, nowMs);
  });

  function checkSchedule(nowMs: number): void {
    let dirty = 0;
    for (const own of owned.values()) {
      const isDirty = own.count > own.flushed;
      if (isDirty) dirty++;
      const mustLeave = ending.has(own) || nowMs - own.usedMs > IDLE_MS;
      check(own.isLeaving === mustLeave, 'a key is returned if and only if it is idle or recalled');
      const isLate = nowMs - (sentMs.get(own) ?? 0) >= periodOf(own.isLeaving);
      check(!isLate || !(isDirty || own.isLeaving), 'a flush is overdue');
    }
    check(journal.size === dirty, () => `the journal has ${journal.size} keys, but ${dirty} are unflushed`);
    for (const request of acquiring.values()) {
      check(nowMs - sentMs.get(request)! < RETRY_MS, 'a request for ownership was not retransmitted');
      check(request.waiters.length > 0, 'a key is requested that nothing awaits');
      for (const { sinceMs } of request.waiters)
        check(nowMs - sinceMs <= writeThrough.timeoutMs, 'a wait for ownership did not time out');
    }
  }

  return {
    afterTurn() {
      if (hasTicked) checkSchedule(env.monotonic());
      hasTicked = false;
    },
  };
}
