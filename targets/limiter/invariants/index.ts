/** The monitors of a simulated run. README.md lists their invariants. */

import type { InvariantMonitor, ObservedCluster, RunningNode } from '../../../src/index.ts';
import { RaftInvariants } from '../../raft/index.ts';
import { drained } from '../../shared/drained.ts';
import { checkOf, type ProcessMonitor, perProcess } from '../../shared/invariants/calls.ts';
import { clientRules } from '../../shared/invariants/clients.ts';
import type { Message } from '../messages.ts';
import type { LimiterNode } from '../node.ts';
import { watchAdmission } from './admission.ts';
import { clientOutcomes } from './client-outcomes.ts';
import { ClientRetries } from './client-retries.ts';
import { watchCoordinator, watchFallback } from './decisions.ts';
import { watchGate } from './gate.ts';
import { watchLeasedTokens } from './leased-tokens.ts';
import { LeaseInvariants } from './leases.ts';
import { type LedgerSnapshots, watchLedger } from './ledger.ts';
import { watchMeter } from './meter.ts';
import { watchReplies } from './replies.ts';

export function invariants(cluster: ObservedCluster<LimiterNode>): InvariantMonitor<LimiterNode, Message>[] {
  const ledger = new RaftInvariants<LimiterNode, Message>(cluster, {
    groupOf: (node) => node.server.group,
    messageOf: (sent) => (sent.kind === 'raft' ? sent.message : undefined),
    stateOf: (node) => node.server.replicatedState(),
    digestOf: (node) => node.server.digest(),
  });
  const snapshots: LedgerSnapshots = new Map();

  function watch({ id, program }: RunningNode<LimiterNode>): ProcessMonitor<Message>[] {
    const check = (invariant: string) => checkOf(cluster, invariant, id);
    watchCoordinator(program, check('exact-decisions'));
    watchFallback(program, check('exact-decisions'));
    watchAdmission(program, check('admission'));
    return [
      watchLedger(program, { cluster, snapshots }, check('ledger-model')),
      watchLeasedTokens(program, check('token-conservation')),
      watchGate(program, check('forwarding')),
      watchMeter(program, check('metering')),
      watchReplies(program, check('replies')),
    ];
  }

  return [
    ledger,
    new LeaseInvariants(cluster),
    perProcess(cluster, watch),
    new ClientRetries(cluster),
    clientOutcomes(cluster),
    clientRules(cluster, { untimed: ['count', 'estimate', 'distinct'] }),
    drained(cluster, (node) => node.backlog()),
  ];
}
