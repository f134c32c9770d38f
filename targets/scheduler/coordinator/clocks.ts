/**
 * What time it is, as most nodes see it: the latest time that a majority of all clocks has reached. A
 * minority that is wrong makes no job begin too early. Workers say the time with every beat.
 */
export interface ClocksOptions {
  /** How many nodes there are. */
  readonly nodes: number;
  /** What was said longer ago counts no more. */
  readonly freshMs: number;
  monotonic(): number;
}

export class Clocks {
  readonly #options: ClocksOptions;
  /** By node, how far its clock is ahead of our monotonic one, and when we heard that. */
  readonly #heard = new Map<number, { readonly aheadMs: number; readonly atMs: number }>();

  constructor(options: ClocksOptions) {
    this.#options = options;
  }

  hear(node: number, nowMs: number): void {
    const atMs = this.#options.monotonic();
    this.#heard.set(node, { aheadMs: nowMs - atMs, atMs });
  }

  /** Milliseconds since 1970; null as long as too few have said anything. */
  nowMs(): number | null {
    const { nodes, freshMs, monotonic } = this.#options;
    const atMs = monotonic();
    const fresh = [...this.#heard.values()].filter((heard) => atMs - heard.atMs <= freshMs);
    if (fresh.length <= nodes / 2) return null;
    const ahead = fresh.map(({ aheadMs }) => aheadMs).sort((a, b) => b - a);
    // Not the median of those that are heard: of three out of five, two may be wrong.
    return atMs + ahead[nodes >> 1]!;
  }
}
