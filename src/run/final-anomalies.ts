/** An anomaly is final if no longer recovery period can remove it. */

import type { Catalog } from '../catalog.ts';
import { lastHealMs } from '../core/faults/fault-record.ts';
import { HANG } from '../core/hang-error.ts';
import { loadMsOf } from '../core/scenario.ts';
import { STATE_INVARIANTS } from '../core/state-invariant.ts';
import { NS_PER_MS } from '../core/time.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { Anomaly } from '../core/verdict/verdict.ts';
import { checkersOf } from './checkers.ts';
import { RECOVERY_BOUNDS } from './recovery-bounds.ts';
import type { RunRecord } from './verdict.ts';

export interface TimedRecord extends RunRecord {
  readonly durationMs: number;
  /** See `RunOutcome`. */
  readonly shortRecoveryEndNs?: number;
}

type FinalAnomaly = Anomaly & { readonly checker: string };

/** These results come from the cluster, and so have no checker that could classify them. */
const ALWAYS_FINAL: readonly string[] = ['node-exits', 'node-protocol', 'livelock', HANG];
/** The system defines these conditions. One that is checked after the load may only have come too early. */
const FINAL_UNDER_LOAD: readonly string[] = ['assertions', STATE_INVARIANTS];

export async function finalAnomaliesOf(run: TimedRecord, catalog: Catalog): Promise<FinalAnomaly[]> {
  return finalAnomalies(run, await checkersOf(run.scenario, catalog));
}

export function finalAnomalies(run: TimedRecord, checkers: readonly Checker[]): FinalAnomaly[] {
  const { scenario, results, durationMs, shortRecoveryEndNs = Infinity } = run;
  // The waits between rounds add to their time limits.
  const plannedMs = scenario.rounds ? lastHealMs(run.faults) + 1000 * scenario.recoveryS : 0;
  const loadEndMs = Math.min(
    Math.max(loadMsOf(scenario), plannedMs),
    durationMs,
    shortRecoveryEndNs / NS_PER_MS,
  );
  const loadEndNs = Math.floor(loadEndMs) * NS_PER_MS;
  const all = results.flatMap(({ checker, anomalies }) => anomalies.map((each) => ({ checker, ...each })));
  return all.filter(({ checker, type, symptom, atNs = Infinity }) => {
    if (ALWAYS_FINAL.includes(checker) || checker === RECOVERY_BOUNDS) return true;
    // The default recovery period exceeds a declared bound, so an outage of that length misses the bound.
    if (scenario.recoverWithinS !== undefined && symptom === 'outage') return true;
    if (FINAL_UNDER_LOAD.includes(checker)) return atNs < loadEndNs;
    const namesakes = checkers.filter(({ name }) => name === checker);
    return namesakes.length > 0 && namesakes.every((each) => each.curableByWaiting?.includes(type) === false);
  });
}
