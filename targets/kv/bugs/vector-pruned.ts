/** Version vectors drop the entries of the nodes that wrote least recently. */
import type { Bug } from '../../../src/index.ts';
import { ReplicaCore } from '../eventual/core.ts';
import type { KeyState } from '../eventual/key-state.ts';
import { Replica } from '../eventual/replica.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

const NODES_MAX = 2;

class VectorPruned extends ReplicaCore {
  protected override merge(own: KeyState, other: KeyState): KeyState {
    const both = super.merge(own, other);
    return { ...both, seen: pruned(both.seen) };
  }
}

function pruned(seen: KeyState['seen']): KeyState['seen'] {
  const kept = [...seen].sort((a, b) => b - a).slice(0, NODES_MAX);
  return seen.map((seq) => (kept.includes(seq) ? seq : 0));
}

const bug: Bug<Message> = {
  name: 'vector-pruned',
  summary: 'Version vectors are pruned to their two newest entries, so overwritten values are resurrected.',
  incident:
    'DeCandia et al., "Dynamo" (SOSP 2007), section 4.4: vector clocks with too many entries are ' +
    'truncated, which loses the causal order between values.',
  caughtBy: 'siblings',
  seeds: 50,
  soak: { workload: 'siblings' },
  program: (env) => new KvNode(env, (part) => new Replica(part, { ReplicaCore: VectorPruned })),
};

export default bug;
