/** The failpoints of a target as faults of a cluster, wherever it runs. */
import type { Client } from '../../core/client.ts';
import type { Effect, Faults } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import type { Env } from '../../env/env.ts';
import type { ClientProgram, Target } from '../../env/target.ts';
import type { OpenClient } from './operator.ts';

/** So long other faults wait for the nodes to answer. */
const WAIT_MS = 100;

/** Passes an order on to each node, and sums up what they say in time. */
function toAll<M>(env: Env<M>, inner: ClientProgram<M>): ClientProgram<M> {
  return {
    invoke({ f, value }, done) {
      const { nodes, mode } = value as { nodes: readonly NodeId[]; mode: string };
      const hits: Record<NodeId, number> = {};
      for (const node of nodes)
        inner.invoke({ f, value: { node, mode } }, (completion) => {
          hits[node] = Number(completion.value);
        });
      env.after(WAIT_MS, () => {
        const count = Object.values(hits).reduce((sum, each) => sum + each, 0);
        done({ type: 'ok', value: { count, evidence: { answered: Object.keys(hits).sort(), hits: count } } });
      });
    },
    onMessage: (from, message) => inner.onMessage(from, message),
    close: () => inner.close(),
  };
}

export function failpointFaults({ failpoints }: Target, open: OpenClient): Pick<Faults, 'failpoints'> {
  if (failpoints === undefined) return {};
  let client: Client | undefined;
  return {
    failpoints: {
      set: (name, nodes, mode) => (done) => {
        client ??= open(
          'failpoints',
          (env, node) => toAll(env, failpoints.client(env, node)),
          nodes[0] ?? '',
        );
        client.invoke({ f: name, value: { nodes, mode } }, ({ value }) => done(value as Effect));
      },
    },
  };
}
