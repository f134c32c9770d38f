/** The verdict of a run that a node ended by breaking the protocol. */
import { faultsOf } from '../core/faults.ts';
import type { History } from '../core/history.ts';
import type { Nemesis } from '../core/nemesis.ts';
import type { NodeFailure } from '../core/node-failure.ts';
import { type Analysis, countOutcomes } from './analysis.ts';

const CHECKER = 'node-protocol';

/** No checker runs: what they would say about the truncated history only distracts from the cause. */
export function nodeFailed(
  { anomaly }: NodeFailure,
  history: History,
  nemeses: readonly Nemesis[],
): Analysis {
  return {
    valid: false,
    validIgnoringIdle: false,
    idleNemeses: [],
    reasons: [`${CHECKER}: ${anomaly.message}`],
    results: [{ checker: CHECKER, valid: false, summary: 'a node ended the run', anomalies: [anomaly] }],
    faults: faultsOf(history, nemeses),
    counts: countOutcomes(history),
  };
}
