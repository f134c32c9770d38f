/** Drops the tombstones of early removals on every heartbeat, even if the add has not arrived. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import { TombstoneGc } from '../replica/tombstone-gc.ts';

class DropsEarlyRemovals extends TombstoneGc {
  override tick(isServing: boolean): void {
    super.tick(isServing);
    const { early } = this.state;
    for (const { origin, seq } of early.list()) early.discardUpTo(origin, seq);
  }
}

const bug: Bug<Message> = {
  name: 'early-tombstone-gc',
  formerName: 'tombstones-too-soon',
  summary: 'A removal that arrives before its add is discarded, so the add resurrects the element.',
  incident:
    'ScyllaDB, https://github.com/scylladb/scylladb/issues/15243 (2023): tombstones are purged after ' +
    'gc_grace_seconds, and a replica that missed the delete then resurrects the data.',
  caughtBy: 'crdt',
  seeds: 100,
  soak: { workload: 'crdt', set: 'delivery=arrival', nemesis: 'partition' },
  program: (env) => new CrdtNode(env, { TombstoneGc: DropsEarlyRemovals }),
};

export default bug;
