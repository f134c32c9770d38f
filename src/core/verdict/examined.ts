/** The one rule for a check that could not have failed: its verdict is unknown. */
import type { CheckResult, Examined } from './verdict.ts';

/** Adds the count to a result. A result without an anomaly becomes unknown if the count is 0. */
export function withExamined(result: CheckResult, { ifNone, ...examined }: Examined): CheckResult {
  if (examined.count > 0 || result.valid === false) return { ...result, examined };
  return {
    ...result,
    valid: 'unknown',
    summary: ifNone ?? `the history has no ${examined.unit}`,
    examined,
    // Programs written against released versions read this field.
    ...(examined.isSituational && { stats: { ...result.stats, isUntested: true } }),
  };
}

/** Applies the rule to the result of any checker, since a user's checker only has to report the count. */
export function unknownIfVacuous(result: CheckResult): CheckResult {
  return result.valid === true && result.examined ? withExamined(result, result.examined) : result;
}

/** True if the result is unknown only because the situation that its checker examines did not occur. */
export function isUntested({ valid, examined, stats }: CheckResult): boolean {
  if (valid !== 'unknown') return false;
  // A stored result from before `examined` has only the flag.
  if (examined === undefined) return stats?.isUntested === true;
  return examined.count === 0 && examined.isSituational === true;
}

/** The result of an auxiliary checker, which leaves the verdict to the others if it had nothing to do. */
export function asAuxiliary(result: CheckResult): CheckResult {
  return isUntested(result) ? { ...result, valid: true } : result;
}
