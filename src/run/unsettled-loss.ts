/**
 * While reads are stale, the history does not show which missing data is lost. For example, a former leader
 * that is not yet demoted lacks the writes of the new leader, and the new leader lacks its writes. Only one
 * side's writes are lost in the end. A run with both kinds of anomaly therefore waits, although it has
 * failed, until a whole recovery period brings no further stale read.
 */
import { anomalyCount } from '../core/verdict/anomalies.ts';
import { type AnomalyTraits, anomalyTraits, TRAITS } from '../core/verdict/anomaly-traits.ts';
import type { Anomaly, CheckResult } from '../core/verdict/verdict.ts';

export class UnsettledLoss {
  /** How many stale results the run had after its previous final reads. */
  #staleCount = 0;

  /** Whether data is missing, and reads have been stale since the previous final reads. */
  isIn(results: readonly CheckResult[]): boolean {
    const suspected = results.flatMap(({ anomalies, excused }) => anomalies.concat(excused?.anomalies ?? []));
    return suspected.some(hasTraits(TRAITS.lost)) && staleCountOf(results) !== this.#staleCount;
  }

  noteFinalReads(results: readonly CheckResult[]): void {
    this.#staleCount = staleCountOf(results);
  }
}

export function staleCountOf(results: readonly CheckResult[]): number {
  let count = 0;
  for (const result of results) {
    const types = new Set(result.anomalies.filter(hasTraits(TRAITS.stale)).map(({ type }) => type));
    for (const type of types) count += anomalyCount(result, type).count;
  }
  return count;
}

function hasTraits({ symptom, severity }: AnomalyTraits): (anomaly: Anomaly) => boolean {
  return (anomaly) => {
    const traits = anomalyTraits(anomaly);
    return traits.symptom === symptom && traits.severity === severity;
  };
}
