/**
 * Runs a suite: a matrix of targets, workloads and faults, in parallel, within a time budget. The failures of
 * earlier nights are retried first, and new ones are shrunk and added to the history.
 */
import { FaultlineError } from '../core/errors.ts';
import { displayPath, plural } from '../text/format.ts';
import type { SuiteError } from '../views/suite.ts';
import { cellCount } from '../views/suite-names.ts';
import type { Context } from './context.ts';
import { suiteOverlapLimit } from './seeds/overlap-limit.ts';
import { Checkpoints } from './suite/checkpoints.ts';
import { type OpenRequest, openBaseline, openSuite } from './suite/directory.ts';
import { explore, simulatedAmong } from './suite/explore.ts';
import { isInvalid } from './suite/failure-kind.ts';
import { type FinishedSuite, finish } from './suite/finish.ts';
import { investigate } from './suite/investigate.ts';
import { KnownFailures } from './suite/known.ts';
import { measureOrigins } from './suite/origin.ts';
import { retryFailures } from './suite/retry.ts';
import { shardText } from './suite/shard.ts';
import type { SuiteStore } from './suite/suite-store.ts';
import { inputOf } from './suite/unit.ts';

export interface SuiteRequest extends OpenRequest {
  /** Seconds for shrinking one failure. */
  readonly shrinkS: number;
  readonly failFast: boolean;
  readonly jobs: number;
  /** The most real seeds that may overlap, if the user has given a limit. */
  readonly realJobs?: number | undefined;
}

export async function suite(request: SuiteRequest, context: Context): Promise<FinishedSuite> {
  const { store, cells } = await openSuite(request, context.catalog);
  try {
    const previous = openBaseline(request, store);
    const tracked = previous?.history.failures ?? [];
    // Known failures are recognized by shrinking.
    const known =
      request.shrinkS === 0 ? new KnownFailures([], []) : new KnownFailures(request.acknowledged, tracked);
    const errors: SuiteError[] = [];
    let isExplored = false;
    const state = () => ({ store, previous, records: store.records, errors, isExplored });
    const checkpoints = new Checkpoints(state, context);
    const deployments = [...new Set(cells.map((cell) => inputOf(cell).on!))];
    const overlap = await suiteOverlapLimit(deployments, request.realJobs, context.catalog);
    const onFailure = (): void => checkpoints.schedule();
    const work = { ...request, cells, store, previous, known, overlap, onFailure };
    const jobs = (await simulatedAmong(cells, context)).length > 0 ? request.jobs : overlap.seedsMax;
    context.observer.note(announcement(store, jobs));
    try {
      await retryFailures(work, context);
      isExplored = await explore(work, context);
      await checkpoints.refresh();
      await investigate(work, context);
      if (store.triage.findings.length > 0) checkpoints.schedule();
      await checkpoints.settled();
      await measureOrigins(work, context);
    } catch (thrown) {
      // A full disk must not hide a failure that was found.
      const { findings, provisional = [] } = store.triage;
      const hasFailure = store.lines.some(isInvalid) || findings.length + provisional.length > 0;
      if (!(thrown instanceof FaultlineError && hasFailure)) throw thrown;
      errors.push({ where: 'the suite', sentence: thrown.message, reproduce: null });
    } finally {
      await checkpoints.settled();
    }
    const interrupted = context.signal.aborted || errors.length > 0;
    return await finish({ ...state(), interrupted, failFast: request.failFast }, context);
  } finally {
    store.close();
  }
}

function announcement({ head, lines, dir }: SuiteStore, jobs: number): string {
  const { name, shard, cells } = head;
  const part = shard === null ? '' : `, ${shardText(shard)}`;
  const done = lines.length === 0 ? '' : `; ${plural(lines.length, 'seed')} already done`;
  return `suite ${name}${part}: ${cellCount(cells)}, ${jobs} at a time, in ${displayPath(dir)}${done}`;
}
