/**
 * Explains a run on a real deployment: shrinks its schedule by reruns, and compares a failing rerun's logs
 * with those of the passing ones.
 */

import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type { Failure } from '../../core/reproduction.ts';
import { type Scenario, shrunkNodeCountOf } from '../../core/scenario.ts';
import { isOtherCause } from '../../rca/conclusion/mechanisms/mechanism.ts';
import type { ComparedLogs } from '../../rca/log-templates.ts';
import { confirmedFaults } from '../../rca/schedule/shrink-schedule.ts';
import { assemble } from '../../run/assemble.ts';
import { readRun } from '../../store/stored-run.ts';
import { traitsOf } from '../../target/kinds.ts';
import { plural } from '../../text/format.ts';
import { rateLines, scheduleSummary } from '../../text/shrink-schedule.ts';
import type { Explained } from '../../views/explained.ts';
import type { RecordedRun } from '../../views/seed.ts';
import type { Context } from '../context.ts';
import { type RealShrinking, shrinkRealRun } from '../shrink/real-run.ts';
import { failureOf, type ShrinkRequest } from '../shrink.ts';
import { causeOfStored } from './original-run.ts';
import { type DescribedRun, RerunCauses } from './rerun-causes.ts';
import { storeCause } from './stored-cause.ts';

const SOURCES = {
  original: 'the original run',
  rerun: 'a failing rerun',
  'earlier-rerun': 'an earlier failing rerun',
} as const;

export interface ExplainedRealRun extends Omit<Explained, 'shrinking'> {
  readonly shrinking: RealShrinking;
  /** The run that the cause describes. An earlier rerun may have had a larger schedule. */
  readonly source: keyof typeof SOURCES;
}

/** Why the run's deployment cannot be used on this machine; undefined if it can. */
export async function rerunObstacle(
  { on, hosts, kubernetes }: Scenario,
  { catalog }: Context,
): Promise<string | undefined> {
  const { plugin } = await catalog.find('deployment', on);
  const { available, reason = `${on} is not available` } = await plugin.available(hosts, kubernetes);
  return available ? undefined : reason;
}

/** Whether the reruns of this scenario are meant to record their calls. */
export async function canRecordCalls(scenario: Scenario, { catalog }: Context): Promise<boolean> {
  const { target, capabilities } = await assemble(scenario, catalog);
  return traitsOf(target.plugin).isExternal && capabilities.includes('net.proxy');
}

interface RealExplainRequest extends ShrinkRequest {
  /** Called once, when a rerun shows a cause that the original run does not. The report then has it. */
  onFirstCause(cause: Explained['cause']): void;
}

/** The cause describes a failing rerun, if possible of the smallest schedule, or else the original run. */
export async function explainRealRun(
  { onFirstCause, ...request }: RealExplainRequest,
  runsDir: string,
  context: Context,
): Promise<ExplainedRealRun> {
  const { stored } = request;
  const failure = failureOf(stored, request.anomaly);
  const own = causeOfStored(stored, failure);
  const causes = new RerunCauses({ cause: own });
  const onFailing = async (failing: RecordedRun): Promise<void> => {
    const described = describedRerun(failing, stored.scenario, failure);
    if (!causes.add(described)) return;
    const cause = { ...described.cause, summary: 'The conclusion comes from the recorded calls of a rerun.' };
    await storeCause(stored, cause, context, described.rerun);
    onFirstCause(cause);
  };
  const shrinking = await shrinkRealRun({ ...request, recordsCalls: true, onFailing }, runsDir, context);
  const { run, logs, cutoff } = shrinking;
  const last: DescribedRun =
    run === null
      ? { cause: causeOfStored(stored, failure, logs) }
      : describedRerun(run, stored.scenario, failure, logs, confirmedFaults(shrinking, run.result.faults));
  const best = causes.best(last);
  const source = best !== last ? 'earlier-rerun' : run === null ? 'original' : 'rerun';
  const selection =
    logs.passing.length === 0 || best !== last
      ? 'its rare log lines near the witness'
      : `log lines that none of ${plural(logs.passing.length, 'passing rerun')} has`;
  const isLost = own.diagnosis !== undefined && isOtherCause(own.diagnosis, best.cause.diagnosis);
  const cause = {
    ...best.cause,
    // The last sentence says what the clients saw.
    ...(isLost && { originalConclusion: own.conclusion.slice(0, -1) }),
    summary: scheduleSummary(shrinking),
    findings: [...rateLines(shrinking), `The timeline shows ${SOURCES[source]}, with ${selection}.`],
    reproduce: shrinking.reproduce,
  };
  return { shrinking, cause, source, cutoff, report: await storeCause(stored, cause, context, best.rerun) };
}

function describedRerun(
  { dir, result }: RecordedRun,
  original: Scenario,
  failure: Failure,
  others?: ComparedLogs,
  confirmed?: readonly FaultRecord[],
): DescribedRun {
  const stored = readRun(dir);
  const shrunkNodeCount = shrunkNodeCountOf(result.scenario, original);
  const rerun = { ...result, history: stored.history, logs: stored.logs, shrunkNodeCount };
  return { cause: causeOfStored(stored, failure, others, confirmed, original), rerun };
}
