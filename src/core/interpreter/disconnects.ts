/**
 * Decides which operations their clients abandon in mid-request. An operation is abandoned at a random point
 * of the time that the previous one of its function took, so a request is hit however fast the system is.
 */
import type { ClientFaults } from '../client.ts';
import type { Effect } from '../cluster.ts';
import type { NodeId } from '../node.ts';
import { KeyedRandom } from '../random.ts';
import type { OpenOp } from './open-op.ts';

/** Assumed for a function that has not completed yet. */
const FIRST_LATENCY_NS = 1_000_000;

export class Disconnects implements ClientFaults {
  readonly #random: KeyedRandom;
  readonly #latenciesNs = new Map<string, number>();
  #nodes: readonly NodeId[] = [];
  #ratio = 0;
  #count = 0;
  /** In order of time. */
  #pending: { readonly open: OpenOp; readonly timeNs: number }[] = [];

  constructor(seed: number) {
    this.#random = new KeyedRandom(seed, 'disconnects');
  }

  disconnect(nodes: readonly NodeId[], ratio: number): Effect {
    this.#nodes = nodes;
    this.#ratio = ratio;
    return { count: 0, evidence: {} };
  }

  stopDisconnects(): Effect {
    const count = this.#count;
    this.#nodes = [];
    this.#pending = [];
    this.#count = 0;
    return { count, evidence: { requestsAbandoned: count } };
  }

  /** `node` is the one that its client was opened for. */
  onInvoke(open: OpenOp, node: NodeId): void {
    if (!this.#nodes.includes(node)) return;
    const random = this.#random.at(open.invokedNs);
    if (!random.chance(this.#ratio)) return;
    const latencyNs = this.#latenciesNs.get(open.op.f) ?? FIRST_LATENCY_NS;
    this.#pending.push({ open, timeNs: open.invokedNs + 1 + Math.floor(random.unit() * latencyNs) });
    this.#pending.sort((a, b) => a.timeNs - b.timeNs);
  }

  onResponse(open: OpenOp, nowNs: number): void {
    this.#latenciesNs.set(open.op.f, nowNs - open.invokedNs);
  }

  firstNs(): number {
    return this.#pending[0]?.timeNs ?? Infinity;
  }

  /** The next operation to abandon now, if any. */
  takeDue(nowNs: number): OpenOp | undefined {
    while (this.firstNs() <= nowNs) {
      const { open } = this.#pending.shift()!;
      if (!open.isOpen) continue;
      this.#count++;
      return open;
    }
    return undefined;
  }
}
