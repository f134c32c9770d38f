/** The places where a node's Kubernetes misbehaves when a nemesis says so. A restart ends all of that. */
import type { Random } from '../../../src/index.ts';
import type { FailpointMessage } from '../messages.ts';

export const FAILPOINTS = ['api', 'pods', 'watch'] as const;

type Order = Extract<FailpointMessage, { kind: 'set-failpoint' }>;

export class Failpoints {
  readonly #random: Random;
  /** By name. `before`: the hits until this order came. */
  readonly #set = new Map<string, Order & { hits: number; readonly before: number }>();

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
    if (number > (old?.number ?? 0)) this.#set.set(name, { ...order, hits: 0, before: old?.hits ?? 0 });
    return { kind: 'failpoint-set', name, number, hits: this.#set.get(name)?.before ?? 0 };
  }
}
