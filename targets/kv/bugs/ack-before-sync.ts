/** Replicas acknowledge writes before fsync. */
import type { Bug } from '../../../src/index.ts';
import type { BatchAck } from '../eventual/messages.ts';
import { Replica } from '../eventual/replica.ts';
import { Streams } from '../eventual/streams.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

class AckBeforeSync extends Streams {
  protected override acknowledgeBatch(from: number, ack: BatchAck): void {
    this.core.send(from, ack);
  }
}

const bug: Bug<Message> = {
  name: 'ack-before-sync',
  formerName: 'confirmed-unsynced',
  summary: 'A replica acknowledges writes before fsync, so a power failure loses them.',
  incident:
    'Cassandra, commitlog_sync: periodic, the default (https://cassandra.apache.org/doc/4.0/): writes are ' +
    'acknowledged up to ten seconds before they are synced.',
  caughtBy: 'set-full',
  seeds: 100,
  soak: { workload: 'set', nemesis: 'power' },
  program: (env) => new KvNode(env, (part) => new Replica(part, { Streams: AckBeforeSync })),
};

export default bug;
