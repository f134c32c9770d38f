/**
 * The earliest sign of a failure inside the system: a violated assertion or invariant, or a crash. It is
 * usually much closer to the bug than the anomaly that clients see later.
 */
import type { CheckResult } from '../../core/verdict.ts';
import type { FirstViolation } from '../../views/report.ts';

const KINDS: Readonly<Record<string, string>> = {
  assertions: 'assertion',
  invariants: 'invariant',
  'node-exits': 'crash',
};

export function firstViolationOf(results: readonly CheckResult[]): FirstViolation | null {
  const violations = results.flatMap(({ checker, anomalies }) => {
    if (!Object.hasOwn(KINDS, checker)) return [];
    return anomalies.flatMap(({ type, message, steps = [], atNs }) =>
      atNs === undefined ? [] : [{ kind: KINDS[checker]!, type, message, steps, atMs: atNs / 1e6 }],
    );
  });
  return violations.toSorted((a, b) => a.atMs - b.atMs)[0] ?? null;
}

export function violationLines(violation: FirstViolation | null = null): string[] {
  if (violation === null) return [];
  const { kind, type, message, steps } = violation;
  const name = kind === 'invariant' ? `, ${type}` : '';
  const heading = kind === 'crash' ? 'First crash' : `First violated ${kind}`;
  return [`${heading}${name}: ${message}`, ...steps.map((step) => `  ${step}`)];
}
