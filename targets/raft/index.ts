/** The `raft` target: an MVCC key-value store replicated with Raft. See README.md. */

import type { ObservedCluster, Target } from '../../src/index.ts';
import { drained } from '../shared/drained.ts';
import { bankBalances } from '../shared/invariants/bank.ts';
import { clientRules } from '../shared/invariants/clients.ts';
import { RaftInvariants } from './invariants/index.ts';
import { sessionRenewal } from './invariants/session-renewal.ts';
import { StoreModel } from './invariants/store/index.ts';
import type { Message } from './messages.ts';
import type { StoreServer } from './store-server.ts';
import system from './system.ts';

const raft: Target<Message> = {
  ...system,
  invariants: (cluster: ObservedCluster<StoreServer>) => [
    new RaftInvariants(cluster, {
      groupOf: (server) => server.group,
      messageOf: (message: Message) => message,
      stateOf: (server) => server.replicatedState(),
      digestOf: (server) => server.digest(),
    }),
    new StoreModel(cluster),
    sessionRenewal(cluster),
    clientRules(cluster),
    ...bankBalances(cluster),
    drained(cluster, (server) => server.backlog()),
  ],
};

export { RaftInvariants } from './invariants/index.ts';
export * from './system.ts';
export default raft;
