/** `faultline explain`: shrinks a failing run and looks for its cause. */
import path from 'node:path';
import { quoted } from '../core/escaping/shell-word.ts';
import { EXIT } from '../core/verdict/verdict.ts';
import { explainRealRun, timelineOfRun } from '../engine/explain/real-run.ts';
import { canSimulate, type Search, searchSimulator } from '../engine/explain/simulator-search.ts';
import { explain as explainRun } from '../engine/explain.ts';
import { failureOf, isDeterministic, type ShrinkRequest } from '../engine/shrink.ts';
import { TimeBudget } from '../engine/time-budget.ts';
import { readRun } from '../store/stored-run.ts';
import { curveLines, diagramLines, rowLines } from '../text/explain/explanation.ts';
import { violationLines } from '../text/explain/first-violation.ts';
import { suspectLines } from '../text/explain/suspects.ts';
import { displayPath, duration, labelled, plural } from '../text/format.ts';
import { effortText, sizeJson } from '../text/shrink.ts';
import { rateLines, scheduleJson, scheduleLines } from '../text/shrink-schedule.ts';
import type { Command, CommandOutcome, Session } from './command.ts';
import { contextOf } from './context.ts';
import { runsDirOf, shrinkRequestOf } from './inputs.ts';
import { realFooter, SHRINK_NOTICE } from './shrink.ts';

/** Of the budget of a real run, for finding its failure in the simulator. */
const SEARCH_SHARE = 0.2;

export const explain: Command = async (options, session) => {
  session.interrupt.notice = SHRINK_NOTICE;
  const request = shrinkRequestOf(options, 'explain', session.terminal);
  if (await isDeterministic(request.stored, contextOf(session))) return explainSimulated(request, session);
  return explainReal(request, runsDirOf(options), session);
};

async function explainSimulated(request: ShrinkRequest, session: Session): Promise<CommandOutcome> {
  const { shrinking, explanation, cause, report } = await explainRun(request, contextOf(session));
  const sections = [
    violationLines(cause.firstViolation),
    cause.anomaly === undefined || cause.firstViolation?.message === cause.anomaly
      ? []
      : [`Anomaly: ${cause.anomaly}`],
    [cause.summary, ...diagramLines(cause)],
    cause.findings,
    curveLines(explanation),
    suspectLines(cause.suspects, cause.basis),
  ];
  session.terminal.print([
    ...paragraphs(sections),
    labelled('shrunk with', effortText(shrinking)),
    labelled('report', quoted(displayPath(report))),
    labelled('keep', `npx --no-install faultline keep ${quoted(displayPath(shrinking.file))}`),
    labelled('reproduce', cause.reproduce),
  ]);
  return { exitCode: EXIT.invalid, json: { ...cause, report: path.resolve(report), ...sizeJson(shrinking) } };
}

/**
 * A failure that the simulator also shows is explained there, where experiments are exact and cheap. Any
 * other is explained by reruns.
 */
async function explainReal(
  request: ShrinkRequest,
  runsDir: string,
  session: Session,
): Promise<CommandOutcome> {
  const { terminal } = session;
  const context = contextOf(session);
  const { stored, jobs } = request;
  const { scenario, dir } = stored;
  const failure = failureOf(stored, request.anomaly);
  const budget = new TimeBudget(request.budgetMs, context);
  const json = { realRun: path.resolve(dir), failure, similar: [] };
  let search: Search = { found: null, seeds: 0, simulatedMs: 0, otherFailures: [] };
  if (await canSimulate(scenario, context)) {
    terminal.note('looking for the same failure in the simulator: same target, workload and kinds of faults');
    const budgetMs = budget.part(SEARCH_SHARE).leftMs;
    search = await searchSimulator({ scenario, failure, jobs, runsDir, budgetMs }, context);
    const others = [...new Set(search.otherFailures)].map((reason) => `  another failure there: ${reason}`);
    if (search.seeds > 0) terminal.print([searchLine(search), ...others, '']);
  }
  const rest = { ...request, budgetMs: budget.leftMs };
  if (search.found !== null) {
    const { message, rows } = timelineOfRun(stored, failure);
    terminal.print([`On ${scenario.on}: ${message}`, ...rowLines(rows), '', 'In the simulator:']);
    const outcome = await explainSimulated({ ...rest, stored: readRun(search.found) }, session);
    return { ...outcome, json: { ...outcome.json, ...json, around: rows, search } };
  }
  const { shrinking, message, cause, report } = await explainRealRun(rest, runsDir, context);
  terminal.print([
    ...paragraphs([
      violationLines(cause.firstViolation),
      [cause.summary, ...scheduleLines(shrinking.schedule).map((line) => `  ${line}`), ...cause.findings],
      [message, ...rowLines(cause.story.rows)],
    ]),
    ...realFooter(shrinking, report),
  ]);
  const evidence = { around: cause.story.rows, similar: rateLines(shrinking), search };
  return {
    exitCode: EXIT.invalid,
    json: { ...cause, ...json, ...evidence, ...scheduleJson(shrinking), report: path.resolve(report) },
  };
}

function paragraphs(sections: readonly (readonly string[])[]): string[] {
  return sections.flatMap((lines) => (lines.length === 0 ? [] : [...lines, '']));
}

function searchLine({ found, seeds, simulatedMs }: Search): string {
  const tried = `${plural(seeds, 'simulated run')}, ${duration(simulatedMs)} of simulated time`;
  if (found === null) return `None of ${tried} fails in this way.`;
  return `After ${tried}, one fails in the same way. It is another run, ${displayPath(found)}, and may have a different cause.`;
}
