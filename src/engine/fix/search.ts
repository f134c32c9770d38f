/** Runs a known failure and its variants until one fails, and draws the conclusion. */
import type { Plan } from '../../core/plan.ts';
import { type Baseline, FAMILIES, type FamilyName } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';
import { type Reason, type Reasoned, reasoned } from '../../core/verdict/reason.ts';
import { NO_RUNS, pValue, type Tally, withOutcome } from '../../rca/tally.ts';
import { planOfRun } from '../../run/plan-of-run.ts';
import type { RunOutcome } from '../../run.ts';
import { grouped, plural } from '../../text/format.ts';
import type { FixSummary } from '../../views/fix-check.ts';
import { FAILURES_MIN, totalOf, VARIANTS } from './baseline.ts';
import { type KnownFailure, type RunnerContext, type VariantRun, VariantRunner } from './variant-runner.ts';

export interface VariantSearch extends FixSummary {
  /** The run that is invalid, or else the exact one. It replays from these two alone. */
  readonly shown: { readonly scenario: Scenario; readonly plan?: Plan };
  /** That run's outcome. */
  readonly outcome: RunOutcome;
}

/** A costly check ends before the last variant, once chance is this unlikely to explain the difference. */
const EARLY_END = { cost: 42_000, pValue: 0.002 };

const INTERRUPTED = 'the check was interrupted';

/** Without a baseline, the families share the variants in this proportion. */
const BLIND_SHARES: Readonly<Record<FamilyName, number>> = { retimed: 0.7, loaded: 0.25, reseeded: 0.05 };

export async function searchVariants(known: KnownFailure, context: RunnerContext): Promise<VariantSearch> {
  const runner = await VariantRunner.start(known, context);
  const { exact } = runner;
  const before = known.baseline === undefined ? null : totalOf(known.baseline);
  const ofExact = { shown: exact.variant, outcome: exact.outcome, before };
  if (exact.kind === 'fails' || exact.outcome.valid === false)
    return { ...ofExact, ...invalid(exact, 'the exact run'), now: NO_RUNS };
  const lateNs = Math.max(0, runner.readyNs - (known.baseline?.readyNs ?? 0));
  let [now, masked, cost, reason] = [NO_RUNS, 0, 0, ''];
  for (const { family, index } of orderOf(runner.families, known.baseline)) {
    const run = await runner.run(family, index, lateNs);
    if (run === null) break;
    now = withOutcome(now, run.kind === 'fails');
    const { outcome, variant } = run;
    if (run.kind !== 'passes' && run.kind !== 'idle' && outcome?.valid === false) {
      // Its plan has the generated operations too, so it replays without them.
      const plan = known.plan && planOfRun(outcome, variant.scenario);
      const shown = { scenario: variant.scenario, ...(plan && { plan }) };
      return {
        ...invalid(run, `the exact run passes, but variant ${now.runs}`),
        shown,
        outcome,
        now,
        before,
      };
    }
    if (run.kind === 'masked') [masked, reason] = [masked + 1, run.reason];
    cost += run.cost;
    if (cost >= EARLY_END.cost && isSettled(before, { failing: 0, runs: now.runs - masked })) break;
  }
  const untested = 2 * masked > now.runs ? reason : await runner.whyUntested();
  const flaw = runner.isOver ? INTERRUPTED : untested;
  const tested = { failing: 0, runs: now.runs - masked };
  return { ...ofExact, ...withoutFailure(tested, before, flaw), now: tested };
}

/**
 * The verdict of the check, with the reasons of the shown run. A fixed system may rightly reject all of the
 * exact plan's few operations; the check has then seen it work in another run.
 */
export function verdictOfCheck(check: FixSummary, shown: Partial<Pick<Reasoned, 'causes'>>): Reasoned {
  const { causes = [] } = shown;
  if (check.valid === false) return reasoned(causes);
  const code = check.message.endsWith(INTERRUPTED) ? 'interrupted' : 'unproven-fix';
  const own: Reason[] = check.valid === true ? [] : [{ code, message: check.message }];
  return reasoned([...own, ...causes.filter((cause) => check.valid !== true || !isMadeUpFor(cause))]);
}

function isMadeUpFor({ code, subject }: Reason): boolean {
  return code === 'inconclusive'
    ? subject === 'stats'
    : !['anomaly', 'no-replay', 'interrupted'].includes(code);
}

function isSettled(before: Tally | null, now: Tally): boolean {
  return !before?.runs || pValue(before, now) <= EARLY_END.pValue;
}

type Conclusion = Pick<FixSummary, 'status' | 'valid' | 'message'>;

function invalid({ kind }: VariantRun, which: string): Conclusion {
  return kind === 'fails'
    ? { status: 'fails', valid: false, message: `not fixed: ${which} fails` }
    : { status: 'inconclusive', valid: false, message: `${which} fails in another way` };
}

function withoutFailure(now: Tally, before: Tally | null, flaw: string | null): Conclusion {
  const count = `0 of ${plural(now.runs, 'variant')} fail`;
  const status = 'inconclusive';
  if (flaw !== null) return { status, valid: 'unknown', message: `${count}, but ${flaw}` };
  if (before === null)
    return { status, valid: true, message: `${count}; how many did before was not measured` };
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
