/** Anti-entropy adds incoming counter totals to the local ones instead of replacing them. */
import type { Bug } from '../../../src/index.ts';
import type { Change } from '../data/entry.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import type { Merged } from '../replica/merged.ts';
import { ReplicaState } from '../replica/state.ts';

class AddsTotals extends ReplicaState {
  override merge(merged: Merged): void {
    const isAdded = ({ name, replaces }: Change) => !name.includes('-counter/') || replaces.length === 0;
    super.merge({ ...merged, changes: merged.changes.filter(isAdded) });
  }
}

const bug: Bug<Message> = {
  name: 'non-idempotent-merge',
  formerName: 'counts-twice',
  summary: 'Counter merge is not idempotent, so a replica that catches up counts increments twice.',
  incident:
    'DefraDB, https://github.com/sourcenetwork/defradb.rs/issues/847 (2026): the counter merge also ' +
    'applied redelivered deltas, so nodes ended with different totals.',
  caughtBy: 'crdt',
  seeds: 50,
  soak: { workload: 'crdt', set: 'backlogBytes=500', nemesis: 'partition' },
  program: (env) => new CrdtNode(env, { ReplicaState: AddsTotals }),
};

export default bug;
