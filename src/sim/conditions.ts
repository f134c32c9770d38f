/**
 * The conditions of a simulated world, sampled from its seed: network and disk latencies with their tails,
 * and clock error. Sampling them per seed (swarm testing) lets a soak cover fast, slow and erratic worlds,
 * where a fixed set would repeat the same interleavings.
 */
import { KeyedRandom } from '../core/random.ts';

export interface Conditions {
  /** One way: base + exponential(mean), and with `tailRatio` another exponential(tailMs) on top. */
  readonly netBaseMs: number;
  readonly netMeanMs: number;
  readonly syncBaseMs: number;
  readonly syncMeanMs: number;
  readonly tailRatio: number;
  readonly tailMs: number;
  /** Clocks run faster or slower by up to this ratio, and start apart by up to the offset. */
  readonly driftRatioMax: number;
  readonly clockOffsetMsMax: number;
  /** The probability that a crash loses all unsynced data, rather than a part of it. */
  readonly loseAllRatio: number;
}

export function drawConditions(seed: number): Conditions {
  const random = new KeyedRandom(seed, 'conditions').at(0);
  return {
    netBaseMs: 0.1 + 0.3 * random.unit(),
    netMeanMs: random.pick([0.1, 0.2, 0.5, 1, 3]),
    syncBaseMs: 0.1 + 0.4 * random.unit(),
    syncMeanMs: random.pick([0.1, 0.3, 1, 3, 8]),
    tailRatio: random.pick([0, 0.001, 0.01]),
    tailMs: random.pick([5, 20, 80]),
    driftRatioMax: random.pick([0, 0.0001, 0.01]),
    clockOffsetMsMax: random.pick([0, 10, 500]),
    loseAllRatio: random.pick([0.3, 0.7, 1]),
  };
}
