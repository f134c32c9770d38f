/** Runs a known failure and its variants until one fails, and draws the conclusion. */
import type { Plan } from '../../core/plan.ts';
import { type Baseline, FAMILIES, type FamilyName } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';
import { type Reason, type Reasoned, reasoned } from '../../core/verdict/reason.ts';
import { NO_RUNS, pValue, type Tally } from '../../rca/tally.ts';
import type { VariantId } from '../../rca/variants.ts';
import { planOfRun } from '../../run/plan-of-run.ts';
import type { RunOutcome } from '../../run.ts';
import { grouped, plural } from '../../text/format.ts';
import type { FixSummary } from '../../views/fix-check.ts';
import { FAILURES_MIN, totalOf, VARIANTS } from './baseline.ts';
import { FORMER_DISK_NOTE } from './former-disk.ts';
import { type KnownFailure, type RunnerContext, type VariantRun, VariantRunner } from './variant-runner.ts';

export interface VariantSearch extends FixSummary {
  /** The run that is invalid, or else the exact one. It replays from these two alone. */
  readonly shown: { readonly scenario: Scenario; readonly plan?: Plan };
  /** That run's outcome. */
  readonly outcome: RunOutcome;
  /** Nothing fails, except under the disk rules of the release that recorded the failure. */
  readonly restsOnFormerDisk?: true;
}

/** A costly check ends before the last variant, once chance is this unlikely to explain the difference. */
const EARLY_END = { cost: 42_000, pValue: 0.002 };

const INTERRUPTED = 'the check was interrupted';
const ONLY_A_NEW_SEED =
  'no variant fails, but a new seed has the same anomaly: the fix is incomplete, or this is another bug';
const NO_BASELINE =
  ', but they were never run while the bug was present, so they may pass with it too. To confirm a fix, ' +
  'undo it, run "faultline keep" on this file, restore the fix, and test the file that "keep" wrote';

const NOT_STARTED: Conclusion = {
  status: 'inconclusive',
  valid: 'unknown',
  message: 'the failure was not tested, because the nodes did not start',
};

/** Without a baseline, the families share the variants in this proportion. */
const BLIND_SHARES: Readonly<Record<FamilyName, number>> = { retimed: 0.7, loaded: 0.25, reseeded: 0.05 };

/** The cross-checks follow the variants of the baseline, each until its runs or its cost are used up. */
const SLOWED = { runsMax: 12, cost: 6000 };
const RESEEDED = { runsMax: 8, cost: 24_000 };

export async function searchVariants(known: KnownFailure, context: RunnerContext): Promise<VariantSearch> {
  return searchWith(await VariantRunner.start(known, context), known);
}

interface SearchOptions {
  /** Omits the new seeds, which can meet any bug. */
  readonly isNarrow?: boolean;
  /** Continues after a run that fails in another way. */
  readonly ignoresOthers?: boolean;
}

/** Searches that share a runner share its runs. */
export async function searchWith(
  runner: VariantRunner,
  known: Pick<KnownFailure, 'plan' | 'baseline'>,
  options: SearchOptions = {},
): Promise<VariantSearch> {
  const search = await searchOnce(runner, known, options);
  const former = search.valid === false || runner.isOver ? null : await runner.onFormerDisk();
  if (former === null) return search;
  const { status, isInterrupted } = await searchOnce(former, known, { isNarrow: true, ignoresOthers: true });
  if (isInterrupted) return { ...search, ...withoutFailure(search.now, null, INTERRUPTED), isInterrupted };
  if (status !== 'fails') return search;
  return { ...search, ...withoutFailure(search.now, null, FORMER_DISK_NOTE), restsOnFormerDisk: true };
}

