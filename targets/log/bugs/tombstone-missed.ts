/** A slow consumer is not notified that tombstones were purged before it read them. */
import type { Bug } from '../../../src/index.ts';
import { Fetches } from '../broker/fetches.ts';
import type { Message } from '../messages.ts';
import { UncheckedNode } from '../unchecked-node.ts';

class DeletionsMissed extends Fetches {
  protected override hasMissedTombstone(): boolean {
    return false;
  }
}

const bug: Bug<Message> = {
  name: 'tombstone-missed',
  formerName: 'deletions-missed',
  summary: 'A slow consumer misses a purged tombstone and keeps the deleted key.',
  incident:
    'Kafka, https://github.com/apache/kafka/pull/2251 (KAFKA-4529, 2016): tombstones could be removed too early, so that ' +
    'consumers never saw them.',
  caughtBy: 'linearizable',
  seeds: 100,
  soak: {
    workload: 'table',
    nemesis: 'kill,pause',
    nodes: 3,
    rate: 100,
    set: 'tombstoneMs=0,segmentBytes=500',
  },
  program: (env) => new UncheckedNode(env, { fetches: (...options) => new DeletionsMissed(...options) }),
};

export default bug;
