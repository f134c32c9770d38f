/** `faultline shrink`: finds the smallest run that fails like a stored one. */
import path from 'node:path';
import type { Failure } from '../../core/reproduction.ts';
import { isSimulated } from '../../core/scenario.ts';
import { EXIT, exitCodeOf } from '../../core/verdict/verdict.ts';
import { completeRun } from '../../engine/complete-run.ts';
import { lostCause, recordedCause, recordedRunText } from '../../engine/explain/original-cause.ts';
import { causeOfStored, explainUnshrunk } from '../../engine/explain/original-run.ts';
import type { Recording } from '../../engine/recorded-run.ts';
import { writeReport } from '../../engine/report.ts';
import { shrinkRealRun } from '../../engine/shrink/real-run.ts';
import type { RecordedOriginal } from '../../engine/shrink/recorded-original.ts';
import { storeBaseline, withStrictDisk } from '../../engine/shrink/session.ts';
import {
  failureOf,
  isDeterministic,
  nullIfOutOfTime,
  replayOf,
  type ShrinkRequest,
  withShrunk,
} from '../../engine/shrink.ts';
import { cutoffOf } from '../../engine/time-budget.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { readRun, type StoredRun } from '../../store/stored-run.ts';
import {
  commandLine,
  cutoffLines,
  locationLine,
  otherCauseLines,
  paragraph,
} from '../../text/explain/console.ts';
import { labelled } from '../../text/format.ts';
import { shrunkRunLines } from '../../text/history-lines.ts';
import type { ShrinkJson } from '../../text/json/failures.ts';
import { findingLines, headline, pipeLines } from '../../text/run.ts';
import { runJson } from '../../text/run-json.ts';
import { sizeJson, strictDiskLines, summaryLine } from '../../text/shrink.ts';
import { scheduleJson, shrunkScheduleLines } from '../../text/shrink-schedule.ts';
import type { Explained } from '../../views/explained.ts';
import type { Cutoff, Shrinking } from '../../views/shrinking.ts';
import { symptomFirst } from '../../views/symptom-first.ts';
import type { Command, CommandOutcome, Session } from '../command.ts';
import { contextOf } from '../context.ts';
import { recordingOf, shrinkRequestOf } from '../options/inputs.ts';

export const SHRINK_NOTICE = 'stopping: storing what is known so far';

/** The rest of the budget is for recording the result. */
const SEARCH_SHARE = 0.85;
/**
 * A budget that was too small is multiplied by `factor`, and should last for this many original `runs`. A
 * simulated search resumes where it ended, and its replays are far shorter than the original run.
 */
const NEXT_BUDGET = { simulated: { factor: 2, runs: 5 }, real: { factor: 4, runs: 20 } };

interface RecordedCause {
  readonly cause: Explained['cause'];
  /** Names the run that shows the cause. */
  readonly subject: string;
}

/** The command adds `shrunkFrom` last. */
type ShrinkFields = Omit<ShrinkJson, 'shrunkFrom'>;

export const shrink: Command = async (options, session) => {
  session.interrupt.notice = SHRINK_NOTICE;
  const request = withStartupSpent(shrinkRequestOf(options, 'shrink', session.terminal), session);
  const recording = recordingOf(options);
  const shrinkRun = (await isDeterministic(request.stored, contextOf(session)))
    ? shrinkSimulated
    : shrinkReal;
  const outcome =
    (await shrinkRun(request, recording, session).catch(nullIfOutOfTime)) ??
    (await describeOriginal(request, recording, session));
  return { ...outcome, json: { ...outcome.json, shrunkFrom: path.resolve(request.stored.dir) } };
};

/** Loading faultline and a large run takes seconds, which count towards the budget. */
export function withStartupSpent(request: ShrinkRequest, session: Session): ShrinkRequest {
  return { ...request, spentMs: contextOf(session).clock.nowMs() };
}

async function shrinkSimulated(
  request: ShrinkRequest,
  recording: Recording,
  session: Session,
): Promise<CommandOutcome> {
  const { terminal } = session;
  const context = contextOf(session);
  let recorded: RecordedCause | undefined;
  const onOriginal = async (original: RecordedOriginal): Promise<void> => {
    const cause = await recordedCause(request.stored, original, context.catalog);
    recorded = cause && { cause, subject: recordedRunText(original) };
  };
  const search = { ...request, share: SEARCH_SHARE, onOriginal };
  const outcome = await withShrunk(search, context, async (shrunk, steps) => {
    const { budget, tracker } = steps;
    tracker.phase('recording the shrunk run');
    const run = await completeRun({ ...replayOf(shrunk), ...recording }, budget.signalWithGrace(), context);
    if (run === null) return describeOriginal(request, recording, session, recorded, shrunk);
    const stored = { ...readRun(run.dir), result: run.result };
    const conclusion = printConclusion(stored, shrunk.smallest.failure, session);
    const history = shrunkRunLines(stored.history, run.result).map((line) => `  ${line}`);
    terminal.print(paragraph([summaryLine(shrunk), ...history]));
    const originalConclusion = await lostCause(shrunk.smallest, steps, context.catalog);
    terminal.print(
      originalConclusion === null
        ? paragraph([
            'There was no time to check that the shrunk run has the same cause as the original run.',
          ])
        : otherCauseLines(originalConclusion),
    );

    const shrinking = await withStrictDisk(shrunk, steps);
    await storeBaseline(shrunk, steps);
    const cutoff = shrunk.isMinimal && !context.signal.aborted ? null : cutoffOf(context);
    terminal.print([
      ...paragraph(strictDiskLines(shrinking)),
      ...cutoffLines(cutoff),
      shrunk.isMinimal ? commandLine('keep', shrunk.file) : resumeLine('shrink', request, cutoff),
      locationLine(run),
    ]);
    const json = {
      ...runJson(run),
      conclusion,
      ...(originalConclusion && { originalConclusion }),
      ...sizeJson(shrinking),
      cutoff,
    } satisfies ShrinkFields;
    return { exitCode: exitCodeOf(run.result.valid), json };
  }).catch(nullIfOutOfTime);
  return outcome ?? describeOriginal(request, recording, session, recorded);
}

