/** `faultline shrink`: finds the smallest run that fails like a stored one. */
import path from 'node:path';
import { quoted } from '../core/escaping/shell-word.ts';
import { EXIT, exitCodeOf } from '../core/verdict/verdict.ts';
import type { Recording } from '../engine/recorded-run.ts';
import { writeReport } from '../engine/report.ts';
import { type RealShrinking, shrinkRealRun } from '../engine/shrink/real-run.ts';
import { isDeterministic, type ShrinkRequest, shrinkAndRecord } from '../engine/shrink.ts';
import { readRun } from '../store/stored-run.ts';
import { displayPath, duration, labelled, plural } from '../text/format.ts';
import { shrunkRunLines } from '../text/history-lines.ts';
import { runLines } from '../text/run.ts';
import { runJson } from '../text/run-json.ts';
import { effortText, sizeJson, summaryLine } from '../text/shrink.ts';
import { rateLines, scheduleJson, scheduleLines, scheduleSummary } from '../text/shrink-schedule.ts';
import type { Command, CommandOutcome, Session } from './command.ts';
import { contextOf } from './context.ts';
import { recordingOf, shrinkRequestOf } from './inputs.ts';

export const SHRINK_NOTICE = 'stopping: the smallest run so far is saved';

export const shrink: Command = async (options, session) => {
  const { terminal, interrupt } = session;
  interrupt.notice = SHRINK_NOTICE;
  const request = shrinkRequestOf(options, 'shrink', session.terminal);
  if (!(await isDeterministic(request.stored, contextOf(session))))
    return shrinkReal(request, recordingOf(options), session);
  const { shrinking, run } = await shrinkAndRecord(
    { ...request, withBaseline: true },
    recordingOf(options),
    contextOf(session),
  );
  const { file } = shrinking;
  terminal.print([
    ...runLines(run, terminal.paint),
    '',
    summaryLine(shrinking),
    ...shrunkRunLines(readRun(run.dir).history, run.result.results).map((line) => `  ${line}`),
    labelled('shrunk with', effortText(shrinking)),
    labelled('shrunk run', displayPath(file)),
    labelled('keep', `npx --no-install faultline keep ${quoted(displayPath(file))}`),
  ]);
  return {
    exitCode: exitCodeOf(run.result.valid),
    json: { ...runJson(run), shrunkFrom: path.resolve(path.dirname(file)), ...sizeJson(shrinking) },
  };
};

/** The exit code is that of the reruns: unknown if none of them failed. */
async function shrinkReal(
  request: ShrinkRequest,
  recording: Recording,
  session: Session,
): Promise<CommandOutcome> {
  const context = contextOf(session);
  const shrinking = await shrinkRealRun(request, recording.runsDir, context);
  const { run } = shrinking;
  const report =
    run !== null && recording.report
      ? await writeReport({ ...readRun(run.dir), result: run.result }, context.catalog)
      : null;
  session.terminal.print([
    scheduleSummary(shrinking),
    ...scheduleLines(shrinking.schedule).map((line) => `  ${line}`),
    ...rateLines(shrinking),
    '',
    ...realFooter(shrinking, report),
  ]);
  const rerun = run === null ? { valid: 'unknown' } : runJson({ ...run, report });
  return {
    exitCode: run === null ? EXIT.unknown : EXIT.invalid,
    json: { ...rerun, shrunkFrom: path.resolve(request.stored.dir), ...scheduleJson(shrinking) },
  };
}

export function realFooter(
  { runs, wallMs, file, run, reproduce }: RealShrinking,
  report: string | null,
): string[] {
  return [
    labelled('shrunk with', `${plural(runs, 'rerun')} in ${duration(wallMs)}`),
    ...(file === null ? [] : [labelled('schedule', displayPath(file))]),
    ...(run === null ? [] : [labelled('failing rerun', displayPath(run.dir))]),
    ...(report === null ? [] : [labelled('report', displayPath(report))]),
    labelled('reproduce', reproduce),
  ];
}
