/**
 * The circumstances under which anomalies prove nothing against the system. A result keeps such anomalies
 * under `excused`, and becomes unknown if it has no others.
 */

import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type { History } from '../../core/history/history.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { RunEvidence } from '../../core/verdict/run-evidence.ts';
import type { Anomaly, CheckResult, ExcuseCode } from '../../core/verdict/verdict.ts';
import { warning } from '../../core/warnings/warning.ts';
import type { Checks } from '../checks.ts';
import { blockedExcuse } from './blocked-connections.ts';
import { missedRecoveryExcuse } from './missed-recovery.ts';
import { starvationExcuse } from './starvation.ts';

export interface Circumstances {
  readonly history: History;
  readonly evidence: Partial<RunEvidence>;
  readonly faults?: readonly FaultRecord[];
  readonly scenario?: Pick<Scenario, 'recoveryS'>;
  /** Set if the recovery period has ended early because the system was serving again. */
  readonly shortRecoveryEndNs?: number;
  readonly checks?: Pick<Checks, 'listed'>;
  /** The results that checkers have derived from the history. The cluster has observed the others. */
  readonly checked?: readonly CheckResult[];
  /** The length of the server's warm-up, if a control run has shown that it explains the anomalies. */
  readonly warmUpMs?: number;
}

export interface Excused {
  readonly clause: string;
  readonly anomalies: readonly Anomaly[];
}

type Excuse = (result: CheckResult, circumstances: Circumstances) => Excused | undefined;

/**
 * Each excuse is tried on the anomalies that the earlier ones have left. `unconfirmed-reads` needs a second
 * check, so `runCheckers` applies it.
 */
const EXCUSES: Readonly<Record<Exclude<ExcuseCode, 'unconfirmed-reads'>, Excuse>> = {
  'missed-recovery': missedRecoveryExcuse,
  // An anomaly that more time may have cured proves nothing if the deployment has taken that time away.
  'held-up': ofAll(({ checker, anomalies }, { evidence, checks, checked }) => {
    if (evidence.heldUp === undefined || !checked?.some((each) => each.checker === checker)) return undefined;
    const curable = checks?.listed.find(({ name }) => name === checker)?.curableByWaiting;
    return anomalies.every(({ type }) => curable?.includes(type) !== false) ? evidence.heldUp : undefined;
  }),
  'blocked-connection': ofAll(({ anomalies }, { history, evidence }) =>
    blockedExcuse(anomalies, history, evidence.egress),
  ),
  starvation: ofAll(({ anomalies }, { history, evidence }) =>
    starvationExcuse(anomalies, history, evidence.starved),
  ),
  'warm-up': ofAll((_result, { warmUpMs }) =>
    warmUpMs === undefined ? undefined : warning('warm-up', { warmUpMs }).message,
  ),
};

export function withExcuses(results: readonly CheckResult[], circumstances: Circumstances): CheckResult[] {
  return results.map((checked) => {
    let result = checked;
    for (const [by, excuse] of Object.entries(EXCUSES) as [ExcuseCode, Excuse][]) {
      if (result.valid !== false || result.anomalies.length === 0) break;
      const excused = excuse(result, circumstances);
      if (excused !== undefined) result = withExcused(result, by, excused);
    }
    return result;
  });
}

function withExcused(result: CheckResult, by: ExcuseCode, excused: Excused): CheckResult {
  const anomalies = result.anomalies.filter((each) => !excused.anomalies.includes(each));
  return {
    ...result,
    valid: anomalies.length === 0 ? 'unknown' : false,
    summary: `${result.summary}; but ${excused.clause}`,
    anomalies,
    excused: { by, anomalies: [...(result.excused?.anomalies ?? []), ...excused.anomalies] },
  };
}

/** An excuse that applies only if its clause explains every anomaly of the result. */
function ofAll(clauseOf: (result: CheckResult, circumstances: Circumstances) => string | undefined): Excuse {
  return (result, circumstances) => {
    const clause = clauseOf(result, circumstances);
    return clause === undefined ? undefined : { clause, anomalies: result.anomalies };
  };
}
