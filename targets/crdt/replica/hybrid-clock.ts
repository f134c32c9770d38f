/**
 * A hybrid logical clock (Kulkarni, Demirbas, Madappa, Avva and Leone, "Logical physical clocks", 2014). Its
 * timestamps exceed all that it has observed, and otherwise stay close to the wall clock.
 *
 * One replica whose clock is years ahead would drag all others forward with it. Nodes therefore exchange
 * wall-clock times, and each caps its own at one minute ahead of the median of its peers.
 */
import type { Env } from '../../../src/index.ts';

/** Timestamps per millisecond. At a higher rate the clock runs ahead of physical time. */
const PER_MS = 1024;
/** Leaves headroom for logical increments beyond it. */
export const STAMP_MAX = Number.MAX_SAFE_INTEGER / 2;
const AHEAD_MAX_MS = 60_000;

export class HybridClock {
  readonly #env: Pick<Env<never>, 'now' | 'monotonic'>;
  /** By node: the offset of its wall clock from the local monotonic clock. */
  readonly #others = new Map<number, number>();
  /** Maximum trusted offset of the local wall clock from the monotonic clock. */
  #limitMs = Number.POSITIVE_INFINITY;
  /** The highest timestamp issued or observed. */
  last = 1;

  constructor(env: Pick<Env<never>, 'now' | 'monotonic'>) {
    this.#env = env;
  }

  observe(stamp: number): void {
    if (stamp > this.last) this.last = stamp;
  }

  /** Records a peer's wall-clock time. */
  recordPeerTime(node: number, nowMs: number): void {
    this.#others.set(node, nowMs - this.#env.monotonic());
    const sorted = [...this.#others.values()].sort((a, b) => a - b);
    this.#limitMs = sorted[(sorted.length - 1) >> 1]! + AHEAD_MAX_MS;
  }

  /** How far the local wall clock exceeds the cap; 0 if it does not. */
  get tooFarAheadMs(): number {
    return Math.max(0, Math.floor(this.#env.now() - this.#env.monotonic() - this.#limitMs));
  }

  next(): number {
    this.last = Math.max(this.last + 1, this.physical());
    return this.last;
  }

  protected physical(): number {
    const nowMs = Math.min(this.#env.now(), this.#env.monotonic() + this.#limitMs);
    return Math.min(STAMP_MAX / 2, Math.max(0, Math.floor(nowMs)) * PER_MS);
  }
}
