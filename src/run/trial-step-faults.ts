/** Tells shrinking which step faults of a failing run are unlikely to matter. */
import type { FaultRecord } from '../core/faults/fault-record.ts';
import { armingFunctions, hitsOf, isStepFault, type StepFault } from '../core/faults/protocol-step.ts';
import type { History } from '../core/history/history.ts';
import type { Trial } from '../core/reproduction.ts';
import { citedOperations, isAnyInFlight } from '../core/verdict/cited-operations.ts';
import type { Anomaly } from '../core/verdict/verdict.ts';

export function stepFaultsField(
  history: History,
  faults: readonly FaultRecord[],
  anomaly: Anomaly,
  provenNs: number,
): Pick<Trial, 'stepFaults'> {
  // The records are in the order of their invocations.
  const records = faults.filter(isStepFault);
  if (records.length === 0) return {};
  const arming = armingFunctions(records);
  const ops = citedOperations(anomaly);
  const stepFaults = { idle: [] as number[], unrelated: [] as number[] };
  const invocations = Array.from({ length: history.length }, (_, i) => i).filter(
    (i) => history.typeAt(i) === 'invoke',
  );
  for (const [position, index] of invocations.entries()) {
    if (history.isClient(index) || !arming.has(history.fAt(index))) continue;
    const record = records.shift();
    // Without a heal, nothing is known about the fault's effect.
    if (record === undefined || record.untilMs === null) continue;
    const { durationMs = 0 } = history.valueAt(index) as Partial<StepFault>;
    const hits = hitsOf(record).filter(({ atMs }) => atMs <= provenNs / 1e6);
    const isRelated = hits.some(({ atMs }) =>
      isAnyInFlight(history, ops, atMs, Math.min(atMs + durationMs, record.untilMs!)),
    );
    if (hits.length === 0) stepFaults.idle.push(position);
    else if (!isRelated) stepFaults.unrelated.push(position);
  }
  return { stepFaults };
}
