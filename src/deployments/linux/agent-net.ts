/** Network faults injected through agents. A link is cut at its destination and shaped at its source. */
import type { Effect, Link, LinkShape, NetFaults } from '../../core/cluster.ts';
import { shapeEffect, sumOfCounts } from '../../core/faults/shape-counts.ts';
import type { NodeId } from '../../core/node.ts';
import type { AgentNode } from './agent-node.ts';

export class AgentNetFaults implements NetFaults {
  readonly #nodes: ReadonlyMap<NodeId, AgentNode>;

  constructor(nodes: ReadonlyMap<NodeId, AgentNode>) {
    this.#nodes = nodes;
  }

  /** The proof comes with the heal: a cut that dropped no packet had no effect. */
  async cut(links: readonly Link[]): Promise<Effect> {
    await Promise.all(
      [...this.#nodes.values()].map(async ({ id, agent }) => {
        const from = links.filter(({ to }) => to === id).map((link) => link.from);
        if (from.length > 0) await agent.call('cut', from);
      }),
    );
    return { count: 0, evidence: { links: links.length } };
  }

  async heal(): Promise<Effect> {
    const dropped = await Promise.all(
      [...this.#nodes.values()].map(({ agent }) => agent.call('mend', undefined)),
    );
    const packetsDropped = dropped.reduce((sum, count) => sum + count, 0);
    return { count: packetsDropped, evidence: { packetsDropped } };
  }

  /** @deprecated Use `heal`. */
  mend(): Promise<Effect> {
    return this.heal();
  }

  async shape(links: readonly Link[], shape: LinkShape): Promise<Effect> {
    const answers = await Promise.all(
      [...this.#nodes.values()].map(async ({ id, agent }) => {
        const to = links.filter(({ from }) => from === id).map((link) => link.to);
        return to.length === 0 ? [] : [await agent.call('shape', { to, shape })];
      }),
    );
    const via = [...new Set(answers.flat())].sort().join(' and ');
    return { count: 0, evidence: { links: links.length, via } };
  }

  async unshape(): Promise<Effect> {
    const counts = [...this.#nodes.values()].map(({ agent }) => agent.call('unshape', undefined));
    return shapeEffect(sumOfCounts(await Promise.all(counts)));
  }
}
