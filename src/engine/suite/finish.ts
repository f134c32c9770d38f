/** Computes the outcome of a suite from its directory, and writes it with its page and issue texts. */
import path from 'node:path';
import { FaultlineError } from '../../core/errors.ts';
import { REPRODUCTION_FORMAT } from '../../store/run-formats.ts';
import { readStored, storedText } from '../../store/stored-json.ts';
import { issueText } from '../../text/suite/markdown.ts';
import type { SuiteOutcome } from '../../views/suite.ts';
import type { Context } from '../context.ts';
import { type Circumstances, outcomeOf } from './outcome.ts';
import { SUITE_FILES, type SuiteStore } from './suite-store.ts';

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
    return { outcome, dir, page: await write(outcome, request, context) };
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
  for (const failure of outcome.failures) {
    const { id, shrunk } = failure;
    const reproduction = shrunk === null ? null : readStored(store.dir, shrunk.file, REPRODUCTION_FORMAT);
    store.write(path.join(SUITE_FILES.failures, `${id}.json`), storedText('suite', failure));
    store.write(path.join(SUITE_FILES.failures, `${id}.md`), issueText(failure, outcome, reproduction));
  }
  store.removeFailuresExcept(outcome.failures.map(({ id }) => id));
  if (!interrupted) store.write(SUITE_FILES.outcome, `${JSON.stringify(outcome, null, 2)}\n`);
  return page;
}
