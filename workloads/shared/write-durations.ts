/** How long the recent successful writes of a load took. It is immutable, as a generator's state must be. */
import type { Op } from '../../src/index.ts';

const RECENT_MAX = 15;

export class WriteDurations {
  /** When the latest write was invoked. */
  readonly lastStartNs: number;
  /** When the latest write of each process was invoked. */
  readonly #startsNs: ReadonlyMap<Op['process'], number>;
  readonly #recentNs: readonly number[];

  constructor(
    lastStartNs = 0,
    startsNs: ReadonlyMap<Op['process'], number> = new Map(),
    recentNs: readonly number[] = [],
  ) {
    this.lastStartNs = lastStartNs;
    this.#startsNs = startsNs;
    this.#recentNs = recentNs;
  }

  /** Takes the invocation or the completion of a write. */
  after({ type, process }: Op, timeNs: number): WriteDurations {
    if (type === 'invoke')
      return new WriteDurations(timeNs, new Map(this.#startsNs).set(process, timeNs), this.#recentNs);
    const startNs = this.#startsNs.get(process);
    if (type !== 'ok' || startNs === undefined) return this;
    const recentNs = [...this.#recentNs, timeNs - startNs].slice(-RECENT_MAX);
    return new WriteDurations(this.lastStartNs, this.#startsNs, recentNs);
  }

  /** The median ignores the few writes that waited for a deadlock's timeout. It is 0 without any write. */
  medianNs(): number {
    return this.#recentNs.toSorted((a, b) => a - b)[(this.#recentNs.length - 1) >> 1] ?? 0;
  }
}
