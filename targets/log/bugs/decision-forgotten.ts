/** A new coordinator does not complete the transactions that its predecessor decided. */
import type { Bug } from '../../../src/index.ts';
import { COORDINATORS } from '../coordinators/coordinators.ts';
import { Transactions } from '../coordinators/transactions.ts';
import type { Message } from '../messages.ts';
import { UncheckedNode } from '../unchecked-node.ts';

class DecisionForgotten extends Transactions {
  protected override readonly resumesDecided = false;
}

const bug: Bug<Message> = {
  name: 'decision-forgotten',
  summary: 'If a coordinator crashes between its decision and the last marker, the transaction hangs.',
  incident:
    'Kafka, KIP-664 (2020): hanging transactions block consumers, and need tools to find and abort ' +
    'them.',
  caughtBy: 'availability',
  seeds: 100,
  // A retry from the producer would complete the transaction, so the producer must time out first.
  soak: {
    workload: 'bank',
    nemesis: 'kill',
    'nemesis-interval': 0.7,
    nodes: 3,
    concurrency: '1n',
    rate: 60,
    'op-timeout': 0.5,
    'time-limit': 10,
    recovery: 8,
  },
  program: (env) =>
    new UncheckedNode(env, {
      coordinators: {
        ...COORDINATORS,
        transactions: (...options) => new DecisionForgotten(...options),
      },
    }),
};

export default bug;
