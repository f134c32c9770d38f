/**
 * An indeterminate operation may take effect at any later time, so it can account for a result that would
 * otherwise be an anomaly. A valid result must say so if that applies to most of the history, and becomes
 * unknown if it applies to all of it, because the check could then not have failed.
 */
import { type CheckResult, warning, withExamined, withWarnings } from '../../src/index.ts';
import { counted } from './wording.ts';

export interface Excused {
  /** The number of operations that the checker set out to verify. */
  readonly total: number;
  /** How many of them could have gone wrong unnoticed because of indeterminate operations. */
  readonly excused: number;
  /** A clause that states both numbers: `indeterminate dequeues may have taken 7 of the 9 values`. */
  readonly reason: string;
  /** A clause that names the option that decides, or that makes the next run more sensitive. */
  readonly advice: string;
  /** Set if the operations are excused only one at a time, so that a larger error would have been found. */
  readonly findsLargerErrors?: boolean;
  /** Set if each excused operation already looks like an anomaly, so that even one deserves a warning. */
  readonly isEachSuspect?: boolean;
}

/** Adds a warning to a valid result, or makes it unknown. Other results are returned unchanged. */
export function withExcused(result: CheckResult, excuse: Excused): CheckResult {
  const { total, excused, reason, advice, findsLargerErrors = false, isEachSuspect = false } = excuse;
  if (result.valid !== true || excused <= (isEachSuspect ? 0 : total / 2)) return result;
  if (excused >= total && !findsLargerErrors)
    return withExamined(result, {
      count: 0,
      unit: result.examined?.unit ?? 'operations',
      ifNone: `${reason}, so nothing was verified; ${advice}`,
    });
  return withWarnings(result, [warning('excused-operations', { subject: result.checker, reason, advice })]);
}

const SAMPLE_SIZE = 100;

/** Evenly spaced operations, for a checker that cannot afford to test whether each one is excused. */
export function evenSample<T>(items: readonly T[]): readonly T[] {
  if (items.length <= SAMPLE_SIZE) return items;
  return Array.from({ length: SAMPLE_SIZE }, (_, i) => items[Math.floor((i * items.length) / SAMPLE_SIZE)]!);
}

/** Tests a sample of a counter's acknowledged adds. */
export function excusedAmongAdds<Add>(
  adds: readonly Add[],
  isExcused: (add: Add) => boolean,
): Pick<Excused, 'total' | 'excused' | 'reason'> {
  const sample = evenSample(adds);
  const excused = sample.filter(isExcused).length;
  const noun = sample.length < adds.length ? 'sampled acknowledged add' : 'acknowledged add';
  const share = `${excused} of ${counted(sample.length, noun)}`;
  const reason = `indeterminate adds could hide the loss or repetition of ${share}`;
  return { total: sample.length, excused, reason };
}
