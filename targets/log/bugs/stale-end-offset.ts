/** A broker returns an empty fetch without confirming that it is still the leader. */
import type { Bug } from '../../../src/index.ts';
import { Fetches } from '../broker/fetches.ts';
import type { Message } from '../messages.ts';
import { UncheckedNode } from '../unchecked-node.ts';

class EndWithoutProof extends Fetches {
  protected override confirm(done: (isLatest: boolean) => void): void {
    done(true);
  }
}

const bug: Bug<Message> = {
  name: 'stale-end-offset',
  formerName: 'end-without-proof',
  summary: 'A deposed leader reports the end of a partition that has since received more records.',
  incident:
    'Kafka, KIP-207 (2017): the end offset of a partition could move backwards after a leader change.',
  caughtBy: 'set-full',
  seeds: 100,
  // Many clients at a low rate, so that some still have the old leader cached.
  soak: {
    workload: 'set',
    nemesis: 'partition',
    'nemesis-targets': 'one',
    'nemesis-interval': 3,
    nodes: 3,
    concurrency: 30,
    rate: 15,
    'key-count': 3,
  },
  program: (env) => new UncheckedNode(env, { fetches: (...options) => new EndWithoutProof(...options) }),
};

export default bug;
