/** A store answers each request, keeps sessions for as long as it promised, and retransmits what is owed. */
import { after, around, before, type Check, type ProcessMonitor } from '../../shared/invariants/calls.ts';
import type { Message, ToCache, ToStore } from '../messages.ts';
import { settingsOf } from '../settings.ts';
import type { BackingStore } from '../store/backing-store.ts';
import { LATE_RATIO } from '../store/sessions.ts';
import { Received } from './wire.ts';

export function watchStore(store: BackingStore, check: Check): ProcessMonitor<Message> {
  const { env, records, sessions, links, ownership } = store.inspect();
  const { leaseMs, lookupMs } = settingsOf(env);
  const received = new Received();
  /** The requests that await a reply. */
  const awaited = new Map<string, ToStore>();
  /** The recalls in progress, with the time at which each was last sent. */
  const recalls = new Map<string, { readonly epoch: number; readonly sentMs: number }>();
  /** This turn's invalidations and confirmations. */
  const dropped = new Set<string>();
  const confirmed: { readonly cache: number; readonly key: string; readonly version: number }[] = [];
  let [hasTicked, renewals] = [false, 0];

  function nameOf(cache: number, item: ToStore | ToCache): string | null {
    if ('id' in item) return `${cache} ${item.id}`;
    return 'count' in item ? `${cache} ${item.key} ${item.epoch} ${item.count}` : null;
  }

  before(sessions, 'tick', () => (hasTicked = true));
  before(ownership, 'tick', () => (hasTicked = true));

  around(sessions, 'renew', (renew, cache, stampMs) => {
    const nowMs = env.monotonic();
    const old = sessions.current(cache);
    const isLive = old !== null && nowMs <= old.untilMs;
    const owed = isLive ? [...old.unconfirmed.values()] : [];
    const isLate = owed.length > 0 && nowMs - owed[0]!.sinceMs > LATE_RATIO * leaseMs;
    const untilMs = isLate ? old!.untilMs : nowMs + leaseMs;
    if (!isLate) renewals++;
    renew(cache, stampMs);
    const session = sessions.current(cache);
    check((session === old) === isLive, 'a session is replaced if and only if it has expired');
    check(old === null || old.isExpired !== isLive, 'a replaced session has not ended');
    check(session?.untilMs === untilMs, 'a lease is renewed unless an invalidation is overdue');
  });

  after(links, 'send', (_, cache, item) => {
    if (item.kind === 'renewed') renewals--;
    if (item.kind === 'drop') dropped.add(`${cache} ${item.key}`);
    if (item.kind === 'recall') recalls.set(item.key, { epoch: item.epoch, sentMs: env.monotonic() });
    const name = nameOf(cache, item);
    const request = name === null ? undefined : awaited.get(name);
    if (name !== null) awaited.delete(name);
    if (item.kind === 'changed') {
      check(request !== undefined, 'a write was acknowledged twice');
      const session = item.version === 0 ? 0 : (sessions.current(cache)?.number ?? 0);
      check(item.session === session, 'a writer may cache its value in its current session');
    }
    if (item.kind !== 'loaded' || request?.kind !== 'load') return;
    const isCurrent = item.version > 0 && item.version === request.known;
    check(item.isSame === isCurrent, 'a load revalidates if and only if the cached version is current');
    check((item.value === null) === (isCurrent || item.version === 0), 'a revalidation omits the value');
    check(lookupMs > 0 || item.version === (records.get(item.key)?.version ?? 0), 'a load is outdated');
  });

  function checkTick(nowMs: number): void {
    for (const cache of env.nodes.keys()) {
      const session = sessions.current(cache);
      if (session === null) continue;
      check(nowMs <= session.untilMs, 'an expired session has not ended');
      for (const key of session.unconfirmed.keys())
        check(dropped.has(`${cache} ${key}`), 'an invalidation was not retransmitted');
    }
    for (const [key, { epoch, sentMs }] of recalls)
      if (records.ownerOf(key)?.epoch === epoch) check(sentMs === nowMs, 'a recall was not retransmitted');
      else recalls.delete(key);
  }

  return {
    onMessage(from, message) {
      if (message.kind !== 'to-store' || !store.isRunning || !received.isNew(from, message)) return;
      const cache = env.nodes.indexOf(from);
      for (const item of message.items) {
        if (item.kind === 'dropped') confirmed.push({ cache, ...item });
        const name = nameOf(cache, item);
        if (name !== null && !awaited.has(name)) awaited.set(name, item);
      }
    },
    afterTurn() {
      check(renewals === 0, 'a renewal is confirmed if and only if it extends the lease');
      for (const { cache, key, version } of confirmed) {
        const owed = sessions.current(cache)?.unconfirmed.get(key);
        check(owed === undefined || owed.version > version, 'a confirmed invalidation is still awaited');
      }
      if (hasTicked) checkTick(env.monotonic());
      hasTicked = false;
      confirmed.length = 0;
      if (dropped.size > 0) dropped.clear();
    },
    eventually: () => check(awaited.size === 0, `${awaited.size} requests of caches have no reply`),
  };
}
