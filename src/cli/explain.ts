/** `faultline explain`: shrinks a failing run and looks for its cause. */
import path from 'node:path';
import { quoted } from '../core/shell-word.ts';
import { EXIT } from '../core/verdict.ts';
import { evidenceOfRealRun } from '../engine/explain/real-run.ts';
import { type Search, searchSimulator } from '../engine/explain/simulator-search.ts';
import { explain as explainRun } from '../engine/explain.ts';
import type { ShrinkRequest } from '../engine/shrink.ts';
import { readRun } from '../store/stored-run.ts';
import { curveLines, diagramLines, rowLines } from '../text/explain/explanation.ts';
import { suspectLines } from '../text/explain/suspects.ts';
import { duration, labelled, plural, shown } from '../text/format.ts';
import { effortText, sizeJson } from '../text/shrink.ts';
import type { Command, CommandOutcome, Session } from './command.ts';
import { contextOf } from './context.ts';
import { runsDirOf, shrinkRequestOf } from './inputs.ts';
import { SHRINK_NOTICE } from './shrink.ts';

export const explain: Command = async (options, session) => {
  session.interrupt.notice = SHRINK_NOTICE;
  const request = shrinkRequestOf(options, 'explain', session.terminal);
  if (request.stored.scenario.on === 'sim') return explainSimulated(request, session);
  return explainReal(request, runsDirOf(options), session);
};

async function explainSimulated(request: ShrinkRequest, session: Session): Promise<CommandOutcome> {
  const { shrinking, explanation, cause, report } = await explainRun(request, contextOf(session));
  const sections = [
    [cause.summary, ...diagramLines(cause)],
    cause.findings,
    curveLines(explanation),
    suspectLines(cause.suspects, cause.basis),
  ];
  session.terminal.print([
    ...sections.flatMap((lines) => [...lines, '']),
    labelled('shrunk with', effortText(shrinking)),
    labelled('report', quoted(shown(report))),
    labelled('reproduce', `npx faultline test ${quoted(shown(shrinking.file))}`),
  ]);
  const failure = { failure: shrinking.smallest.failure, report: path.resolve(report) };
  return { exitCode: EXIT.invalid, json: { ...cause, ...failure, ...sizeJson(shrinking) } };
}

/** Shows the evidence, then explains a simulated run that fails in the same way, if there is one. */
async function explainReal(
  request: ShrinkRequest,
  runsDir: string,
  session: Session,
): Promise<CommandOutcome> {
  const { terminal } = session;
  const { stored, jobs, budgetMs } = request;
  const { scenario, dir } = stored;
  const { failure, message, around, similar } = evidenceOfRealRun(stored, runsDir);
  const intro = `${shown(dir)} ran on ${scenario.on} and cannot be replayed exactly. Its history shows:`;
  terminal.print([intro, message, ...rowLines(around), '', ...similar]);
  terminal.note('looking for the same failure in the simulator: same target, workload and kinds of faults');
  const searchRequest = { scenario, failure, jobs, runsDir, budgetMs: budgetMs / 2 };
  const search = await searchSimulator(searchRequest, contextOf(session));
  terminal.out(searchLine(search));
  for (const reason of new Set(search.otherFailures)) terminal.out(`  another failure there: ${reason}`);
  const json = { realRun: path.resolve(dir), failure, around, similar, search };
  if (search.found === null) return { exitCode: EXIT.invalid, json };
  terminal.out();
  const outcome = await explainSimulated({ ...request, stored: readRun(search.found) }, session);
  return { ...outcome, json: { ...outcome.json, ...json } };
}

function searchLine({ found, seeds, simulatedMs }: Search): string {
  const tried = `${plural(seeds, 'simulated run')}, ${duration(simulatedMs)} of simulated time`;
  if (found === null)
    return `None of ${tried} fails in this way. It may need more time (--budget), or something that only the real system has.`;
  return `After ${tried}, one fails in the same way. It is another run, ${shown(found)}, and this is its cause:`;
}
