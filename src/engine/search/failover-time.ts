/**
 * Learns how long a system takes to fail over, and scales later seeds to that time. The recipes for replicas
 * assume about a second. A leader's lease of 20 s outlasts all of their faults, so no seed would ever see
 * another leader. With a failover of 21.3 s, 25 s of faults at an interval of 1 s become 132 s at 22 s.
 */
import type { SeedResult } from '../../views/seed.ts';
import type { Load } from './recipe.ts';

/** At the adaptive pace a fault waits for 2.5 intervals, which must leave room for a slower failover. */
const INTERVALS_PER_FAILOVER_MAX = 2;
/** Enough for a few failovers. Waiting is not free, because the nodes go on with their heartbeats. */
const INTERVALS_PER_SEED = 6;
/** Below this rate, a deposed leader may get no write before it steps down. */
const RATE_MIN = 5;
/** A heal may start one more election, after which the former leader must catch up. */
const RECOVERY_PER_FAILOVER = 2;

export class FailoverTime {
  #startedCount = 0;
  #finishedCount = 0;
  #longestMs = 0;

  /** The longest failover under a held fault. Other seeds may have several faults within one failover. */
  get seconds(): number | undefined {
    return this.#longestMs === 0 ? undefined : this.#longestMs / 1000;
  }

  /** One of the first `attemptsMax` seeds is in flight, and no later seed should run without its result. */
  isAwaited(attemptsMax: number): boolean {
    return this.seconds === undefined && this.#finishedCount < Math.min(this.#startedCount, attemptsMax);
  }

  /** No seed has measured the time, none is about to, and there have been fewer than `attemptsMax`. */
  isDue(attemptsMax: number): boolean {
    const isIdle = this.#startedCount === this.#finishedCount;
    return this.seconds === undefined && isIdle && this.#startedCount < attemptsMax;
  }

  start(): void {
    this.#startedCount++;
  }

  /** `result` is undefined if the seed could not be run. */
  finish(result: SeedResult | undefined): void {
    this.#finishedCount++;
    this.#longestMs = Math.max(this.#longestMs, result?.failoverSummary?.longestMs ?? 0);
  }
}

/** A load whose faults already outlast the failover stays as it is. A longer one has a lower rate. */
export function scaledLoad(load: Load, failoverS: number): Load {
  if (failoverS <= INTERVALS_PER_FAILOVER_MAX * (load.nemesisIntervalS ?? Infinity)) return load;
  const nemesisIntervalS = Math.ceil(failoverS);
  const timeLimitS = Math.max(load.timeLimitS, INTERVALS_PER_SEED * nemesisIntervalS);
  const rate = Math.max(
    Math.min(load.rate, RATE_MIN),
    Math.round((load.rate * load.timeLimitS) / timeLimitS),
  );
  return { ...load, rate, timeLimitS, nemesisIntervalS };
}

export function scaledRecoveryS(failoverS: number): number {
  return Math.ceil(RECOVERY_PER_FAILOVER * failoverS);
}
