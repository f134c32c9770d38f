/** After all seeds have run, reruns each kind of failure with recording, and shrinks it. */
import path from 'node:path';
import { FaultlineError } from '../../core/errors.ts';
import { FILES } from '../../store/run-directory.ts';
import { readRun } from '../../store/stored-run.ts';
import { historyLines } from '../../text/history-lines.ts';
import { sizeOf, sizeText } from '../../text/shrink.ts';
import type { RecordedRun } from '../../views/seed.ts';
import { anomaliesOf } from '../../views/seed.ts';
import type { SuiteOutcome } from '../../views/suite.ts';
import type { Context } from '../context.ts';
import { recordedRun } from '../recorded-run.ts';
import { shrinkAndRecord } from '../shrink.ts';
import { type FailureKind, kindsOf } from './failure-kind.ts';
import { invalidOf } from './outcome.ts';
import type { FailureRecord, SuiteStore } from './suite-store.ts';
import type { Cell } from './unit.ts';

/** If everything is broken, more would not be read. */
const FAILURES_MAX = 10;

export interface Investigation {
  readonly cells: readonly Cell[];
  readonly store: SuiteStore;
  readonly previous: SuiteOutcome | null;
  readonly jobs: number;
  /** Seconds for shrinking one failure. */
  readonly shrinkS: number;
}

/** Records every failure that has no record yet, new ones first. */
export async function investigate(request: Investigation, context: Context): Promise<void> {
  const { store, previous } = request;
  const known = new Set(previous?.failures.map(({ id }) => id));
  const kinds = kindsOf(invalidOf(store.head.cells, store.lines)).toSorted(
    (a, b) => Number(known.has(a.id)) - Number(known.has(b.id)),
  );
  for (const kind of kinds.slice(0, FAILURES_MAX)) {
    if (context.signal.aborted) return;
    if (!store.failures.has(kind.id)) store.addFailure(await recordOf(kind, request, context));
  }
}

async function recordOf(kind: FailureKind, request: Investigation, context: Context): Promise<FailureRecord> {
  const { store, cells } = request;
  const { id, subject, checker, type, first } = kind;
  const { reasons, reproduce, scenario } = first;
  const summary = { id, subject, checker, type, reason: reasons[0] ?? '', reproduce };
  if (first.run !== undefined) {
    const report = relativeTo(store, path.join(store.runsDir, first.run, FILES.report));
    const note = 'a real run is shrunk by reruns, which a suite does not do; run "faultline explain" on it';
    return { ...summary, report, shrunk: null, note };
  }
  const { work } = cells.find((cell) => cell.id === first.cell)!;
  const plan = 'scenario' in work ? work.plan : undefined;
  const run = await recordedRun(
    { scenario, ...(plan && { plan }), runsDir: store.runsDir, report: true },
    context,
  );
  const report = run.report === null ? null : relativeTo(store, run.report);
  return { ...summary, report, ...(await shrunkOf(run, request, context)) };
}

/** A failure that cannot be shrunk is still a failure; the note says why. */
async function shrunkOf(
  failing: RecordedRun,
  { store, jobs, shrinkS }: Investigation,
  context: Context,
): Promise<Pick<FailureRecord, 'shrunk' | 'note'>> {
  if (shrinkS === 0) return { shrunk: null, note: null };
  try {
    const request = { stored: readRun(failing.dir), budgetMs: shrinkS * 1000, jobs };
    const { shrinking, run } = await shrinkAndRecord(
      request,
      { runsDir: store.runsDir, report: true },
      context,
    );
    const { smallest, file, pairs, isMinimal } = shrinking;
    const shrunk = {
      size: sizeText(sizeOf(smallest, pairs)),
      steps: historyLines(readRun(run.dir).history, anomaliesOf(run.result.results)[0]?.ops ?? []),
      file: relativeTo(store, file),
      report: run.report === null ? null : relativeTo(store, run.report),
    };
    return { shrunk, note: isMinimal ? null : 'the budget ran out before shrinking was complete' };
  } catch (thrown) {
    if (thrown instanceof FaultlineError) return { shrunk: null, note: thrown.message };
    throw thrown;
  }
}

function relativeTo(store: SuiteStore, file: string): string {
  return path.relative(store.dir, file).split(path.sep).join('/');
}
