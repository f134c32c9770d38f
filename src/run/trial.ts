/** Runs a reproduction, and reports whether it fails in the same way. */

import type { Catalog } from '../catalog.ts';
import { crashIdentity } from '../core/crash.ts';
import { FaultlineError } from '../core/errors.ts';
import { type History, NONE } from '../core/history/history.ts';
import { type Failure, isSameFailure, type Reproduction, type Trial } from '../core/reproduction.ts';
import { anomalyTraits } from '../core/verdict/anomaly-traits.ts';
import type { Anomaly, CheckResult } from '../core/verdict/verdict.ts';
import { type RunOutcome, run } from '../run.ts';
import { findLeads } from './trial-leads.ts';
import { stepFaultsField } from './trial-step-faults.ts';

const NOT_RUN: Trial = { fails: false, provenNs: 0, witness: [], traceHash: '' };

/** An invalid candidate, such as a fault without a victim, counts as passing. */
export async function tryOut(
  reproduction: Reproduction,
  catalog: Catalog,
  signal?: AbortSignal,
): Promise<Trial> {
  try {
    return await trialOf(reproduction, catalog, signal);
  } catch (thrown) {
    if (thrown instanceof FaultlineError && thrown.code !== 'internal') return NOT_RUN;
    throw thrown;
  }
}

async function trialOf(reproduction: Reproduction, catalog: Catalog, signal?: AbortSignal): Promise<Trial> {
  const { scenario, plan, failure } = reproduction;
  const workload = await catalog.workload(scenario);
  if (workload.isFair?.(plan.ops, scenario.nodes, scenario.recoveryS) === false) return NOT_RUN;
  const { results, history, faults, trace, nativeFiles, evidence, durationMs } = await run({
    scenario,
    plan,
    catalog,
    soughtChecker: failure.checker,
    ...(signal && { signal }),
  });
  const ran = {
    traceHash: trace!.hash,
    durationNs: Math.round(1e6 * durationMs),
    ...(nativeFiles && { nativeFiles }),
  };
  return { ...earliestProof(reproduction, { results, history, faults }, evidence.isExternal), ...ran };
}

/** Describes the anomaly of this kind that is proven first, which needs the least of the run. */
export function earliestProof(
  { scenario, plan, failure }: Reproduction,
  { results, history, faults }: Pick<RunOutcome, 'results' | 'history' | 'faults'>,
  isOfServers: boolean,
): Omit<Trial, 'traceHash'> {
  const endNs = history.length === 0 ? (plan.endNs ?? 0) : history.timeNsAt(history.length - 1);
  const timeOf = (anomaly: Anomaly): number => provenNs(history, anomaly) ?? endNs;
  const anomaly = anomaliesLike(failure, results).toSorted((a, b) => timeOf(a) - timeOf(b))[0];
  if (anomaly === undefined) return { fails: false, provenNs: 0, witness: [] };
  return {
    fails: true,
    provenNs: timeOf(anomaly),
    witness: planIndicesOf(history, anomaly),
    ...stepFaultsField(history, faults, anomaly, timeOf(anomaly)),
    ...(isOfServers && { leads: findLeads({ scenario, plan, history, faults }, anomaly) }),
    ...exitField(anomaly),
  };
}

function exitField(anomaly: Anomaly): Pick<Trial, 'exit'> {
  if (anomalyTraits(anomaly).symptom !== 'exit') return {};
  const { node } = (anomaly.detail ?? {}) as { readonly node?: unknown };
  const { message, crash } = anomaly;
  return {
    exit: {
      message,
      ...(crash && { identity: crashIdentity(crash) }),
      ...(typeof node === 'string' && { node }),
    },
  };
}

/** The anomalies that show this failure. */
export function anomaliesLike(failure: Failure, results: readonly CheckResult[]): Anomaly[] {
  return results
    .filter(({ checker }) => checker === failure.checker)
    .flatMap(({ anomalies }) => anomalies)
    .filter((anomaly) => isSameFailure(failure, { ...anomaly, checker: failure.checker }));
}

/** When the last operation of the witness completed. Undefined if it has neither operations nor a time. */
function provenNs(history: History, { ops, atNs }: Anomaly): number | undefined {
  if (atNs !== undefined) return atNs;
  const ends = ops.map((invocation) => {
    const completion = history.pairOf(invocation);
    return history.timeNsAt(completion === NONE ? history.length - 1 : completion);
  });
  return ends.length === 0 ? undefined : Math.max(...ends);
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