async function searchOnce(
  runner: VariantRunner,
  known: Pick<KnownFailure, 'plan' | 'baseline'>,
  { isNarrow = false, ignoresOthers = false }: SearchOptions,
): Promise<VariantSearch> {
  const { exact } = runner;
  const before = known.baseline === undefined ? null : totalOf(known.baseline);
  const ofExact = { shown: exact.variant, outcome: exact.outcome, before };
  const isHit = (run: VariantRun | undefined): run is InvalidRun =>
    isInvalid(run) && (!ignoresOthers || run.kind === 'fails');
  if (exact.kind === 'fails' || (exact.outcome.valid === false && !ignoresOthers))
    return { ...ofExact, ...invalid(exact, 'the saved run', 'reproduced'), now: NO_RUNS };
  if (await cannotStart(runner)) return { ...ofExact, ...NOT_STARTED, now: NO_RUNS };
  const lateNs = Math.max(0, runner.readyNs - (known.baseline?.readyNs ?? 0));
  const failed = (run: InvalidRun, which: string, runs: number): VariantSearch => {
    const { outcome, variant, kind } = run;
    const now = { failing: Number(kind === 'fails'), runs };
    // Its plan has the generated operations too, so it replays without them.
    const plan = known.plan && planOfRun(outcome, variant.scenario);
    const shown = { scenario: variant.scenario, ...(plan && { plan }) };
    const saved = isValid(exact) ? 'passes' : 'does not show the failure';
    const conclusion = invalid(run, `the saved run ${saved}, but ${which}`);
    const message = `${conclusion.message}; the check stops at the first failure`;
    return { ...conclusion, message, shown, outcome, now, before };
  };

  const order = orderOf(runner.families, known.baseline);
  const main = await runEach(runner, order, lateNs, isHit, (runs) => {
    return costOf(runs) >= EARLY_END.cost && isSettled(before, testedIn(runs));
  });
  const last = main.at(-1);
  if (isHit(last)) return failed(last, 'a variant with other timing or load', main.length);

  // The variants that failed before stay close to the old timing, and repeat the same few operations. They
  // all pass if an operation has become slower, or if the fix covers only some cases.
  const passed: string[] = [];
  const crossCheck = (family: VariantId['family'], length: number, areEnough: AreEnough) => {
    const ids = Array.from({ length }, (_, i) => ({ family, index: order.length + i }));
    return runEach(runner, ids, lateNs, isHit, areEnough);
  };
  const hasPlan = known.plan !== undefined;
  if (hasPlan) {
    const slowed = await crossCheck('slowed', SLOWED.runsMax, (runs) => costOf(runs) >= SLOWED.cost);
    const run = slowed.at(-1);
    if (isHit(run)) return failed(run, 'a variant with longer pauses', main.length + 1);
    passed.push(`${plural(testedIn(slowed).runs, 'more variant')} with longer pauses`);
  }
  let seeds = hasPlan ? [] : main;
  if (hasPlan && !isNarrow) {
    seeds = await crossCheck('reseeded', RESEEDED.runsMax, (runs) => {
      return costOf(runs) >= RESEEDED.cost && [exact, ...runs].some(isValid);
    });
    const run = seeds.at(-1);
    if (isHit(run)) {
      const search = failed(run, 'a new seed', main.length + 1);
      return run.kind === 'fails' ? { ...search, message: ONLY_A_NEW_SEED } : search;
    }
    passed.unshift(plural(testedIn(seeds.filter((each) => !hasOtherFailure(each))).runs, 'new seed'));
  }

  const now = testedIn(main);
  const masked = main.flatMap((run) => (run.kind === 'masked' ? [run.reason] : []));
  const untested = 2 * masked.length > main.length ? masked.at(-1)! : await whyUntested(runner, seeds);
  const isInterrupted = runner.isOver;
  const conclusion = withoutFailure(now, before, isInterrupted ? INTERRUPTED : untested);
  const more = conclusion.valid === true && passed.length > 0 ? ` (${passed.join(' and ')} pass too)` : '';
  const isEarly = conclusion.status === 'fixed' && main.length < order.length;
  const skipped = isEarly ? '; that is enough evidence, so the remaining variants were not run' : '';
  const noBaseline = conclusion.valid === true && before === null ? NO_BASELINE : '';
  const others = conclusion.valid === true ? otherFailuresText(seeds) : '';
  return {
    ...ofExact,
    ...conclusion,
    message: conclusion.message + more + skipped + noBaseline + others,
    now,
    ...(isInterrupted && { isInterrupted }),
  };
}

/** Another seed rules out that only the timing of the exact run has kept the nodes from starting. */
async function cannotStart(runner: VariantRunner): Promise<boolean> {
  const isNotReady = (run: VariantRun | null): boolean =>
    run?.kind === 'masked' && run.outcome?.evidence.notReady !== undefined;
  return isNotReady(runner.exact) && isNotReady(await runner.run({ family: 'reseeded', index: 0 }, 0));
}

/** An edit that breaks the system also removes the failure. So the exact run or a new seed must be valid. */
async function whyUntested(runner: VariantRunner, seeds: readonly VariantRun[]): Promise<string | null> {
  if ([runner.exact, ...seeds].some(isValid)) return null;
  if (seeds.length === 0) return runner.whyNotValidWithoutFaults();
  return `no new seed is valid: ${seeds.at(-1)!.outcome?.reasons[0] ?? 'none could be run'}`;
}

function isValid({ outcome }: VariantRun): boolean {
  return outcome?.valid === true;
}

