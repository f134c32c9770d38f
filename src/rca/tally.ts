/** Failure rates of reruns, and whether two of them differ by more than chance. */

/** How many reruns failed, out of how many. */
export interface Tally {
  readonly failing: number;
  readonly runs: number;
}

export const NO_RUNS: Tally = { failing: 0, runs: 0 };

export function withOutcome({ failing, runs }: Tally, fails: boolean): Tally {
  return { failing: failing + Number(fails), runs: runs + 1 };
}

export function sumOf(tallies: readonly Tally[]): Tally {
  return tallies.reduce((a, b) => ({ failing: a.failing + b.failing, runs: a.runs + b.runs }), NO_RUNS);
}

/**
 * One-sided Fisher exact test: if both had the same failure rate, the probability that at least this many of
 * the failures fall on `higher`.
 */
export function pValue(higher: Tally, lower: Tally): number {
  const failing = higher.failing + lower.failing;
  const all = logChoose(higher.runs + lower.runs, failing);
  let sum = 0;
  for (let k = higher.failing; k <= Math.min(failing, higher.runs); k++)
    sum += Math.exp(logChoose(higher.runs, k) + logChoose(lower.runs, failing - k) - all);
  return Math.min(1, sum);
}

/** The conventional level below which a difference is reported as established. */
export const SIGNIFICANCE = 0.05;

function logChoose(n: number, k: number): number {
  let sum = 0;
  for (let i = 1; i <= k; i++) sum += Math.log((n - k + i) / i);
  return sum;
}
