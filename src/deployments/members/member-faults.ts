/** Membership changes as faults of a cluster, on any deployment. */
import type { Client } from '../../core/client.ts';
import type { Effect, Faults, MemberFaults } from '../../core/cluster.ts';
import type { Eventual } from '../../core/eventual.ts';
import type { NodeId } from '../../core/node.ts';
import type { Env } from '../../env/env.ts';
import type { ClientFactory, Target } from '../../target/target.ts';
import { failpointFaults } from './failpoint-faults.ts';
import { type OpenClient, Operator, type Wish } from './operator.ts';

const PACE = { timeoutMs: 2000, pauseMs: 50 } as const;

/** The cluster's operator, started on first use. */
class Members<M> implements MemberFaults {
  readonly #open: OpenClient;
  readonly #membership: ClientFactory<M>;
  #operator: Operator | null = null;
  #client: Client | null = null;

  constructor(open: OpenClient, membership: ClientFactory<M>) {
    this.#open = open;
    this.#membership = membership;
  }

  get away(): readonly NodeId[] {
    return this.#operator?.away ?? [];
  }

  leave(nodes: readonly NodeId[], waitMs: number): Eventual<Effect> {
    return this.#asked('leave', nodes, waitMs);
  }

  join(nodes: readonly NodeId[], waitMs: number): Eventual<Effect> {
    return this.#asked('join', nodes, waitMs);
  }

  #asked(f: Wish, nodes: readonly NodeId[], waitMs: number): Eventual<Effect> {
    return (done) => {
      this.#client ??= this.#open<M>('operator', (env) => this.#called(env), nodes[0] ?? '');
      this.#client.invoke({ f, value: { nodes, waitMs } }, ({ value }) => done(value as Effect));
    };
  }

  #called(env: Env<M>): Operator {
    const open = (name: string, via: NodeId): Client => this.#open(name, this.#membership, via);
    this.#operator = new Operator(env, { ...PACE, open });
    return this.#operator;
  }
}

/** The faults that only the system itself can perform, if the target supports them. */
export function ownFaults(target: Target, open: OpenClient): Pick<Faults, 'members' | 'failpoints'> {
  const { membership } = target;
  return { ...(membership && { members: new Members(open, membership) }), ...failpointFaults(target, open) };
}
