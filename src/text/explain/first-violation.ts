/** The first violated assertion or invariant, or the first crash, as `explain` shows it. */
import { firstViolation } from '../../core/verdict/first-violation.ts';
import { datedText, invariantParts } from '../../core/verdict/invariant-message.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import type { FirstViolation } from '../../views/report.ts';

export function firstViolationOf(results: readonly CheckResult[]): FirstViolation | null {
  const first = firstViolation(results);
  if (first === undefined) return null;
  const { kind, type, message, steps = [], atNs } = first;
  const invariant = invariantParts(first);
  return { kind, type, message, steps, atMs: atNs / 1e6, ...(invariant && { invariant }) };
}

/** Empty for a violation whose message the conclusion already quotes in full. */
export function violationLines(violation: FirstViolation | null, conclusion: readonly string[]): string[] {
  if (violation === null) return [];
  const { kind, type, message, steps } = violation;
  const parts = kind === 'invariant' ? (violation.invariant ?? invariantParts(violation)) : undefined;
  if (parts !== undefined) {
    const isQuoted = conclusion.some((each) => each.includes(`${parts.text} (violating ${type}`));
    return isQuoted ? [] : [`First violated invariant, ${type}, ${datedText(parts)}`];
  }
  const isRepeated = conclusion.join(' ').toLowerCase().includes(message.toLowerCase());
  if (kind === 'crash' && isRepeated && steps.length === 0) return [];
  const heading = kind === 'crash' ? 'First crash' : `First violated ${kind}`;
  return [`${heading}: ${message}`, ...steps.map((step) => `  ${step}`)];
}
