/** A cache renews its leases on schedule, gossips the newest heartbeats, and tells clients who is alive. */
import { before, type Check, type ProcessMonitor } from '../../shared/invariants/calls.ts';
import type { Cache } from '../caching/cache.ts';
import { RENEWALS_PER_LEASE } from '../caching/store-link.ts';
import type { Message } from '../messages.ts';
import { FAILURE_TIMEOUT_MS, type MemberInfo } from '../ring/members.ts';
import { digestOf } from '../ring/ring.ts';
import { rolesOf, settingsOf, TICK_MS } from '../settings.ts';
import { Received } from './wire.ts';

function compare(a: MemberInfo, b: MemberInfo): number {
  return a.incarnation - b.incarnation || a.heartbeat - b.heartbeat;
}

export function watchMembership(cache: Cache, check: Check): ProcessMonitor<Message> {
  const { env, stores } = cache.inspect();
  const roles = rolesOf(env);
  const self = env.nodes.indexOf(env.id);
  const periodMs = settingsOf(env).leaseMs / RENEWALS_PER_LEASE;
  const renewedMs = roles.stores.map(() => Number.NEGATIVE_INFINITY);
  const view = new Map(roles.caches.map((node) => [node, { node, incarnation: 0, heartbeat: 0, atMs: 0 }]));
  const received = new Received();
  let alive: readonly number[] = [];
  let [hasTicked, isGossipDue, isViewDue] = [false, false, false];

  before(stores, 'tick', () => {
    const nowMs = env.monotonic();
    const own = view.get(self)!;
    if (roles.stores.every((store) => stores.isLeased(store)))
      view.set(self, { ...own, heartbeat: own.heartbeat + 1, atMs: nowMs });
    alive = roles.caches.filter((node) => nowMs - view.get(node)!.atMs <= FAILURE_TIMEOUT_MS);
    hasTicked = true;
    isGossipDue = view.size > 1;
  });

  return {
    onMessage(from, message) {
      if (!cache.isRunning) return;
      if (message.kind === 'requests')
        isViewDue = received.isNew(from, message) && message.ring !== digestOf(alive);
      if (message.kind !== 'gossip') return;
      for (const { node, incarnation, heartbeat } of message.members) {
        const known = view.get(node)!;
        const heard = { node, incarnation, heartbeat, atMs: env.monotonic() };
        if (compare(heard, known) <= 0) continue;
        view.set(node, node === self ? { ...known, incarnation: incarnation + 1, heartbeat: 0 } : heard);
      }
    },
    onSend(to, message) {
      if (message.kind === 'to-store' && message.items.some(({ kind }) => kind === 'renew')) {
        const store = stores.indexOf(to);
        check(env.monotonic() - renewedMs[store]! >= periodMs - TICK_MS, 'a lease was renewed early');
        renewedMs[store] = env.monotonic();
      } else if (message.kind === 'members') {
        check(isViewDue, 'a client was sent the view that it has');
        check(
          `${message.alive}` === `${alive}`,
          () => `caches ${message.alive} count as alive, not ${alive}`,
        );
        isViewDue = false;
      } else if (message.kind === 'gossip') {
        isGossipDue = false;
        check(to !== env.id, 'a cache gossips to itself');
        const isNewest = message.members.every((info) => compare(info, view.get(info.node)!) === 0);
        check(isNewest, 'gossip does not carry the newest heartbeats');
      }
    },
    afterTurn() {
      check(!isGossipDue, 'a cache did not gossip');
      check(!isViewDue, 'a client with an outdated view was not notified');
      if (hasTicked) check(env.monotonic() - Math.min(...renewedMs) < periodMs, 'a lease renewal is overdue');
      hasTicked = false;
    },
  };
}
