/** Only the newest of several concurrent writes survives. */
import type { Bug } from '../../../src/index.ts';
import { ReplicaCore } from '../eventual/core.ts';
import type { KeyState } from '../eventual/key-state.ts';
import { Replica } from '../eventual/replica.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

class LastWriteWins extends ReplicaCore {
  protected override merge(own: KeyState, other: KeyState): KeyState {
    const both = super.merge(own, other);
    return { seen: both.seen, siblings: both.siblings.slice(-1) };
  }
}

const bug: Bug<Message> = {
  name: 'last-write-wins',
  summary: 'A replica keeps only the newest of several concurrent writes.',
  incident:
    'Jepsen, "Call me maybe: Riak" (2013): with siblings disabled, the default, most acknowledged writes were lost.',
  caughtBy: 'siblings',
  seeds: 20,
  soak: { workload: 'siblings' },
  program: (env) => new KvNode(env, (part) => new Replica(part, { ReplicaCore: LastWriteWins })),
};

export default bug;
