/** Computes the outcome of a suite from its directory, and writes it with its page and issue texts. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { FaultlineError, messageOf } from '../../core/errors.ts';
import { SUITE_FILES } from '../../core/runs-layout.ts';
import { containedPath } from '../../store/contained-file.ts';
import { REPRODUCTION_FORMAT } from '../../store/run-formats.ts';
import { readStored, storedText } from '../../store/stored-json.ts';
import { readRun } from '../../store/stored-run.ts';
import { issueText } from '../../text/suite/markdown.ts';
import { groupedByBug, type SuiteOutcome } from '../../views/suite.ts';
import type { Context } from '../context.ts';
import { writeReport } from '../report.ts';
import { type Circumstances, outcomeOf } from './outcome.ts';
import type { SuiteStore } from './suite-store.ts';

export interface FinishRequest extends Circumstances {
  readonly store: SuiteStore;
}

export interface FinishedSuite {
  readonly outcome: SuiteOutcome;
  readonly dir: string;
  /** Path of its HTML page; null if an invalid outcome could not be written. */
  readonly page: string | null;
}

export async function finish(request: FinishRequest, context: Context): Promise<FinishedSuite> {
  const { dir } = request.store;
  const outcome = outcomeOf(request.store, request);
  try {
    const page = await write(outcome, request, context);
    if (!request.interrupted) await linkReports(outcome, dir, context);
    return { outcome, dir, page };
  } catch (thrown) {
    if (outcome.valid !== false || !(thrown instanceof FaultlineError)) throw thrown;
    context.observer.note(`faultline: the outcome is not stored: ${thrown.message}`);
    return { outcome, dir, page: null };
  }
}

async function write(
  outcome: SuiteOutcome,
  { store, interrupted }: FinishRequest,
  { catalog }: Context,
): Promise<string> {
  store.recordLineCount();
  store.addTriage();
  const { plugin } = await catalog.find('site', 'browse');
  const location = { root: '', isStatic: true, runsDir: SUITE_FILES.runs };
  const page = store.write(SUITE_FILES.page, await plugin.render({ kind: 'suite', outcome }, location));
  for (const failure of outcome.failures)
    store.write(path.join(SUITE_FILES.failures, `${failure.id}.json`), storedText('suite', failure));
  for (const ways of groupedByBug(outcome.failures)) {
    const { shrunk } = ways[0];
    const reproduction = shrunk === null ? null : readStored(store.dir, shrunk.file, REPRODUCTION_FORMAT);
    const text = issueText(ways[0], outcome, reproduction);
    // Users' scripts read the text of every entry in the outcome.
    for (const { id } of ways) store.write(path.join(SUITE_FILES.failures, `${id}.md`), text);
  }
  store.removeFailuresExcept(outcome.failures.map(({ id }) => id));
  if (!interrupted) store.write(SUITE_FILES.outcome, `${JSON.stringify(outcome, null, 2)}\n`);
  return page;
}

/** The reports were rendered before the order of the failures was known, and so lack the next failure. */
async function linkReports({ failures, cells }: SuiteOutcome, dir: string, context: Context): Promise<void> {
  if (groupedByBug(failures).length < 2) return;
  const reports = [
    ...failures.flatMap(({ report, shrunk }) => [shrunk?.report, report]),
    ...cells.map(({ failure, report }) => failure && report),
  ];
  for (const report of new Set(reports)) {
    if (context.signal.aborted) return;
    try {
      if (!report || !existsSync(containedPath(dir, report))) continue;
      const { result, ...stored } = readRun(containedPath(dir, path.dirname(report)));
      if (result) await writeReport({ ...stored, result }, context.catalog);
    } catch (thrown) {
      // A missing link is no reason to withhold the verdict.
      context.observer.note(`faultline: ${report} has no link to the next failure: ${messageOf(thrown)}`);
    }
  }
}
