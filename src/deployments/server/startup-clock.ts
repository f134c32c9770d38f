/**
 * Measures how much of a heal the nodes spent on their own start. That time counts against a recovery bound.
 * The clock stops while any node is withheld, because the others may need that node without declaring it.
 */
import type { NodeId } from '../../core/node.ts';

interface Delay {
  readonly fromMs: number;
  untilMs: number;
}

export class StartupClock {
  readonly #beginMs: number;
  readonly #delays = new Map<NodeId, Delay[]>();
  #sampledMs: number;

  /** `beginMs` is when the last fault stopped acting. It lies ahead while TCP still backs off. */
  constructor(beginMs: number) {
    this.#beginMs = beginMs;
    this.#sampledMs = beginMs;
  }

  /** `withheld` are the nodes that have waited for faultline or the deployment since the previous sample. */
  sample(nowMs: number, withheld: readonly NodeId[]): void {
    if (nowMs <= this.#sampledMs) return;
    for (const node of withheld) {
      const delays = this.#delays.get(node) ?? [];
      const last = delays.at(-1);
      if (last?.untilMs === this.#sampledMs) last.untilMs = nowMs;
      // The first delay kept the node from trying, and it might have succeeded at any time in the last.
      // The delays between two failed starts cost it nothing, and excusing them would hide a crash loop.
      else this.#delays.set(node, [...delays.slice(0, 1), { fromMs: this.#sampledMs, untilMs: nowMs }]);
    }
    this.#sampledMs = nowMs;
  }

  get elapsedMs(): number {
    const delays = [...this.#delays.values()].flat().sort((a, b) => a.fromMs - b.fromMs);
    let [totalMs, resumedMs] = [0, this.#beginMs];
    for (const { fromMs, untilMs } of delays) {
      totalMs += Math.max(0, fromMs - resumedMs);
      resumedMs = Math.max(resumedMs, untilMs);
    }
    return totalMs + this.#sampledMs - resumedMs;
  }
}
