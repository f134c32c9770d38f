/** A target's failpoints as faults of a cluster, on any deployment. */
import type { Client } from '../../core/client.ts';
import type { Effect, Faults } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import type { Env } from '../../env/env.ts';
import type { ClientProgram, Target } from '../../target/target.ts';
import type { OpenClient } from './operator.ts';

/** How long other faults wait for the nodes to respond. */
const WAIT_MS = 100;

/** Sends a mode to each node, and sums the hits that they have reported since the last one. */
function toAll<M>(env: Env<M>, inner: ClientProgram<M>): ClientProgram<M> {
  const hits = new Map<string, number>();
  return {
    invoke({ f, value }, done) {
      const { nodes, mode } = value as { nodes: readonly NodeId[]; mode: string };
      for (const node of nodes)
        inner.invoke({ f, value: { node, mode } }, (reported) =>
          hits.set(f, (hits.get(f) ?? 0) + Number(reported.value)),
        );
      env.after(WAIT_MS, () => {
        const count = hits.get(f) ?? 0;
        hits.delete(f);
        done({ type: 'ok', value: { count, evidence: { hits: count } } });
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
