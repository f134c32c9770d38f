/** Clock faults injected through agents. The proof is the time that the affected processes read. */
import type { ClockFaults, Effect, Strobe } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import type { AgentNode } from './agent-node.ts';
import type { ClockChange, ClockMove, ClockReading } from './protocol.ts';

export type Offset = Pick<ClockReading, 'offsetMs' | 'errorMs'>;
export type Move = Readonly<Record<keyof ClockMove, Offset>>;
type Moves<M = ClockMove> = readonly (readonly [NodeId, M])[];

export class AgentClockFaults implements ClockFaults {
  readonly #nodes: ReadonlyMap<NodeId, AgentNode>;

  constructor(nodes: ReadonlyMap<NodeId, AgentNode>) {
    this.#nodes = nodes;
  }

  async bump(nodes: readonly NodeId[], offsetMs: number): Promise<Effect> {
    return moved(await this.#change(nodes, { bumpMs: offsetMs }));
  }

  /** A drift takes time to show, so its proof comes with the reset. */
  async drift(nodes: readonly NodeId[], ratio: number): Promise<Effect> {
    await this.#change(nodes, { driftRatio: ratio });
    return { count: 0, evidence: { driftRatio: ratio } };
  }

  async strobe(nodes: readonly NodeId[], strobe: Strobe): Promise<Effect> {
    return moved(await this.#change(nodes, strobe));
  }

  async reset(): Promise<Effect> {
    const moves = await each([...this.#nodes.values()], (node) => node.agent.call('resetClock', undefined));
    return moved(moves);
  }

  #change(nodes: readonly NodeId[], change: ClockChange): Promise<Moves> {
    const chosen = nodes.map((id) => this.#nodes.get(id)!);
    return each(chosen, (node) => node.agent.call('changeClock', change));
  }
}

async function each(
  nodes: readonly AgentNode[],
  ask: (node: AgentNode) => Promise<ClockMove | null>,
): Promise<Moves> {
  const all = await Promise.all(nodes.map(async (node) => [node.id, await ask(node)] as const));
  return all.flatMap(([id, move]) => (move === null ? [] : [[id, move] as const]));
}

function moved(moves: Moves): Effect {
  return effectOfMoves(moves, { monotonicTimeIsRight: moves.every(([, { after }]) => after.isMonotonic) });
}

/** Counts the clocks that moved by more than the measurement error. */
export function effectOfMoves(moves: Moves<Move>, evidence: Effect['evidence']): Effect {
  const seen = moves.filter(
    ([, { before, after }]) => Math.abs(after.offsetMs - before.offsetMs) > before.errorMs + after.errorMs,
  );
  const rounded = (pick: (move: Move) => number) =>
    Object.fromEntries(moves.map(([id, move]) => [id, Math.round(pick(move))]));
  return {
    count: seen.length,
    evidence: {
      offsetsBeforeMs: rounded(({ before }) => before.offsetMs),
      offsetsMs: rounded(({ after }) => after.offsetMs),
      ...evidence,
    },
  };
}
