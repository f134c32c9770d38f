/** The workers, the budget and the progress line of a shrink, and the measurements that may follow it. */
import path from 'node:path';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { strictDiskNeed } from '../../rca/strict-disk.ts';
import type { Variant } from '../../rca/variants.ts';
import { mayCutPower } from '../../run/adaptive/kinds.ts';
import { writeContained } from '../../store/contained-file.ts';
import { reproductionText } from '../../store/reproduction-file.ts';
import { FILES } from '../../store/run-directory.ts';
import type { Shrinking } from '../../views/shrinking.ts';
import type { ShrinkTracker } from '../context.ts';
import { FAILURES_MIN, totalOf } from '../fix/baseline.ts';
import type { TimeBudget } from '../time-budget.ts';
import type { RecordedOriginal } from './recorded-original.ts';
import type { TrialPool } from './trial-pool.ts';

/** Of the baseline's budget. In the rest, the worker ends its last variant and sends the results. */
const VARIANTS_SHARE = 0.8;

export interface ShrinkSession {
  readonly pool: TrialPool;
  readonly budget: TimeBudget;
  readonly tracker: ShrinkTracker;
  /** Whether the target is a server, whose command selects a disk model. */
  readonly isOfServer: boolean;
  /** The nemeses of the original run. */
  readonly nemeses: readonly Nemesis[];
  /** Set if the request has `onOriginal`, the target is a server, and its run could be recorded. */
  readonly original: RecordedOriginal | undefined;
  /** The time of the trials that a later command takes from the cache. Set when the search has ended. */
  readonly cachedMs?: number;
}

/** Measures `strictDisk` for servers that lose power, and for native programs, which have a fingerprint. */
export async function withStrictDisk(
  shrinking: Shrinking,
  { pool, budget, tracker, isOfServer, nemeses }: ShrinkSession,
): Promise<Shrinking> {
  const { fingerprint, scenario } = shrinking.smallest;
  const used = nemeses.filter((_, i) => scenario.nemeses.includes(shrinking.original.scenario.nemeses[i]!));
  const losesPower = isOfServer && used.some(mayCutPower);
  if (fingerprint === undefined && !losesPower) return shrinking;
  tracker.phase('comparing disk models');
  pool.continueUntil(budget.signal());
  return { ...shrinking, strictDisk: await strictDiskNeed(shrinking.smallest, pool) };
}

/**
 * Adds the baseline for the check of a fix to `shrunk.json`, and returns its variants. It cannot be measured
 * once the code is fixed.
 */
export async function storeBaseline(
  { smallest, file }: Shrinking,
  { pool, budget, tracker }: ShrinkSession,
): Promise<readonly Variant[]> {
  tracker.phase('measuring how often it fails');
  const deadline = budget.part(VARIANTS_SHARE).signal();
  const { baseline, variants = [] } = (await pool.measure(smallest, deadline, budget.signal())) ?? {};
  if (baseline !== undefined && (!deadline.aborted || totalOf(baseline).failing >= FAILURES_MIN))
    writeContained(path.dirname(file), FILES.shrunk, reproductionText({ ...smallest, baseline }));
  return variants;
}
