/**
 * Cluster time: the latest time that a majority of all clocks has reached, so a minority of wrong clocks
 * cannot start a job early. Workers report their wall clock in every heartbeat.
 */
export interface ClocksOptions {
  /** Cluster size. */
  readonly nodes: number;
  /** Readings older than this are ignored. */
  readonly freshMs: number;
  monotonic(): number;
}

export class Clocks {
  readonly #options: ClocksOptions;
  /** Per node: the offset of its wall clock from the local monotonic clock, and when it was received. */
  readonly #readings = new Map<number, { readonly offsetMs: number; readonly atMs: number }>();

  constructor(options: ClocksOptions) {
    this.#options = options;
  }

  record(node: number, nowMs: number): void {
    const atMs = this.#options.monotonic();
    this.#readings.set(node, { offsetMs: nowMs - atMs, atMs });
  }

  /** Unix time in milliseconds, or null without fresh readings from a majority. */
  nowMs(): number | null {
    const { nodes, freshMs, monotonic } = this.#options;
    const atMs = monotonic();
    const fresh = [...this.#readings.values()].filter((reading) => atMs - reading.atMs <= freshMs);
    if (fresh.length <= nodes / 2) return null;
    const offsets = fresh.map(({ offsetMs }) => offsetMs).sort((a, b) => b - a);
    // Not the median of the readings received: if three of five nodes report, two of them may be wrong.
    return atMs + offsets[nodes >> 1]!;
  }
}