/** The run lacks the known failure, and so does not refute its fix, but another checker rejects it. */
function hasOtherFailure(run: VariantRun): run is InvalidRun {
  return run.outcome?.valid === false && !isInvalid(run);
}

function otherFailuresText(seeds: readonly VariantRun[]): string {
  const failing = seeds.filter(hasOtherFailure);
  if (failing.length === 0) return '';
  const count = `${failing.length} of ${plural(seeds.length, 'new seed')}`;
  return `. This verdict covers only the saved failure: ${count} had another one (${failing[0]!.outcome.reasons[0]})`;
}

type InvalidRun = VariantRun & { readonly outcome: RunOutcome };

function isInvalid(run: VariantRun | undefined): run is InvalidRun {
  return run?.outcome?.valid === false && run.kind !== 'passes' && run.kind !== 'idle';
}

type AreEnough = (runs: readonly VariantRun[]) => boolean;

/** Ends early after a hit, an interruption, or once there are enough. */
async function runEach(
  runner: VariantRunner,
  ids: readonly VariantId[],
  lateNs: number,
  isHit: (run: VariantRun) => boolean,
  areEnough: AreEnough,
): Promise<VariantRun[]> {
  const runs: VariantRun[] = [];
  for (const id of ids) {
    const run = await runner.run(id, lateNs);
    if (run === null) break;
    runs.push(run);
    if (isHit(run) || areEnough(runs)) break;
  }
  return runs;
}

function costOf(runs: readonly VariantRun[]): number {
  return runs.reduce((sum, { cost }) => sum + cost, 0);
}

function testedIn(runs: readonly VariantRun[]): Tally {
  return { failing: 0, runs: runs.filter(({ kind }) => kind !== 'masked').length };
}

/**
 * The verdict of the check, with the reasons of the shown run. A fixed system may rightly reject all of the
 * exact plan's few operations, or be too slow for them; the check has then seen it work in a new seed.
 */
export function verdictOfCheck(check: FixSummary, shown: Partial<Pick<Reasoned, 'causes'>>): Reasoned {
  const { causes = [] } = shown;
  if (check.valid === false) return reasoned(causes);
  const code = check.isInterrupted ? 'interrupted' : 'unproven-fix';
  const own: Reason[] = check.valid === true ? [] : [{ code, message: check.message }];
  return reasoned([...own, ...causes.filter((cause) => check.valid !== true || !isMadeUpFor(cause))]);
}

function isMadeUpFor({ code }: Reason): boolean {
  return !['anomaly', 'no-replay', 'interrupted'].includes(code);
}

function isSettled(before: Tally | null, now: Tally): boolean {
  return !before?.runs || pValue(before, now) <= EARLY_END.pValue;
}

type Conclusion = Pick<FixSummary, 'status' | 'valid' | 'message'>;

function invalid({ kind }: VariantRun, which: string, label = 'not fixed'): Conclusion {
  return kind === 'fails'
    ? { status: 'fails', valid: false, message: `${label}: ${which} fails` }
    : { status: 'inconclusive', valid: false, message: `${which} fails in another way` };
}

function withoutFailure(now: Tally, before: Tally | null, flaw: string | null): Conclusion {
  const count = `0 of ${plural(now.runs, 'variant')} fail`;
  const status = 'inconclusive';
  if (flaw !== null) return { status, valid: 'unknown', message: `${count}, but ${flaw}` };
  if (before === null) return { status, valid: true, message: count };
  const among = before.runs === now.runs ? '' : ` of ${grouped(before.runs)}`;
  const message = `${count}; ${grouped(before.failing)}${among} did before`;
  if (before.failing >= FAILURES_MIN) return { status: 'fixed', valid: true, message };
  return { status, valid: 'unknown', message: `${message}, too few to tell a fix from chance` };
}

/** The variants of the baseline, with the families interleaved so that the first failure comes early. */
export function orderOf(
  families: readonly FamilyName[],
  baseline: Baseline | undefined,
): { family: FamilyName; index: number }[] {
  const isBlind = baseline === undefined || totalOf(baseline).runs === 0;
  const shares = families.reduce((sum, family) => sum + BLIND_SHARES[family], 0);
  return FAMILIES.filter((family) => families.includes(family))
    .flatMap((family) => {
      const length = isBlind
        ? Math.round((VARIANTS * BLIND_SHARES[family]) / shares)
        : (baseline.variants[family]?.runs ?? 0);
      return Array.from({ length }, (_, index) => ({ family, index, position: (index + 0.5) / length }));
    })
    .sort((a, b) => a.position - b.position);
}
