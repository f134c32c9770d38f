/**
 * The circumstances under which anomalies prove nothing against the system. If one excuse explains every
 * anomaly of a result, that result becomes unknown, and keeps the anomalies under `excused`.
 */

import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type { History } from '../../core/history/history.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { RunEvidence } from '../../core/verdict/run-evidence.ts';
import type { CheckResult, ExcuseCode } from '../../core/verdict/verdict.ts';
import { warning } from '../../core/warnings/warning.ts';
import type { Checks } from '../checks.ts';
import { blockedExcuse } from './blocked-connections.ts';
import { withMissedRecovery } from './missed-recovery.ts';
import { starvationExcuse } from './starvation.ts';

export interface Circumstances {
  readonly history: History;
  readonly evidence: Partial<RunEvidence>;
  readonly faults?: readonly FaultRecord[];
  readonly scenario?: Pick<Scenario, 'recoveryS'>;
  readonly checks?: Pick<Checks, 'listed'>;
  /** The results that checkers have derived from the history. The cluster has observed the others. */
  readonly checked?: readonly CheckResult[];
  /** The length of the server's warm-up, if a control run has shown that it explains the anomalies. */
  readonly warmUpMs?: number;
}

/** Returns a clause that explains every anomaly of the result, or undefined. */
type Excuse = (result: CheckResult, circumstances: Circumstances) => string | undefined;

/** The first excuse that applies is taken. */
const EXCUSES: Readonly<Record<Exclude<ExcuseCode, 'missed-recovery'>, Excuse>> = {
  // An anomaly that more time may have cured proves nothing if the deployment has taken that time away.
  'held-up': (result, { evidence, checks, checked }) => {
    if (evidence.heldUp === undefined || !checked?.includes(result)) return undefined;
    const curable = checks?.listed.find(({ name }) => name === result.checker)?.curableByWaiting;
    return result.anomalies.every(({ type }) => curable?.includes(type) !== false)
      ? evidence.heldUp
      : undefined;
  },
  'blocked-connection': ({ anomalies }, { history, evidence }) =>
    blockedExcuse(anomalies, history, evidence.egress),
  starvation: ({ anomalies }, { history, evidence }) =>
    starvationExcuse(anomalies, history, evidence.starved),
  'warm-up': (_result, { warmUpMs }) =>
    warmUpMs === undefined ? undefined : warning('warm-up', { warmUpMs }).message,
};

export function withExcuses(results: readonly CheckResult[], circumstances: Circumstances): CheckResult[] {
  return results.map((checked) => {
    const result = withMissedRecovery(checked, circumstances);
    const { valid, anomalies, summary } = result;
    if (valid !== false || anomalies.length === 0) return result;
    for (const [by, excuse] of Object.entries(EXCUSES) as [ExcuseCode, Excuse][]) {
      const clause = excuse(result, circumstances);
      if (clause === undefined) continue;
      const excused = { by, anomalies };
      return { ...result, valid: 'unknown', summary: `${summary}; but ${clause}`, anomalies: [], excused };
    }
    return result;
  });
}
