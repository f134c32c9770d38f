/** The warnings that the checks of a run have given. */
import type { CheckResult, Verdict } from '../verdict/verdict.ts';
import { accompaniesFailure, type Warning, warning, warningsIn } from './warning.ts';

/** The name of the result that says when power failures have tested little. */
export const UNSYNCED_DATA = 'unsynced-data';

/** An invalid verdict drops most warnings, because a weak test does not weaken a proven anomaly. */
export function checkerWarnings(valid: Verdict, results: readonly CheckResult[]): Warning[] {
  const all = results.flatMap(warningsIn).filter((each) => valid !== false || accompaniesFailure(each));
  return [...new Map(all.map((each) => [each.message, each])).values()];
}

/** A check reports what this run alone has left untested in `stats.singleRunWarning`. */
export function singleRunWarnings(results: readonly CheckResult[]): Warning[] {
  return results.flatMap(({ checker: subject, stats: { singleRunWarning: text } = {} }) =>
    typeof text === 'string' ? warning('untested-in-run', { subject, text }) : [],
  );
}
