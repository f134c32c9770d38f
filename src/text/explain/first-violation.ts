/** The first violated assertion or invariant, or the first crash, as `explain` shows it. */
import { firstViolation } from '../../core/verdict/first-violation.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import type { FirstViolation } from '../../views/report.ts';

export function firstViolationOf(results: readonly CheckResult[]): FirstViolation | null {
  const first = firstViolation(results);
  if (first === undefined) return null;
  const { kind, type, message, steps = [], atNs } = first;
  return { kind, type, message, steps, atMs: atNs / 1e6 };
}

/** Empty for an invariant whose message the conclusion already quotes in full. */
export function violationLines(violation: FirstViolation | null, conclusion: readonly string[]): string[] {
  if (violation === null) return [];
  const { kind, type, message, steps } = violation;
  const prefix = `${type} violated `;
  if (kind === 'invariant' && message.startsWith(prefix)) {
    const dated = message.slice(prefix.length);
    const what = dated.slice(dated.indexOf(': ') + 2);
    const isQuoted = conclusion.some((each) => each.includes(`${what} (violating ${type}`));
    return isQuoted ? [] : [`First violated invariant, ${type}, ${dated}`];
  }
  const heading = kind === 'crash' ? 'First crash' : `First violated ${kind}`;
  return [`${heading}: ${message}`, ...steps.map((step) => `  ${step}`)];
}
