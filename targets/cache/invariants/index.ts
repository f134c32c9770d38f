/** The monitors of a simulated run. README.md lists their invariants. */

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
