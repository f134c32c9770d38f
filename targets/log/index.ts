/** The `log` target: a Kafka-style replicated log with transactions and consumer groups. See README.md. */

import type { ObservedCluster, Target } from '../../src/index.ts';
import { drained } from '../shared/drained.ts';
import { bankBalances } from '../shared/invariants/bank.ts';
import { clientRules } from '../shared/invariants/clients.ts';
import { brokerInvariants } from './invariants/broker.ts';
import { logInvariants } from './invariants/index.ts';
import type { Message } from './messages.ts';
import type { LogNode } from './node.ts';
import system from './system.ts';

const log: Target<Message> = {
  ...system,
  invariants: (cluster: ObservedCluster<LogNode>) => [
    ...logInvariants(cluster, { brokerOf: (node) => node, messageOf: (message: Message) => message }),
    ...brokerInvariants(cluster),
    clientRules(cluster),
    ...bankBalances(cluster),
    drained(cluster, (node) => node.backlog()),
  ],
};

export { logInvariants } from './invariants/index.ts';
export * from './system.ts';
export default log;
