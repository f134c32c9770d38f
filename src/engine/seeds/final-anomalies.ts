/** An anomaly is final if no longer recovery period can remove it. */

import type { Catalog } from '../../catalog.ts';
import { HANG } from '../../core/hang-error.ts';
import { loadMsOf } from '../../core/scenario.ts';
import { STATE_INVARIANTS } from '../../core/state-invariant.ts';
import { checkersOf } from '../../run/checkers.ts';
import { RECOVERY_BOUNDS } from '../../run/recovery-bounds.ts';
import type { RunOutcome } from '../../run.ts';
import { anomaliesOf, type CheckerAnomaly } from '../../views/seed.ts';

/** These results come from the cluster, and so have no checker that could classify them. */
const ALWAYS_FINAL: readonly string[] = ['node-exits', 'node-protocol', 'livelock', HANG];
/** The system defines these conditions. One that is checked after the load may only have come too early. */
const FINAL_UNDER_LOAD: readonly string[] = ['assertions', STATE_INVARIANTS];
const NS_PER_MS = 1e6;

export async function finalAnomaliesOf(outcome: RunOutcome, catalog: Catalog): Promise<CheckerAnomaly[]> {
  const { scenario, results, durationMs, shortRecoveryEndNs = Infinity } = outcome;
  const checkers = await checkersOf(scenario, catalog);
  const loadEndMs = Math.min(loadMsOf(scenario), durationMs, shortRecoveryEndNs / NS_PER_MS);
  const loadEndNs = Math.floor(loadEndMs) * NS_PER_MS;
  return anomaliesOf(results).filter(({ checker, type, symptom, atNs = Infinity }) => {
    if (ALWAYS_FINAL.includes(checker) || checker === RECOVERY_BOUNDS) return true;
    // The default recovery period exceeds a declared bound, so an outage of that length misses the bound.
    if (scenario.recoverWithinS !== undefined && symptom === 'outage') return true;
    if (FINAL_UNDER_LOAD.includes(checker)) return atNs < loadEndNs;
    const namesakes = checkers.filter(({ name }) => name === checker);
    return namesakes.length > 0 && namesakes.every((each) => each.curableByWaiting?.includes(type) === false);
  });
}
