/** The places where a node's Kubernetes misbehaves when a nemesis says so. */
import type { Random } from '../../../src/index.ts';
import type { FailpointMessage } from '../messages.ts';

export const FAILPOINTS = ['api', 'pods', 'watch'] as const;

type Order = Extract<FailpointMessage, { kind: 'set-failpoint' }>;

export class Failpoints {
  readonly #random: Random;
  /** By name. `hits`: of which nobody was told yet. */
  readonly #set = new Map<string, Order & { hits: number }>();

  constructor(random: Random) {
    this.#random = random;
  }

  /** Whether it is to go wrong in this way now; where that is set, so many of all times. */
  strikes(name: (typeof FAILPOINTS)[number], mode: string, ratio = 1): boolean {
    const set = this.#set.get(name);
    if (set?.mode !== mode || !this.#random.chance(ratio)) return false;
    set.hits++;
    return true;
  }

  /** Gives the answer. */
  take(order: Order): FailpointMessage {
    const { name, number } = order;
    const old = this.#set.get(name);
    this.#set.set(name, { ...(old !== undefined && old.number > number ? old : order), hits: 0 });
    return { kind: 'failpoint-set', name, number, hits: old?.hits ?? 0 };
  }
}
