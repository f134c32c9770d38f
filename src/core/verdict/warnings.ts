/** Warnings limit what a verdict without an anomaly means. They never change the verdict. */
import type { CheckResult, Verdict } from './verdict.ts';

/** A warning with this phrase also qualifies the headline. Stored runs contain the phrase. */
export const LIVENESS_ONLY = 'only liveness was checked';

/** The name of the result that says when power failures have tested little. */
export const UNSYNCED_DATA = 'unsynced-data';

export function isLivenessOnly(warnings: readonly string[] = []): boolean {
  return warnings.some((warning) => warning.includes(LIVENESS_ONLY));
}

/** An invalid verdict has no warnings, because a weak test does not weaken a proven anomaly. */
export function checkerWarnings(valid: Verdict, results: readonly CheckResult[]): string[] {
  return valid === false ? [] : [...new Set(results.flatMap(({ warnings = [] }) => warnings))];
}

/** The warnings that the other seeds of a soak would make up for. */
export function singleRunWarnings(valid: Verdict, results: readonly CheckResult[]): string[] {
  const warnings = results.map(({ stats }) => stats?.singleRunWarning);
  return valid === false ? [] : warnings.filter((warning) => typeof warning === 'string');
}
