/**
 * A run that is cut short may take its last read during a fault. For example, the last read goes to an
 * isolated former leader, and lacks every write of the new one. Those writes are late, and not lost.
 */
import { lastHealMs } from '../../core/faults/fault-record.ts';
import { NS_PER_MS } from '../../core/time.ts';
import { anomalyTraits } from '../../core/verdict/anomaly-traits.ts';
import type { Anomaly, CheckResult } from '../../core/verdict/verdict.ts';
import type { Circumstances } from './excuses.ts';

const CLAUSE = 'the run ended before its recovery period was over, so data that seems lost may only be late';

/** Excuses the missing data that its checker declares curable by waiting. Other anomalies stand. */
export function withMissedRecovery(result: CheckResult, circumstances: Circumstances): CheckResult {
  if (result.valid !== false || !hasMissedRecovery(circumstances)) return result;
  const checker = circumstances.checks?.listed.find(({ name }) => name === result.checker);
  const isPremature = (anomaly: Anomaly): boolean =>
    checker?.curableByWaiting?.includes(anomaly.type) === true &&
    anomalyTraits(anomaly).symptom === 'missing';
  const premature = result.anomalies.filter(isPremature);
  if (premature.length === 0) return result;
  const anomalies = result.anomalies.filter((each) => !isPremature(each));
  return {
    ...result,
    valid: anomalies.length === 0 ? 'unknown' : false,
    summary: `${result.summary}; but ${CLAUSE}`,
    anomalies,
    excused: { by: 'missed-recovery', anomalies: premature },
  };
}

function hasMissedRecovery({ history, evidence, faults = [], scenario }: Circumstances): boolean {
  const isCutShort = evidence.interrupted === true || evidence.incomplete !== undefined;
  if (!isCutShort || scenario === undefined || history.length === 0) return false;
  const endMs = history.timeNsAt(history.length - 1) / NS_PER_MS;
  return endMs < lastHealMs(faults) + 1000 * scenario.recoveryS;
}
