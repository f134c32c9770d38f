/**
 * Candidates with shorter pauses between operations. What follows a shortened pause either gets new
 * randomness and may turn out simpler, or keeps the randomness of its former time and is likely to repeat.
 */
import type { PlanOp } from '../core/plan.ts';
import type { Fork } from '../core/random.ts';
import type { Reproduction } from '../core/reproduction.ts';
import { NS_PER_MS } from '../core/time.ts';

/** Lengths to shorten a pause to, in milliseconds, the most aggressive first. */
const PAUSES_MS = [10, 100, 500, 2000];
/** A pause is left alone unless it would shrink by more than this. */
const SAVING_MS_MIN = 50;
/** The first operations may be setup, so no period is cut out before this. */
export const STARTUP_NS = 0.5e9;

export function* shorterTimes(best: Reproduction, noise: 'other' | 'same'): Generator<Reproduction> {
  const shortened = (run: Reproduction, index: number, pauseMs: number) =>
    cut(run, { index, pauseMs, noise });
  const indices = best.plan.ops.map((_, index) => index);
  for (const pauseMs of PAUSES_MS) {
    // From the end, so that the indices of earlier pauses do not change.
    const all = indices.reduceRight((run, index) => shortened(run, index, pauseMs), best);
    if (all !== best) yield all;
  }
  for (const pauseMs of PAUSES_MS) {
    for (const index of indices) {
      const one = shortened(best, index, pauseMs);
      if (one !== best) yield one;
    }
  }
}

/** A few candidates that make every later replay cheaper. */
export function* withoutLongestPause(best: Reproduction): Generator<Reproduction> {
  const { ops, endNs = 0 } = best.plan;
  const index = ops.findIndex(({ timeNs }, i) => timeNs - (ops[i - 1]?.timeNs ?? 0) > endNs * LONGEST_SHARE);
  if (index === -1) return;
  for (const pauseMs of PAUSES_MS.slice(-2)) {
    const shorter = cut(best, { index, pauseMs, noise: 'same' });
    if (shorter !== best) yield shorter;
  }
}

/** Of the whole run. */
const LONGEST_SHARE = 1 / 3;

/** A long pause, and how many lengths are tried for it. */
const LONG_MS = 1500;
const STEPS = 60;
const STEP_MS = 13;

/**
 * Changing a pause shifts the phase of periodic timers. Among many lengths, a few keep all of them in phase.
 */
export function* phaseAligned(best: Reproduction, index: number): Generator<Reproduction> {
  const { ops } = best.plan;
  const pauseMs = (ops[index]!.timeNs - (ops[index - 1]?.timeNs ?? 0)) / NS_PER_MS;
  if (pauseMs < LONG_MS) return;
  for (let i = 1; i <= STEPS; i++) yield cut(best, { index, pauseMs: i * STEP_MS, noise: 'same' });
}

interface Cut {
  readonly index: number;
  readonly pauseMs: number;
  readonly noise: 'other' | 'same';
}

/** Shortens the pause before the operation at this index, if that is worthwhile. */
function cut(run: Reproduction, { index, pauseMs, noise }: Cut): Reproduction {
  const { plan, scenario } = run;
  const atNs = plan.ops[index]!.timeNs;
  const pauseNs = atNs - (plan.ops[index - 1]?.timeNs ?? 0);
  const savedMs = Math.floor(pauseNs / NS_PER_MS - pauseMs);
  if (savedMs <= SAVING_MS_MIN) return run;
  const savedNs = savedMs * NS_PER_MS;
  const earlier = (op: PlanOp, i: number) => (i < index ? op : { ...op, timeNs: op.timeNs - savedNs });
  const shorter = { ...plan, ops: plan.ops.map(earlier), endNs: (plan.endNs ?? 0) - savedNs };
  if (noise === 'other') return { ...run, plan: shorter };
  const forks = withoutTime(scenario, { fromNs: atNs - savedNs - pauseMs * NS_PER_MS, savedNs });
  return { ...run, scenario: { ...scenario, forks }, plan: shorter };
}

/**
 * Cuts a period out of the run, with its client operations. Its faults and heals move to its start. What
 * follows keeps the randomness of its former time.
 */
export function withoutPeriod(run: Reproduction, fromNs: number, lengthNs: number): Reproduction {
  const { plan, scenario } = run;
  const savedNs = Math.floor(lengthNs / NS_PER_MS) * NS_PER_MS;
  const ops = plan.ops.flatMap((op) => {
    if (op.timeNs < fromNs) return [op];
    const isInside = op.timeNs < fromNs + savedNs;
    return isInside && op.thread >= 0 ? [] : [{ ...op, timeNs: Math.max(fromNs, op.timeNs - savedNs) }];
  });
  return {
    ...run,
    scenario: { ...scenario, forks: withoutTime(scenario, { fromNs, savedNs }) },
    plan: { ...plan, ops, endNs: (plan.endNs ?? 0) - savedNs },
  };
}

/** The forks of a run from which this much time is removed, starting at `fromNs`. */
function withoutTime(
  { seed, forks = [] }: Reproduction['scenario'],
  { fromNs, savedNs }: { readonly fromNs: number; readonly savedNs: number },
): Fork[] {
  const untilNs = fromNs + savedNs;
  const past = forks.filter(({ atNs }) => atNs <= fromNs);
  const inForce = forks.findLast(({ atNs }) => atNs <= untilNs) ?? { seed };
  const later = forks.filter(({ atNs }) => atNs > untilNs);
  const moved = (fork: Pick<Fork, 'seed' | 'aheadNs'>, atNs: number): Fork => {
    return { seed: fork.seed, atNs, aheadNs: (fork.aheadNs ?? 0) + savedNs };
  };
  return [...past, moved(inForce, fromNs), ...later.map((fork) => moved(fork, fork.atNs - savedNs))];
}
