/**
 * The monitors of a simulated run.
 *
 * - `lease-exclusion`: while a cache holds a valid lease, its store knows the session or is silent.
 * - `coherence`: when a store acknowledges a write or grants ownership, no cache has an older version in
 *   memory under a valid lease.
 * - `durable-writes`: a store acknowledges a write-through or grants ownership only after syncing it.
 * - `memory-accounting`: at the end, the memory tier's structures agree, and are within the budget.
 * - `replies`: a cache replies once to each request.
 * - `recovery`: a restarted store has all that it acknowledged, and a restarted cache every synced update
 *   that its store lacks.
 * - `drained`: eventually no key is locked, owned, unflushed or hot, no request is pending, and every cache
 *   is alive and has a session.
 */

import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import { drained } from '../../shared/drained.ts';
import { clientRules } from '../../shared/invariants/clients.ts';
import type { Cache } from '../caching/cache.ts';
import type { Message } from '../messages.ts';
import type { BackingStore } from '../store/backing-store.ts';
import { CacheInvariants } from './coherence.ts';
import { recovery } from './recovery.ts';
import { replies } from './replies.ts';

type Program = Cache | BackingStore;

export function invariants(cluster: ObservedCluster<Program>): InvariantMonitor<Program, Message>[] {
  return [
    new CacheInvariants(cluster),
    recovery(cluster),
    replies(cluster),
    clientRules(cluster),
    drained(cluster, (node) => node.backlog()),
  ];
}
