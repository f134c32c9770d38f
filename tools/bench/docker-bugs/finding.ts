/** Decides whether the failure of a soak shows its planted bug, or something else. */
import { type AnomalyTraits, anomalyTraits } from '../../../src/core/verdict/anomaly-traits.ts';

export interface ReportedAnomaly extends AnomalyTraits {
  readonly checker: string;
  readonly type: string;
}

const WRONG_RESULTS: readonly string[] = ['loss', 'inconsistency', 'duplication'];

/** A crash or an outage may have another cause, so it counts only if the bug declares its checker. */
export function showsBug(anomalies: readonly ReportedAnomaly[], caughtBy: string): boolean {
  return anomalies.some((anomaly) => anomaly.checker === caughtBy || isWrongResult(anomaly));
}

function isWrongResult(anomaly: ReportedAnomaly): boolean {
  const { symptom, severity } = anomalyTraits(anomaly);
  return anomaly.origin !== 'node' && symptom !== 'error' && WRONG_RESULTS.includes(severity);
}
