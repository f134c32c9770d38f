/** Gives a finding its headline and its conclusion, and makes the report of its run open with the same. */

import { FaultlineError } from '../../core/errors.ts';
import { HANG } from '../../core/hang-error.ts';
import { type Failure, isSameFailure, type Reproduction } from '../../core/reproduction.ts';
import { shrunkNodeCountOf } from '../../core/scenario.ts';
import { leadingAnomaly } from '../../core/verdict/leading-anomaly.ts';
import { diagnose } from '../../rca/conclusion/mechanisms/mechanism.ts';
import { conclusionOfRun } from '../../rca/conclusion/story-conclusion.ts';
import { isDecisive } from '../../rca/copies/conclusion.ts';
import { NOT_MEASURED } from '../../rca/explain.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { readRun, type StoredRun } from '../../store/stored-run.ts';
import { sizeOf, sizeText } from '../../text/shrink.ts';
import type { Cause } from '../../views/report.ts';
import type { Shrinking } from '../../views/shrinking.ts';
import type { Context } from '../context.ts';
import { preliminaryCause } from '../explain/anomaly-cause.ts';
import { withFinding } from '../explain/followed-replay.ts';
import { type ObservedReplay, observe } from '../explain/observed-replay.ts';
import { causeOfStored } from '../explain/original-run.ts';
import { causeOfReplay, conclusionInputOf } from '../explain/replay-cause.ts';
import { storeCause } from '../explain/stored-cause.ts';
import { reportHeadline } from '../report.ts';
import { pluginsOf } from '../shrink.ts';
import { TimeBudget } from '../time-budget.ts';
import { mechanismOf } from './mechanism.ts';
import type { Finding } from './triage.ts';

/** A run that was hardly shrunk may be slow to replay with all of its steps recorded. */
const REPLAY_MS_MAX = 30_000;

type Description = Pick<Finding, 'headline' | 'conclusion' | 'mechanism'>;
type Shrunk = Pick<Shrinking, 'smallest' | 'isMinimal'>;

/**
 * Describes the run in `dir` by its history, faults and logs, or by a replay with its steps if it is the run
 * of `shrunk`. A failure that cannot be described is still a failure, and is shown with its message.
 */
export async function descriptionOf(
  { dir, failure, shrunk }: { readonly dir: string; readonly failure: Failure; readonly shrunk?: Shrunk },
  context: Context,
): Promise<Description> {
  if (context.signal.aborted) return {};
  try {
    const stored = readRun(dir);
    const { result } = stored;
    if (!result || anomaliesLike(failure, result.results).length === 0) return {};
    const replayed = shrunk && (await replayedCause(shrunk, shrunkNodeCountOf(result.scenario), context));
    const cause = replayed?.cause ?? lesserCause(stored, failure);
    if (cause !== undefined) await storeCause(stored, cause, context);
    const input = { ...stored, result, ...(cause && { cause }) };
    const headline = await reportHeadline(input, context.catalog);
    return {
      ...(headline && { headline }),
      ...(replayed?.mechanism && { mechanism: replayed.mechanism }),
      conclusion: (cause ?? preliminaryCause(input))?.conclusion ?? conclusionOfRun(input),
    };
  } catch (thrown) {
    if (!(thrown instanceof FaultlineError)) throw thrown;
    context.observer.note(`faultline: a failure has no conclusion: ${thrown.message}`);
    return {};
  }
}

async function replayedCause(
  shrunk: Shrunk,
  shrunkNodeCount: number | undefined,
  context: Context,
): Promise<{ cause: Cause; mechanism: string | undefined } | undefined> {
  const { smallest } = shrunk;
  const { catalog } = context;
  // The replay of a hang would spin for seconds.
  if (smallest.failure.checker === HANG) return undefined;
  const signal = new TimeBudget(REPLAY_MS_MAX, context).signal();
  const record = async (run: Reproduction): Promise<ObservedReplay | null> => {
    const observed = await observe(run, catalog, { hasActions: true, signal });
    return signal.aborted ? null : observed;
  };
  const recorded = await record(smallest);
  if (recorded?.anomaly === undefined) return undefined;
  const replay = await withFinding({ ...recorded, shrunkNodeCount }, smallest, record);
  const { pairs } = await pluginsOf(smallest, catalog);
  const cause = {
    ...(await causeOfReplay({ ...shrunk, pairs }, replay, NOT_MEASURED, catalog)),
    summary: `A suite shrank this run to ${sizeText(sizeOf(smallest, pairs))}.`,
    findings: [],
    curve: [],
  };
  return { cause, mechanism: mechanismOfReplay(replay, shrunk) };
}

function mechanismOfReplay(replay: ObservedReplay, shrunk: Shrunk): string | undefined {
  const run = conclusionInputOf(shrunk, replay);
  const diagnosis = run && diagnose(run);
  // The copies of a value overrule the calls, and name no code that would tell two bugs apart.
  if (diagnosis === undefined || isDecisive(replay.finding, diagnosis)) return undefined;
  return mechanismOf(diagnosis, diagnosis.operation && replay.history.op(diagnosis.operation.index));
}

/** By itself a report opens with the leading anomaly, so only another one needs a stored cause. */
function lesserCause(stored: StoredRun, failure: Failure): Cause | undefined {
  const lead = leadingAnomaly(stored.result!.results);
  const isLead = lead && isSameFailure({ ...lead.anomaly, checker: lead.check.checker }, failure);
  return isLead ? undefined : causeOfStored(stored, failure);
}
