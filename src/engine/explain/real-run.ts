/**
 * Explains a run on a real deployment: shrinks its schedule by reruns, and compares a failing rerun's logs
 * with those of the passing ones.
 */
import type { Scenario } from '../../core/scenario.ts';
import { isOtherCause } from '../../rca/conclusion/mechanisms/mechanism.ts';
import { confirmedFaults } from '../../rca/schedule/shrink-schedule.ts';
import { readRun } from '../../store/stored-run.ts';
import { plural } from '../../text/format.ts';
import { rateLines, scheduleSummary } from '../../text/shrink-schedule.ts';
import type { Explained } from '../../views/explained.ts';
import type { Context } from '../context.ts';
import { type RealShrinking, shrinkRealRun } from '../shrink/real-run.ts';
import type { ShrinkRequest } from '../shrink.ts';
import { causeOfStored } from './original-run.ts';
import { storeCause } from './stored-cause.ts';

export interface ExplainedRealRun extends Omit<Explained, 'shrinking'> {
  readonly shrinking: RealShrinking;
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

/** The cause describes a failing rerun of the smallest schedule, or the original run if none failed. */
export async function explainRealRun(
  request: ShrinkRequest,
  runsDir: string,
  context: Context,
): Promise<ExplainedRealRun> {
  const shrinking = await shrinkRealRun({ ...request, recordsCalls: true }, runsDir, context);
  const { run, logs, failure, cutoff } = shrinking;
  const described = run === null ? request.stored : readRun(run.dir);
  const confirmed = run === null ? [] : confirmedFaults(shrinking, run.result.faults);
  const source = run === null ? 'the original run' : 'a failing rerun';
  const selection =
    logs.passing.length === 0
      ? 'its rare log lines near the witness'
      : `log lines that none of ${plural(logs.passing.length, 'passing rerun')} has`;
  const found = causeOfStored(described, failure, logs, confirmed);
  const { diagnosis, conclusion } = causeOfStored(request.stored, failure);
  const isLost = diagnosis !== undefined && isOtherCause(diagnosis, found.diagnosis);
  const cause = {
    ...found,
    // The last sentence says what the clients saw.
    ...(isLost && { originalConclusion: conclusion.slice(0, -1) }),
    summary: scheduleSummary(shrinking),
    findings: [...rateLines(shrinking), `The timeline shows ${source}, with ${selection}.`],
    reproduce: shrinking.reproduce,
  };
  const shown =
    run === null ? undefined : { ...run.result, history: described.history, logs: described.logs };
  return { shrinking, cause, cutoff, report: await storeCause(request.stored, cause, context, shown) };
}
