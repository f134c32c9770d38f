/** Runs a transaction checker on scripted transactions. */
import { expect } from 'vitest';
import type { Anomaly, CheckContext, Checker, CheckResult } from '../../../../src/index.ts';
import { contextOf } from '../../../testing/history.ts';
import { type TxnLine, txnHistory } from './script.ts';

/** The checker's options, and whether event order is real-time order. */
export type CheckOptions<Options> = Options & Partial<Pick<CheckContext, 'realtime'>>;

export interface CheckerHarness<Options> {
  check(lines: readonly TxnLine[], given?: CheckOptions<Options>): CheckResult;
  /** The single anomaly of this type. */
  anomaly(type: string, lines: readonly TxnLine[], given?: CheckOptions<Options>): Anomaly;
  types(lines: readonly TxnLine[], given?: CheckOptions<Options>): string[];
}

export function harnessOf<Options extends object>(
  checker: (options: Options) => Checker,
): CheckerHarness<Options> {
  const check = (lines: readonly TxnLine[], given: Partial<CheckOptions<Options>> = {}): CheckResult => {
    const { realtime = true, ...options } = given;
    return checker(options as Options).check(txnHistory(lines), contextOf({ realtime }));
  };
  return {
    check,
    anomaly(type, lines, given) {
      const result = check(lines, given);
      expect(result.valid, result.summary).toBe(false);
      const found = result.anomalies.filter((each) => each.type === type);
      expect(found, result.summary).toHaveLength(1);
      return found[0]!;
    },
    types: (lines, given) => check(lines, given).anomalies.map(({ type }) => type),
  };
}
