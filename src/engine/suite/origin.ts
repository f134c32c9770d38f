/**
 * What can be measured only while a failure is there: how many of its variants fail, for the fix experiment
 * of later nights, and which earlier commit does not have it. A valid cell does not prove that.
 */

import { FaultlineError } from '../../core/errors.ts';
import { HANG } from '../../core/hang-error.ts';
import { containedPath } from '../../store/contained-file.ts';
import { reproductionText } from '../../store/reproduction-file.ts';
import { REPRODUCTION_FORMAT } from '../../store/run-formats.ts';
import { readStored } from '../../store/stored-json.ts';
import { readRun } from '../../store/stored-run.ts';
import { bisectableOf, type SuiteFailure, trackedIn } from '../../views/suite.ts';
import type { StoredFailingRun, TrackedFailure } from '../../views/suite-history.ts';
import { lastGoodAmong } from '../bisect/last-good.ts';
import { type Context, inStep } from '../context.ts';
import { measureBaseline } from '../fix-check.ts';
import { TimeBudget } from '../time-budget.ts';
import { isCleanCommit } from './baseline.ts';
import { outcomeOf } from './outcome.ts';
import { cellFor, type Retrying } from './retry.ts';
import type { Origin } from './triage.ts';

/** The others get their turn in the next night. */
const MEASURED_MAX = 10;
const MEASUREMENT_MS_MAX = 60_000;
/** For the reruns on one commit. */
const REVISION_BUDGET_MS = 20_000;

type Green = Pick<Origin, 'lastGreen' | 'oldestBad' | 'note' | 'isUntested'>;
const UNTESTED: Green = { lastGreen: null, note: null, isUntested: true };

export async function measureOrigins(request: Retrying, context: Context): Promise<void> {
  const { store, previous, cells } = request;
  const outcome = outcomeOf(store, { previous, records: store.records, errors: [], interrupted: false });
  for (const failure of outcome.failures) {
    const tracked = trackedIn(outcome, failure.id);
    const { origins } = store.triage;
    if (context.signal.aborted || origins.length >= MEASURED_MAX) return;
    if (!tracked?.run || origins.some(({ signature }) => signature === tracked.signature)) continue;
    const { signature, run } = tracked;
    const isNew = failure.isNew && failure.acknowledged === null;
    if ((!isNew && run.baseline !== undefined) || !cellFor(run.scenario, tracked.cells, cells)) continue;
    const green = isNew ? await greenOf(failure, tracked, request, context) : UNTESTED;
    const origin = { signature, run: await measured(signature, run, context), ...green };
    if (context.signal.aborted) return;
    // With the baseline, the file can prove a fix outside the suite too.
    const { plan } = origin.run;
    if ((failure.isNew || failure.wronglyFixedIn !== undefined) && failure.shrunk && plan) {
      const { file } = failure.shrunk;
      const fingerprint = readStored(store.dir, file, REPRODUCTION_FORMAT)?.fingerprint;
      store.write(
        file,
        reproductionText({ version: 1, ...origin.run, plan, ...(fingerprint && { fingerprint }) }),
      );
    }
    store.addTriage({ origins: [origin] });
  }
}

async function measured(
  signature: string,
  run: StoredFailingRun,
  context: Context,
): Promise<StoredFailingRun> {
  // Each variant that hangs would spin for seconds.
  if (run.baseline !== undefined || run.failure.checker === HANG) return run;
  const limited = { catalog: context.catalog, signal: new TimeBudget(MEASUREMENT_MS_MAX, context).signal() };
  const measurement = await inStep(`running variants of ${signature}, to check its fix later`, context, () =>
    measureBaseline(run, limited, { isQuick: run.plan === undefined }),
  );
  return measurement === null ? run : { ...run, baseline: measurement.baseline };
}

async function greenOf(
  failure: SuiteFailure,
  tracked: TrackedFailure,
  { store, previous, cells, jobs }: Retrying,
  context: Context,
): Promise<Green> {
  const nights = previous?.history.nights ?? [];
  const fixedAt = previous?.history.failures.find(({ id }) => id === failure.id)?.fixedIn?.startedAt ?? '';
  const commits = nights.flatMap(({ git, startedAt }) =>
    isCleanCommit(git) && startedAt >= fixedAt ? git : [],
  );
  const from = bisectableOf({ ...failure, lastGreen: commits[0] ?? null });
  if (from === null) return UNTESTED;
  const stored = readRun(containedPath(store.dir, from.run));
  if (!cellFor(stored.scenario, tracked.cells, cells)) return UNTESTED;
  try {
    const request = { stored, commits: [...new Set(commits.reverse())], budgetMs: REVISION_BUDGET_MS, jobs };
    const { good, oldestBad, reason } = await inStep(
      `testing earlier commits for ${tracked.signature}`,
      context,
      () => lastGoodAmong(request, context),
    );
    if (good !== null) return { lastGreen: good, note: null, isUntested: false };
    if (oldestBad === null) return { ...UNTESTED, note: reason };
    return { lastGreen: null, oldestBad, note: `the commit ${oldestBad} already has it`, isUntested: false };
  } catch (thrown) {
    if (thrown instanceof FaultlineError) return { ...UNTESTED, note: thrown.message };
    throw thrown;
  }
}
