/** A session token holds entries for only two nodes. */
import type { Bug } from '../../../src/index.ts';
import type { VersionVector } from '../../shared/version-vector.ts';
import { ReplicaCore } from '../eventual/core.ts';
import type { KeyState } from '../eventual/key-state.ts';
import { Replica } from '../eventual/replica.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

const NODES_MAX = 2;

class SessionTokenPruned extends ReplicaCore {
  protected override tokenAfter(token: VersionVector, state: KeyState): VersionVector {
    const full = super.tokenAfter(token, state);
    const kept = [...full].sort((a, b) => b - a).slice(0, NODES_MAX);
    return full.map((seq) => (kept.includes(seq) ? seq : 0));
  }
}

const bug: Bug<Message> = {
  name: 'session-token-pruned',
  formerName: 'token-forgets-a-node',
  summary: 'A session token keeps only its two newest entries, so the session loses its other dependencies.',
  incident:
    'Azure Cosmos DB, https://github.com/Azure/azure-cosmos-dotnet-v3/pull/2937 (2021): the token that the client ' +
    'kept was scoped to one partition, and after a split the session continued without it.',
  caughtBy: 'sessions',
  seeds: 50,
  soak: { workload: 'causal' },
  program: (env) => new KvNode(env, (part) => new Replica(part, { ReplicaCore: SessionTokenPruned })),
};

export default bug;
