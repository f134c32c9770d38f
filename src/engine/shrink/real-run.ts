/** Shrinks a run on a real deployment to a fault schedule, and measures how often that reproduces it. */
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { nodesOfScenario } from '../../core/scenario.ts';
import { isLiveness } from '../../core/verdict/anomalies.ts';
import type { ComparedLogs } from '../../rca/log-templates.ts';
import { hadEffect, type Schedule } from '../../rca/schedule/schedule.ts';
import { shrinkSchedule } from '../../rca/schedule/shrink-schedule.ts';
import { reproduceCommand } from '../../run/reproduce.ts';
import { nemesisFor } from '../../run/scheduled-faults.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { writeContained } from '../../store/contained-file.ts';
import { FILES } from '../../store/run-directory.ts';
import { displayPath, duration } from '../../text/format.ts';
import { type ScheduleShrinking, scheduleSizeText, scheduleYaml } from '../../text/shrink-schedule.ts';
import type { RecordedRun } from '../../views/seed.ts';
import { type Context, inSeries } from '../context.ts';
import { realSchedules } from '../real-schedules.ts';
import { failureOf, type ShrinkRequest } from '../shrink.ts';
import { cutoffOf, TimeBudget } from '../time-budget.ts';
import { hasLeader } from './has-leader.ts';
import { Rerunner, type RerunRequest } from './rerunner.ts';

/** The rest of the budget is for measuring the result. */
const SEARCH_SHARE = 0.45;

export interface RealShrinking extends ScheduleShrinking {
  /** A stored failing rerun of the schedule; null if none failed. */
  readonly run: RecordedRun | null;
  readonly logs: ComparedLogs;
}

type RealShrinkRequest = ShrinkRequest & Pick<RerunRequest, 'recordsCalls' | 'onFailing'>;

export function shrinkRealRun(
  request: RealShrinkRequest,
  runsDir: string,
  context: Context,
): Promise<RealShrinking> {
  return inSeries(context, (shared) => shrinkByReruns(request, runsDir, shared));
}

async function shrinkByReruns(
  { stored, anomaly, budgetMs, spentMs = 0, recordsCalls = false, onFailing }: RealShrinkRequest,
  runsDir: string,
  context: Context,
): Promise<RealShrinking> {
  const { scenario, dir } = stored;
  const failure = failureOf(stored, anomaly);
  const { faults, results } = stored.result!;
  const { nemeses, whole, parts, rerunMs } = await realSchedules(stored, failure, context.catalog);
  const { original } = whole;
  const ineffectiveCount = scenario.schedule ? 0 : faults.filter((fault) => !hadEffect(fault)).length;
  const found = anomaliesLike(failure, results)[0]!;
  if (rerunMs > budgetMs - spentMs) {
    const message = `one rerun of ${displayPath(dir)} takes about ${duration(rerunMs)}; give it more with --budget`;
    throw new BadInputError('no-time', message);
  }
  const isLed = scenario.nodes > 1 && (await hasLeader(scenario, context.catalog));
  const measure = new TimeBudget(budgetMs - spentMs, context);
  const budgets = { search: measure.part(SEARCH_SHARE), measure };
  const scheduleFile = displayPath(path.join(dir, FILES.schedule));
  const reruns = new Rerunner(
    { stored, failure, runsDir, scheduleFile, budgets, recordsCalls, onFailing },
    context,
  );
  const tracker = context.observer.trackShrinking(budgetMs, () => reruns.runs);
  const startMs = performance.now();
  const onSmaller = (schedule: Schedule) => tracker.smaller(scheduleSizeText(schedule));
  try {
    onSmaller(original);
    const shrunk = await shrinkSchedule({
      ...whole,
      parts,
      isLiveness: isLiveness(found),
      nodes: nodesOfScenario(scenario),
      reruns,
      canAimAtLeader: (fault) => isLed && 'leader' in nemesisFor(fault, nemeses).targets,
      onSmaller,
    });
    const { schedule } = shrunk;
    const reproduce = reproduceCommand(await reruns.scenarioOf(schedule));
    const file =
      schedule.faults.length === 0 ? null : writeContained(dir, FILES.schedule, scheduleYaml(schedule));
    const effort = { runs: reruns.runs, wallMs: performance.now() - startMs };
    const cutoff = shrunk.isComplete && !context.signal.aborted ? null : cutoffOf(context);
    return {
      ...shrunk,
      cutoff,
      original,
      ineffectiveCount,
      failure,
      file,
      reproduce,
      ...effort,
      ...reruns.finish(schedule),
    };
  } catch (thrown) {
    reruns.finish(null);
    throw thrown;
  } finally {
    tracker.end();
  }
}