/** The exit code is that of the reruns: unknown if none of them failed. */
async function shrinkReal(
  request: ShrinkRequest,
  recording: Recording,
  session: Session,
): Promise<CommandOutcome> {
  const context = contextOf(session);
  const shrinking = await shrinkRealRun(request, recording.runsDir, context);
  const { run, failure, cutoff } = shrinking;
  if (run === null && (cutoff === 'interrupted' || shrinking.runs === 0)) {
    const outcome = await describeOriginal(request, recording, session);
    return { ...outcome, json: { ...outcome.json, ...scheduleJson(shrinking) } };
  }
  const stored = run && { ...readRun(run.dir), result: run.result };
  const report = stored !== null && recording.report ? await writeReport(stored, context.catalog) : null;
  const conclusion = printConclusion(stored ?? request.stored, failure, session);
  session.terminal.print([
    ...paragraph(run === null ? ['No rerun failed, so the text above describes the original run.'] : []),
    ...paragraph(shrunkScheduleLines(shrinking)),
    ...cutoffLines(cutoff),
    labelled('next', shrinking.reproduce),
    ...pipeLines(request.stored.scenario),
    locationLine({ dir: (run ?? request.stored).dir, report }),
  ]);
  const rerun = run === null ? { valid: 'unknown' } : runJson({ ...run, report });
  return {
    exitCode: run === null ? EXIT.unknown : EXIT.invalid,
    json: { ...rerun, conclusion, ...scheduleJson(shrinking), cutoff } satisfies ShrinkFields,
  };
}

/** The outcome when there was no time to record a smaller run. `shrunk` is the smallest that was found. */
async function describeOriginal(
  request: ShrinkRequest,
  recording: Recording,
  session: Session,
  { cause: recorded, subject = 'the original run' }: Partial<RecordedCause> = {},
  shrunk?: Shrinking,
): Promise<CommandOutcome> {
  const context = contextOf(session);
  const { stored, anomaly } = request;
  const failure = failureOf(stored, anomaly);
  const cutoff = cutoffOf(context);
  const report = recording.report ? (await explainUnshrunk(request, context, recorded)).report : null;
  const conclusion = printConclusion(stored, failure, session, recorded);
  session.terminal.print([
    ...paragraph([`The text above describes ${subject}.`, ...(shrunk ? [summaryLine(shrunk)] : [])]),
    ...cutoffLines(cutoff),
    resumeLine('shrink', request, cutoff),
    ...pipeLines(stored.scenario),
    locationLine({ dir: stored.dir, report }),
  ]);
  const run = runJson({ dir: stored.dir, result: stored.result!, report, replayed: null });
  const size = shrunk ? sizeJson(shrunk) : { failure, isMinimal: false };
  return { exitCode: EXIT.invalid, json: { ...run, conclusion, ...size, cutoff } satisfies ShrinkFields };
}

/** Prints the run's verdict, conclusion and anomaly, and returns the conclusion. */
function printConclusion(
  run: StoredRun,
  failure: Failure,
  { terminal }: Session,
  recorded?: Explained['cause'],
): readonly string[] {
  const result = run.result!;
  // A program that is not deterministic may pass when its shrunk run is recorded.
  if (anomaliesLike(failure, result.results).length === 0) {
    terminal.print([...findingLines(result, terminal.paint), '']);
    return [];
  }
  const { conclusion, anomaly, advice = [] } = recorded ?? causeOfStored(run, failure);
  terminal.print([
    headline(result, terminal.paint),
    ...paragraph(symptomFirst(conclusion)),
    ...paragraph([`Anomaly, ${failure.type}: ${anomaly}`, ...advice]),
  ]);
  return conclusion;
}

/** The command that continues after a cutoff, with a larger budget if that was too small. */
export function resumeLine(
  command: string,
  { stored, anomaly, budgetMs, spentMs = 0 }: ShrinkRequest,
  cutoff: Cutoff | null,
): string {
  const { factor, runs } = NEXT_BUDGET[isSimulated(stored.scenario) ? 'simulated' : 'real'];
  const nextMs = Math.max(factor * budgetMs, spentMs + runs * stored.result!.wallMs);
  return commandLine(command, stored.dir, [
    ...(anomaly === undefined ? [] : ['--anomaly', anomaly]),
    ...(cutoff === 'budget' ? ['--budget', `${Math.ceil(nextMs / 1000)}s`] : []),
  ]);
}
