/** Acknowledges an update before it is durable. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import { ReplicaState } from '../replica/state.ts';

class AlwaysDurable extends ReplicaState {
  override get position(): number {
    return 0;
  }
}

const bug: Bug<Message> = {
  name: 'ack-before-sync',
  formerName: 'answered-unsynced',
  summary: 'An update is acknowledged before fsync, so a power failure loses it.',
  incident:
    'Cassandra, commitlog_sync: periodic, the default (https://cassandra.apache.org/doc/4.0/): writes ' +
    'are acknowledged up to ten seconds before they are synced.',
  caughtBy: 'crdt',
  seeds: 100,
  soak: { workload: 'crdt', nemesis: 'power' },
  program: (env) => new CrdtNode(env, { ReplicaState: AlwaysDurable }),
};

export default bug;
