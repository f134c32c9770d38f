/**
 * The earliest sign of a failure inside the system: a violated assertion or invariant, or a crash. It is
 * usually much closer to the bug than the anomaly that clients see later.
 */
import type { Anomaly, CheckResult } from './verdict.ts';

const KINDS: Readonly<Record<string, string>> = {
  assertions: 'assertion',
  invariants: 'invariant',
  'node-exits': 'crash',
};

export interface Violation extends Anomaly {
  readonly checker: string;
  readonly kind: string;
  readonly atNs: number;
}

export function firstViolation(results: readonly CheckResult[]): Violation | undefined {
  const violations = results.flatMap(({ checker, anomalies }) => {
    if (!Object.hasOwn(KINDS, checker)) return [];
    return anomalies.flatMap(({ atNs, ...anomaly }) =>
      atNs === undefined ? [] : [{ ...anomaly, atNs, checker, kind: KINDS[checker]! }],
    );
  });
  return violations.toSorted((a, b) => a.atNs - b.atNs)[0];
}
