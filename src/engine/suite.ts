/**
 * Runs a suite: a matrix of targets, workloads and faults, in parallel, within a time budget. Failures are
 * shrunk and compared with the previous run of the suite.
 */
import { FaultlineError } from '../core/errors.ts';
import { displayPath, plural } from '../text/format.ts';
import type { SuiteError } from '../views/suite.ts';
import type { Context } from './context.ts';
import { type OpenRequest, openSuite, previousOutcome } from './suite/directory.ts';
import { type Exploration, explore } from './suite/explore.ts';
import { isInvalid } from './suite/failure-kind.ts';
import { type FinishedSuite, finish } from './suite/finish.ts';
import { investigate } from './suite/investigate.ts';
import { shardText } from './suite/shard.ts';
import type { SuiteStore } from './suite/suite-store.ts';

export interface SuiteRequest extends OpenRequest, Pick<Exploration, 'runSeeds'> {
  /** Seconds for shrinking one failure. */
  readonly shrinkS: number;
  readonly failFast: boolean;
  readonly jobs: number;
}

export async function suite(request: SuiteRequest, context: Context): Promise<FinishedSuite> {
  const { store, cells } = await openSuite(request, context.catalog);
  try {
    const previous = previousOutcome(request, store);
    context.observer.note(announcement(store, request.jobs));
    const errors: SuiteError[] = [];
    try {
      await explore({ ...request, cells, store }, context);
      await investigate({ ...request, cells, store, previous }, context);
    } catch (thrown) {
      // A full disk must not hide a failure that was found.
      if (!(thrown instanceof FaultlineError && store.lines.some(isInvalid))) throw thrown;
      errors.push({ where: 'the suite', sentence: thrown.message, reproduce: null });
    }
    const interrupted = context.signal.aborted || errors.length > 0;
    return await finish({ store, previous, errors, interrupted }, context);
  } finally {
    store.close();
  }
}

function announcement({ head, lines, dir }: SuiteStore, jobs: number): string {
  const { name, night, shard, cells } = head;
  const part = shard === null ? '' : `, ${shardText(shard)}`;
  const done = lines.length === 0 ? '' : `; ${plural(lines.length, 'seed')} already done`;
  return `suite ${name}${part}, night ${night}: ${plural(cells.length, 'cell')}, ${jobs} at a time, in ${displayPath(dir)}${done}`;
}
