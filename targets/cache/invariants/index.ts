/** The monitors of a simulated run. README.md lists their invariants. */

import type { InvariantMonitor, NodeId, ObservedCluster, RunningNode } from '../../../src/index.ts';
import { drained } from '../../shared/drained.ts';
import { checkOf, type ProcessMonitor, perProcess } from '../../shared/invariants/calls.ts';
import { clientRules } from '../../shared/invariants/clients.ts';
import { Cache } from '../caching/cache.ts';
import type { Message } from '../messages.ts';
import type { BackingStore } from '../store/backing-store.ts';
import { CacheInvariants } from './coherence.ts';
import { watchDiskTier } from './disk-tier.ts';
import { watchHotKeys } from './hot-keys.ts';
import { type JournalHistory, watchRecords, watchUnflushed } from './journals.ts';
import { watchLoads } from './loads.ts';
import { watchMembership } from './membership.ts';
import { watchMemoryTier } from './memory-tier.ts';
import { watchRequests } from './requests.ts';
import { Routing } from './routing.ts';
import { watchStore } from './store.ts';
import { watchWriteBehind } from './write-behind.ts';

type Program = Cache | BackingStore;

export function invariants(cluster: ObservedCluster<Program>): InvariantMonitor<Program, Message>[] {
  const journals = new Map<NodeId, JournalHistory>();

  function watch(node: RunningNode<Program>): ProcessMonitor<Message>[] {
    const { id, program, diskLosses } = node;
    const check = (invariant: string) => checkOf(cluster, invariant, id);
    const disk = `${id} ${diskLosses}`;
    const history = journals.get(disk) ?? { updates: [], durable: 0 };
    journals.set(disk, history);
    if (!(program instanceof Cache))
      return [
        watchStore(program, check('store-protocol')),
        watchRecords(program, history, check('recovery')),
      ];
    watchMemoryTier(program, check('memory-model'));
    watchHotKeys(program, check('hot-keys'));
    return [
      watchDiskTier(program, { cluster, node }, check('disk-model')),
      watchUnflushed(program, history, check('recovery')),
      watchRequests(program, check('replies')),
      watchLoads(program, check('read-through')),
      watchWriteBehind(program, check('write-behind')),
      watchMembership(program, check('membership')),
    ];
  }

  return [
    new CacheInvariants(cluster),
    perProcess(cluster, watch),
    new Routing(cluster),
    clientRules(cluster),
    drained(cluster, (node) => node.backlog()),
  ];
}
