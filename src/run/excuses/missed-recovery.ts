/**
 * A run that is cut short may take its last read during a fault. For example, the last read goes to an
 * isolated former leader, and lacks every write of the new one. Those writes are late, and not lost.
 */
import { lastHealMs } from '../../core/faults/fault-record.ts';
import { NS_PER_MS } from '../../core/time.ts';
import { anomalyTraits } from '../../core/verdict/anomaly-traits.ts';
import type { Anomaly, CheckResult } from '../../core/verdict/verdict.ts';
import type { Circumstances, Excused } from './excuses.ts';

const CLAUSE = 'the run ended before its recovery period was over, so data that seems lost may only be late';

/** Excuses the missing data that its checker declares curable by waiting. Other anomalies stand. */
export function missedRecoveryExcuse(result: CheckResult, circumstances: Circumstances): Excused | undefined {
  if (!hasMissedRecovery(circumstances)) return undefined;
  const checker = circumstances.checks?.listed.find(({ name }) => name === result.checker);
  const isPremature = (anomaly: Anomaly): boolean =>
    checker?.curableByWaiting?.includes(anomaly.type) === true &&
    anomalyTraits(anomaly).symptom === 'missing';
  const anomalies = result.anomalies.filter(isPremature);
  return anomalies.length === 0 ? undefined : { clause: CLAUSE, anomalies };
}

function hasMissedRecovery(circumstances: Circumstances): boolean {
  const { history, evidence, faults = [], scenario, shortRecoveryEndNs } = circumstances;
  // A run that has only omitted some of its rounds is incomplete, but has had its recovery.
  if (shortRecoveryEndNs !== undefined && !evidence.interrupted) return false;
  const isCutShort = evidence.interrupted === true || evidence.incomplete !== undefined;
  if (!isCutShort || scenario === undefined || history.length === 0) return false;
  const endMs = history.timeNsAt(history.length - 1) / NS_PER_MS;
  return endMs < lastHealMs(faults) + 1000 * scenario.recoveryS;
}
