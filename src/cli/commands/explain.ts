/** `faultline explain`: prints the conclusion about a failing run as soon as it has one, and refines it. */
import { realpathSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { rivalryText, unsettledText } from '../../core/failover/rivalry.ts';
import { type Failure, isSameType } from '../../core/reproduction.ts';
import { originalRunText } from '../../core/scenario.ts';
import { EXIT } from '../../core/verdict/verdict.ts';
import { warningsIn } from '../../core/warnings/warning.ts';
import { withdrawalOf } from '../../engine/explain/original-cause.ts';
import { causeOfStored, precedesFaults } from '../../engine/explain/original-run.ts';
import { canRecordCalls, explainRealRun, rerunObstacle } from '../../engine/explain/real-run.ts';
import { searchSimulator, simulatorSupport } from '../../engine/explain/simulator-search.ts';
import { storeCause } from '../../engine/explain/stored-cause.ts';
import { type ExplainRequest, explain as explainRun } from '../../engine/explain.ts';
import {
  failureOf,
  isDeterministic,
  nullIfOutOfTime,
  reproductionOf,
  type ShrinkRequest,
} from '../../engine/shrink.ts';
import { cutoffOf, reportReserveMs, TimeBudget } from '../../engine/time-budget.ts';
import { suggestedDeployment } from '../../engine/transfer/needs.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { readExplainedRun } from '../../store/explained-run.ts';
import { removeSearchProgress } from '../../store/search-progress.ts';
import { readRun, type StoredRun } from '../../store/stored-run.ts';
import {
  causeLines,
  commandLine,
  conclusionLines,
  cutoffLines,
  paragraph,
  readyLines,
  reportLine,
  timelineLines,
} from '../../text/explain/console.ts';
import { mainFindingsOf } from '../../text/explain/explanation.ts';
import { relatedFinding, searchJson, searchLines } from '../../text/explain/simulator-search.ts';
import { suspectLines } from '../../text/explain/suspects.ts';
import { duration, labelled } from '../../text/format.ts';
import type { ExplainJson, RealExplainJson } from '../../text/json/failures.ts';
import { pipeLines } from '../../text/run.ts';
import { sizeJson, sizeOf, sizeText, strictDiskLines, summaryLine } from '../../text/shrink.ts';
import { rateLines, scheduleJson, shrunkScheduleLines } from '../../text/shrink-schedule.ts';
import type { Explained } from '../../views/explained.ts';
import { openRivalryOf, rivalryOf } from '../../views/run-warnings.ts';
import type { Cutoff } from '../../views/shrinking.ts';
import { closestRun, type SimulatorSearch } from '../../views/simulator-search.ts';
import { symptomFirst } from '../../views/symptom-first.ts';
import type { Command, CommandOutcome, Session } from '../command.ts';
import { contextOf } from '../context.ts';
import { runsDirOf, shrinkRequestOf } from '../options/inputs.ts';
import { resumeLine, SHRINK_NOTICE, withStartupSpent } from './shrink.ts';

/**
 * The budget that a search in the simulator asks for next: this multiple of the last one, and the time of
 * this many seeds, since a failing seed must also be stored, recorded and shrunk.
 */
const NEXT_SEARCH_BUDGET = { factor: 2, seeds: 5 };
const RECORDING_NOTICE =
  'The run has no recorded calls, such as SQL statements. Reruns now record them to find the cause.';
const EARLIER_NOTICE = 'There was no time for a new conclusion. An earlier `explain` stored this one:';
const FAULTLESS_NOTICE =
  'This simulated failure needs a fault, but the real one came before any fault, so its trigger was another.';
const SHRUNK_NOTICE =
  'The text below describes the simulated run after shrinking. ' +
  "Its values and times differ from those in that run's history and logs.";
const NO_SEARCH: SimulatorSearch = {
  failures: [],
  seeds: 0,
  earlierSeeds: 0,
  simulatedMs: 0,
  seedMs: 0,
  canResume: false,
};

export const explain: Command = async (options, session) => {
  session.interrupt.notice = SHRINK_NOTICE;
  const request = withStartupSpent(shrinkRequestOf(options, 'explain', session.terminal), session);
  // The conclusion trusts the target's `leader`, so a doubt about that must come first.
  for (const { code, message } of warningsIn(request.stored.result ?? {}))
    if (code === 'refuted-leader') session.terminal.print(paragraph([`Warning: ${message}`]));
  const rivalry = openRivalryOf(request.stored.result ?? {});
  if (rivalry !== undefined) session.terminal.print(paragraph([`Warning: ${unsettledText(rivalry)}`]));
  if (!(await isDeterministic(request.stored, contextOf(session))))
    return explainReal(request, runsDirOf(options), session);
  const explained = await explainSimulated(request, session);
  const failing = explained.shrinking?.smallest ?? reproductionOf(request.stored, request.anomaly);
  const on = await suggestedDeployment(failing, contextOf(session).catalog);
  const forReal = on ? [commandLine('replay', request.stored.dir, ['--on', on], 'for real')] : [];
  session.terminal.print(closingLines(explained, request, forReal));
  return { exitCode: EXIT.invalid, json: jsonOf(explained, request) };
};

/** Prints the result of each step when it ends. `beforeShrunk` introduces the text about the shrunk run. */
async function explainSimulated(
  request: ShrinkRequest,
  session: Session,
  beforeShrunk: readonly string[] = [],
): Promise<Explained> {
  const { terminal } = session;
  let printed: readonly string[] = [];
  let original: Explained['cause'] | undefined;
  const listeners: Omit<ExplainRequest, keyof ShrinkRequest> = {
    onOriginalConclusion(cause, subject, report) {
      original = cause;
      const status = `That describes ${subject}. Shrinking starts now; Ctrl-C stops it.`;
      terminal.print([...causeLines(cause), ...paragraph([status, ...(report ? [reportLine(report)] : [])])]);
    },
    onOriginalRemains(reached) {
      const result =
        typeof reached === 'string' ? `The command stopped while it was ${reached}.` : summaryLine(reached);
      terminal.print(
        paragraph([result, 'No smaller run has been explained, so the conclusion above stands.']),
      );
    },
    onEarlyConclusion({ cause, report, shrinking: { smallest, pairs } }) {
      const size = sizeText(sizeOf(smallest, pairs));
      const status = `That describes the smallest run so far (${size}). Shrinking continues; Ctrl-C stops it.`;
      terminal.print([...causeLines(cause), ...paragraph([status, reportLine(report)])]);
    },
    onConclusion(soFar, hasTimeLeft) {
      const { cause, report, isEarlier } = soFar;
      printed = cause.conclusion;
      terminal.print(paragraph(isEarlier ? [EARLIER_NOTICE] : withdrawalOf(original, cause)));
      terminal.print([
        ...paragraph(describesShrunkRun(soFar) ? beforeShrunk : []),
        ...conclusionLines(cause),
        ...((original ?? cause).extent === undefined ? originalExtentLines(request) : []),
        ...((original?.copies ?? cause.copies) ? [] : rivalryLines(request)),
        ...(hasTimeLeft ? readyLines(report) : []),
      ]);
    },
    onCounterfactuals({ cause: { conclusion }, shrinking, explanation }) {
      const isRefined = conclusion.some((sentence) => !printed.includes(sentence));
      terminal.print([
        ...paragraph(
          isRefined ? ['The experiments refine the conclusion:', ...symptomFirst(conclusion)] : [],
        ),
        ...paragraph([...mainFindingsOf(explanation), ...strictDiskLines(shrinking)]),
      ]);
    },
  };
  const explained = await explainRun({ ...request, ...listeners }, contextOf(session));
  terminal.print(paragraph(suspectLines(explained.cause)));
  return explained;
}

function describesShrunkRun({ shrinking, cause }: Explained): boolean {
  return Boolean(shrinking) && !cause.isUnshrunk;
}

/** Shrinking leaves a single anomaly, so only the stored run shows how much was lost. */
function originalExtentLines({ stored, anomaly }: ShrinkRequest): string[] {
  const [{ message, extent } = {}] = anomaliesLike(failureOf(stored, anomaly), stored.result!.results);
  return paragraph(
    extent === undefined ? [] : [`In ${originalRunText(stored.scenario)}: ${message}.`, extent],
  );
}

/** Until the copies of the write are known, two leaders are the best clue to its fate. */
function rivalryLines({ stored }: ShrinkRequest): string[] {
  const rivalry = rivalryOf(stored.result!);
  if (rivalry === undefined) return [];
  return paragraph([`In ${originalRunText(stored.scenario)}, ${rivalryText(rivalry)}.`]);
}

function closingLines(
  { shrinking, report, cutoff }: Explained,
  request: ShrinkRequest,
  others: readonly string[] = [],
): string[] {
  const next = shrinking?.isMinimal
    ? commandLine('keep', shrinking.file)
    : resumeLine('explain', request, cutoff);
  return [...cutoffLines(cutoff), ...others, next, ...pipeLines(request.stored.scenario), reportLine(report)];
}

function jsonOf(
  { cause: { laterSummary: _, ...cause }, report, shrinking, cutoff }: Explained,
  { stored, anomaly }: ShrinkRequest,
): ExplainJson {
  const size = shrinking ? sizeJson(shrinking) : { failure: failureOf(stored, anomaly), isMinimal: false };
  return { ...cause, report: path.resolve(report), ...size, cutoff };
}

/**
 * The run's own conclusion comes first. A failure that the simulator also shows is then examined there, where
 * experiments are exact and cheap. Any other is examined by reruns.
 */
async function explainReal(
  request: ShrinkRequest,
  runsDir: string,
  session: Session,
): Promise<CommandOutcome> {
  const { terminal } = session;
  const context = contextOf(session);
  const { budgetMs } = request;
  const startMs = context.clock.nowMs();
  const whole = new TimeBudget(budgetMs - startMs, context);
  const { stored, jobs } = request;
  const { scenario, dir } = stored;
  const failure = failureOf(stored, request.anomaly);
  const own = causeOfStored(stored, failure);
  // The calls of an earlier rerun stay, because the deployment may no longer be there to record them again.
  const earlier =
    request.anomaly === undefined && own.steps === undefined && stored.cause?.steps
      ? stored.cause
      : undefined;
  const cause = earlier ? { conclusion: [], ...earlier } : own;
  const described = (earlier && readExplainedRun(dir)) ?? undefined;
  const report = await storeCause(stored, cause, context, described);
  terminal.print([...conclusionLines(cause), ...rivalryLines(request), ...readyLines(report)]);
  const budget = whole.less(reportReserveMs(budgetMs, context.clock.nowMs() - startMs));

  let search = NO_SEARCH;
  const support = await simulatorSupport(scenario, context);
  if (!support.isSupported) terminal.note(`the test does not run in the simulator: ${support.reason}`);
  // Simulated native programs are slow, and are worth their time only while the cause is not known.
  else if (!budget.isOver && (!support.isOptIn || own.diagnosis === undefined)) {
    terminal.note(
      "looking for the same failure in the simulator: first with the run's faults, then with others",
    );
    const { nemeses } = support;
    const lacking = scenario.nemeses.filter((name) => !nemeses.includes(name));
    if (lacking.length > 0)
      terminal.note(`the search omits the faults that the simulator lacks: ${lacking.join(', ')}`);
    search = await searchSimulator({ stored, failure, nemeses, jobs, runsDir, budget }, context);
    terminal.print(searchLines(search, scenario.on));
  }
  const real = {
    realRun: path.resolve(dir),
    realConclusion: own.conclusion,
    failure,
    search: searchJson(search),
  };
  const outcomeOf = (json: ExplainJson, around = cause.story.rows): CommandOutcome => ({
    exitCode: EXIT.invalid,
    json: { similar: [], ...json, ...real, around } satisfies RealExplainJson,
  });
  const closest = closestRun(search);
  if (closest !== undefined) {
    const simulated = simulatedRequest(request, readRun(closest.run), closest.failure);
    const rest = { ...simulated, budgetMs: budget.leftMs, spentMs: 0 };
    terminal.note(`explaining the simulated run with the rest of the budget, ${duration(rest.budgetMs)}`);
    const explained = await explainSimulated(rest, session, [SHRUNK_NOTICE]).catch((thrown: unknown) => {
      // The code has changed since the search, so its results no longer hold.
      if (thrown instanceof BadInputError && thrown.code === 'does-not-fail') removeSearchProgress(dir);
      throw thrown;
    });
    const { conclusion, copies: simulatedCopies } = explained.cause;
    const { shrinking } = explained;
    const needsFault = shrinking?.isMinimal && sizeOf(shrinking.smallest, shrinking.pairs).faults > 0;
    const difference = needsFault && precedesFaults(stored, failure) ? [FAULTLESS_NOTICE] : [];
    const simulatedConclusion = [...conclusion, ...difference];
    terminal.print(paragraph(difference));
    const simulatedRun = path.relative(realpathSync(dir), realpathSync(closest.run));
    const added =
      closest.match === 'same'
        ? {
            simulatedRun,
            simulatedConclusion,
            ...(simulatedCopies && { simulatedCopies }),
            ...(describesShrunkRun(explained) && { isSimulatedShrunk: true as const }),
          }
        : { findings: [...new Set([...cause.findings, relatedFinding(closest, simulatedConclusion)])] };
    await storeCause(stored, { ...cause, ...added }, context, described);
    terminal.print(closingLines({ ...explained, report }, simulated));
    return outcomeOf(jsonOf(explained, simulated));
  }
  if (search.canResume && search.rerunObstacle !== undefined) {
    const cutoff = cutoffOf(context);
    terminal.print([
      ...paragraph([`The run was not repeated on ${scenario.on}: ${search.rerunObstacle}`]),
      ...cutoffLines(cutoff),
      resumeSearchLine(request, search, cutoff),
      ...pipeLines(scenario),
      reportLine(report),
    ]);
    return outcomeOf(jsonOf({ cause, report, cutoff }, request));
  }
  const obstacle = cause.steps === undefined ? undefined : await rerunObstacle(scenario, context);
  if (obstacle !== undefined) {
    terminal.print([...paragraph([`The run cannot be repeated here: ${obstacle}`]), reportLine(report)]);
    return outcomeOf(jsonOf({ cause, report, cutoff: null }, request));
  }
  if (cause.steps === undefined && !budget.isOver && (await canRecordCalls(scenario, context)))
    terminal.print(paragraph([RECORDING_NOTICE]));
  const onFirstCause = ({ conclusion }: Explained['cause']): void =>
    terminal.print([
      ...paragraph(['The recorded calls of a failing rerun show the cause:', ...symptomFirst(conclusion)]),
      ...readyLines(report),
    ]);
  const rest = { ...request, budgetMs: budget.leftMs, spentMs: 0, onFirstCause };
  const rerun = await explainRealRun(rest, runsDir, context).catch(nullIfOutOfTime);
  if (rerun === null) {
    const explained = { cause, report, cutoff: cutoffOf(context) };
    terminal.print(closingLines(explained, request));
    return outcomeOf(jsonOf(explained, request));
  }
  const { shrinking, cutoff } = rerun;
  terminal.print(paragraph(shrunkScheduleLines(shrinking)));
  if (rerun.source !== 'original') {
    const which = rerun.source === 'rerun' ? 'a failing rerun of that schedule' : 'an earlier failing rerun';
    const heading = `In ${which}, which the report now describes:`;
    terminal.print([
      ...paragraph([heading, ...symptomFirst(rerun.cause.conclusion)]),
      ...timelineLines(rerun.cause),
      '',
    ]);
  }
  const next = [labelled('next', shrinking.reproduce), ...pipeLines(scenario)];
  terminal.print([...cutoffLines(cutoff), ...next, reportLine(report)]);
  const rates = { ...scheduleJson(shrinking), similar: rateLines(shrinking) };
  return outcomeOf(
    { ...rerun.cause, ...rates, report: path.resolve(report), cutoff },
    rerun.cause.story.rows,
  );
}

/** The request names the anomaly only if the simulated run has a more severe one. */
function simulatedRequest(request: ShrinkRequest, stored: StoredRun, failure: Failure): ShrinkRequest {
  return { ...request, stored, anomaly: isSameType(failureOf(stored), failure) ? undefined : failure.type };
}

/** The search resumes, so its next budget depends on the cost of a seed, and not of a real rerun. */
function resumeSearchLine(
  { stored, anomaly, budgetMs }: ShrinkRequest,
  { seedMs }: SimulatorSearch,
  cutoff: Cutoff,
): string {
  const nextMs = Math.max(NEXT_SEARCH_BUDGET.factor * budgetMs, NEXT_SEARCH_BUDGET.seeds * seedMs);
  return commandLine('explain', stored.dir, [
    ...(anomaly === undefined ? [] : ['--anomaly', anomaly]),
    ...(cutoff === 'budget' ? ['--budget', `${Math.ceil(nextMs / 1000)}s`] : []),
  ]);
}
