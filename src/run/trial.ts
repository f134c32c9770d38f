/** Runs a reproduction, and reports whether it fails in the same way. */
import type { Catalog } from '../catalog.ts';
import { FaultlineError } from '../core/errors.ts';
import type { FaultRecord } from '../core/faults/fault-record.ts';
import { type History, NONE } from '../core/history/history.ts';
import type { Failure, Reproduction, Trial } from '../core/reproduction.ts';
import type { Anomaly, CheckResult } from '../core/verdict/verdict.ts';
import { run } from '../run.ts';
import { stepFaultsField } from './trial-step-faults.ts';

const NOT_RUN: Trial = { fails: false, provenNs: 0, witness: [], traceHash: '' };

/** An invalid candidate, such as a fault without a victim, counts as passing. */
export async function tryOut(reproduction: Reproduction, catalog: Catalog): Promise<Trial> {
  try {
    return await trialOf(reproduction, catalog);
  } catch (thrown) {
    if (thrown instanceof FaultlineError && thrown.code !== 'internal') return NOT_RUN;
    throw thrown;
  }
}

async function trialOf({ scenario, plan, failure }: Reproduction, catalog: Catalog): Promise<Trial> {
  const workload = await catalog.workload(scenario);
  if (workload.isFair?.(plan.ops, scenario.nodes, scenario.recoveryS) === false) return NOT_RUN;
  const { results, history, faults, trace, nativeFiles } = await run({
    scenario,
    plan,
    catalog,
    soughtChecker: failure.checker,
  });
  const ran = { traceHash: trace!.hash, ...(nativeFiles && { nativeFiles }) };
  return { ...earliestProof(failure, results, history, faults), ...ran };
}

/** Describes the anomaly of this kind that is proven first, which needs the least of the run. */
export function earliestProof(
  failure: Failure,
  results: readonly CheckResult[],
  history: History,
  faults: readonly FaultRecord[] = [],
): Pick<Trial, 'fails' | 'provenNs' | 'witness' | 'stepFaults'> {
  const anomaly = anomaliesLike(failure, results).toSorted(
    (a, b) => provenNs(history, a) - provenNs(history, b),
  )[0];
  if (anomaly === undefined) return { fails: false, provenNs: 0, witness: [] };
  return {
    fails: true,
    provenNs: provenNs(history, anomaly),
    witness: planIndicesOf(history, anomaly),
    ...stepFaultsField(history, faults, anomaly, provenNs(history, anomaly)),
  };
}

/** The anomalies of the same kind. */
export function anomaliesLike(failure: Failure, results: readonly CheckResult[]): Anomaly[] {
  return results
    .filter(({ checker }) => checker === failure.checker)
    .flatMap(({ anomalies }) => anomalies)
    .filter(({ type }) => type === failure.type);
}

/**
 * When the last operation of the witness completed; the end of the run if it has neither operations nor a
 * time.
 */
function provenNs(history: History, { ops, atNs }: Anomaly): number {
  if (atNs !== undefined) return atNs;
  const ends = ops.map((invocation) => {
    const completion = history.pairOf(invocation);
    return history.timeNsAt(completion === NONE ? history.length - 1 : completion);
  });
  return ends.length === 0 ? history.timeNsAt(history.length - 1) : Math.max(...ends);
}

/** The indices of the witness among all invocations, which are its indices in the plan. */
function planIndicesOf(history: History, { ops }: Anomaly): number[] {
  const wanted = new Set(ops);
  const positions: number[] = [];
  let position = 0;
  for (let i = 0; i < history.length; i++) {
    if (history.typeAt(i) !== 'invoke') continue;
    if (wanted.has(i)) positions.push(position);
    position++;
  }
  return positions;
}
