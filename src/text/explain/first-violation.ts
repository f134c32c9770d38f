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

export function violationLines(violation: FirstViolation | null = null): string[] {
  if (violation === null) return [];
  const { kind, type, message, steps } = violation;
  const name = kind === 'invariant' ? `, ${type}` : '';
  const heading = kind === 'crash' ? 'First crash' : `First violated ${kind}`;
  return [`${heading}${name}: ${message}`, ...steps.map((step) => `  ${step}`)];
}
