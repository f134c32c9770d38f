/** Anti-entropy ignores the peer's removals from observed-remove sets. */
import type { Bug } from '../../../src/index.ts';
import type { Change } from '../data/entry.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import type { Merged } from '../replica/merged.ts';
import { ReplicaState } from '../replica/state.ts';

class MergesByUnion extends ReplicaState {
  override merge(merged: Merged): void {
    const isUpdate = ({ name, entry }: Change) => !name.startsWith('or-set/') || entry !== null;
    super.merge({ ...merged, changes: merged.changes.filter(isUpdate) });
  }
}

const bug: Bug<Message> = {
  name: 'merge-by-union',
  formerName: 'removed-comes-back',
  summary: 'Anti-entropy merges sets by union, which resurrects removed elements.',
  incident:
    'Riak, https://github.com/basho/riak_dt/pull/82 (2014): a merge kept an element that both sides had, ' +
    "although each side had removed the other's add.",
  caughtBy: 'crdt',
  seeds: 50,
  soak: { workload: 'crdt', set: 'backlogBytes=500', nemesis: 'partition' },
  program: (env) => new CrdtNode(env, { ReplicaState: MergesByUnion }),
};

export default bug;
