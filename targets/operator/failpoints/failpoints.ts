/** The failpoints at which a nemesis can inject faults into a node's Kubernetes components. */
import type { Random } from '../../../src/index.ts';
import type { FailpointMessage } from '../messages.ts';

export const FAILPOINTS = ['api', 'pods', 'watch'] as const;

type SetFailpoint = Extract<FailpointMessage, { kind: 'set-failpoint' }>;

export class Failpoints {
  readonly #random: Random;
  /** Settings by failpoint name. `hits` counts the triggers not yet reported. */
  readonly #set = new Map<string, SetFailpoint & { hits: number }>();

  constructor(random: Random) {
    this.#random = random;
  }

  /** Whether to inject this fault now. If the mode is enabled, it triggers with probability `ratio`. */
  fires(name: (typeof FAILPOINTS)[number], mode: string, ratio = 1): boolean {
    const set = this.#set.get(name);
    if (set?.mode !== mode || !this.#random.chance(ratio)) return false;
    set.hits++;
    return true;
  }

  /** Applies a request, unless it is outdated, and returns the reply. */
  take(request: SetFailpoint): FailpointMessage {
    const { name, number } = request;
    const old = this.#set.get(name);
    this.#set.set(name, { ...(old !== undefined && old.number > number ? old : request), hits: 0 });
    return { kind: 'failpoint-set', name, number, hits: old?.hits ?? 0 };
  }
}
