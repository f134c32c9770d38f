/** A removal also removes entries that it had not observed. */
import type { Bug } from '../../../src/index.ts';
import type { Change } from '../data/entry.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import { ReplicaState } from '../replica/state.ts';

class RemovesUnobserved extends ReplicaState {
  protected override apply(change: Change, position: number): void {
    const { name, slot, entry } = change;
    const replaces = entry === null ? (this.store.get(name)?.slots.get(slot) ?? []) : change.replaces;
    super.apply({ ...change, replaces }, position);
  }
}

const bug: Bug<Message> = {
  name: 'remove-unobserved',
  formerName: 'remove-unseen',
  summary: 'A removal also removes concurrent adds that it had not observed.',
  incident:
    'Riak, https://github.com/basho/riak_kv/pull/761 (2013): removals were applied with a newer context ' +
    'than their own, so a field update lost to a removal that had not observed it.',
  caughtBy: 'crdt',
  seeds: 50,
  soak: { workload: 'crdt', 'key-count': 4, set: 'wanMs=100' },
  program: (env) => new CrdtNode(env, { ReplicaState: RemovesUnobserved }),
};

export default bug;
