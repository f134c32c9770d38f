/** Experiments on a failing run: what it needs, and whether known failures account for all of it. */
import { NEMESIS_THREAD } from '../../core/context.ts';
import { type History, NONE } from '../../core/history/history.ts';
import type { Plan } from '../../core/plan.ts';
import { isSameFailure, type Reproduction } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';
import { isLiveness } from '../../core/verdict/anomalies.ts';
import { withoutFaults } from '../../rca/planned-faults.ts';
import { planOfRun } from '../../run/plan-of-run.ts';
import { run } from '../../run.ts';
import { anomaliesOf } from '../../views/seed.ts';
import type { FailureNeeds } from '../../views/suite-history.ts';
import type { Context } from '../context.ts';
import { nemesesOf } from '../recheck.ts';
import { withUsedNemeses } from '../shrink.ts';
import { hasKind, isSameKind, markerOf, type Symptom, symptomsOf } from './failure-kind.ts';
import type { Finding } from './triage.ts';

/** Pauses between operations that are to run one at a time, as multiples of the longest latency. */
const PAUSES = [1.1, 2, 1.5, 3];
const LATENCY_NS_MAX = 1e9;

/** A run to investigate. Without a plan, the generators decide; without a symptom, the most severe counts. */
export interface Lead {
  readonly scenario: Scenario;
  readonly plan?: Plan;
  readonly symptom?: Symptom;
}

/** Shrinking has removed the faults that are not needed, but it leaves operations that overlap by chance. */
export async function needsOf(
  { scenario, plan, failure }: Reproduction,
  history: History,
  { catalog, signal }: Context,
): Promise<FailureNeeds> {
  const faults = scenario.nemeses.toSorted();
  if (faults.length > 0 || !hasOverlap(history)) return { faults, concurrency: false };
  for (const pause of PAUSES) {
    const outcome = await run({ scenario, plan: spaced(plan, history, pause), catalog, signal });
    // One bug often causes several anomaly types of one checker.
    const fails = anomaliesOf(outcome.results).some((each) =>
      isSameFailure(each, { ...failure, type: each.type }),
    );
    if (fails && !hasOverlap(outcome.history)) return { faults, concurrency: false };
  }
  return { faults, concurrency: true };
}

/** A shrunk failure, of this night or of the history. */
export type Cause = Symptom & Pick<Finding, 'signature' | 'needs'> & Partial<Pick<Finding, 'kinds'>>;

export interface Attribution {
  /** The known failure that accounts for the most severe symptom, if one does. */
  readonly cause: Cause | undefined;
  /** What is left to investigate. */
  readonly rest: Lead | undefined;
}

/**
 * A known failure accounts for a run that fails with only the faults that it needs, and passes without what
 * it needs. With `isStrict`, every other symptom must also be one that its shrunk run has.
 */
export async function attribute(
  lead: Lead,
  { known, isStrict }: { readonly known: readonly Cause[]; readonly isStrict: boolean },
  { catalog, signal }: Context,
): Promise<Attribution> {
  const { scenario } = lead;
  const outcome = await run({ ...lead, catalog, signal });
  const anomalies = anomaliesOf(outcome.results);
  const all = symptomsOf(scenario, anomalies);
  const first = lead.symptom ? all.find((each) => isSameKind(each, lead.symptom!)) : all[0];
  // One bug often causes an outage too.
  const symptoms = symptomsOf(
    scenario,
    anomalies.filter((each) => !isLiveness(each)),
  );
  const candidates = known.filter((each) => first !== undefined && isSameKind(each, first));
  if (first === undefined || candidates.length === 0) return { cause: undefined, rest: lead };

  const whole = planOfRun(outcome, scenario);
  const nemeses = await nemesesOf(scenario, catalog);
  const pairs = nemeses.flatMap(({ faults }) => faults);
  const without = (isRemoved: (nemesis: string) => boolean): Plan => {
    const starts = nemeses.flatMap(({ faults }, i) => (isRemoved(scenario.nemeses[i]!) ? faults : []));
    const gone = whole.ops.filter(
      ({ thread, f }) => thread === NEMESIS_THREAD && starts.some(({ begin }) => begin === f),
    );
    return gone.length === 0 ? whole : { ...whole, ops: withoutFaults(whole.ops, new Set(gone), pairs) };
  };
  const fails = async (plan: Plan) => {
    if (plan === whole) return true;
    const { results } = await run({ scenario, plan, catalog, signal });
    return symptomsOf(scenario, anomaliesOf(results)).some((each) => isSameKind(each, first));
  };

  const needs = candidates.map((each) => each.needs!);
  const bare = without((name) => needs.some(({ faults }) => faults.includes(name)));
  const plan = needs.some(({ concurrency }) => concurrency) ? spaced(bare, outcome.history, 2) : bare;
  if (plan !== whole && (await fails(plan))) {
    const left = withUsedNemeses({ version: 1, scenario, plan, failure: first }, nemeses);
    return { cause: undefined, rest: { scenario: left.scenario, plan, symptom: first } };
  }
  for (const cause of candidates) {
    const { faults } = cause.needs!;
    if (!faults.every((name) => scenario.nemeses.includes(name))) continue;
    if (!(await fails(without((name) => !faults.includes(name))))) continue;
    const symptom = isStrict ? symptoms.find((each) => isSeparate(each, first, known)) : undefined;
    return { cause, rest: symptom && { ...lead, symptom } };
  }
  return { cause: undefined, rest: lead };
}

/** One bug often causes several anomaly types of one checker. */
function isSeparate(symptom: Symptom, first: Symptom, known: readonly Cause[]): boolean {
  if (symptom.checker === first.checker && markerOf(symptom) === '') return false;
  return !known.some((each) => isSameKind(each, symptom) || hasKind(each.kinds ?? [], symptom));
}

/** Start and end of each client operation, in the order of their starts. */
function* periodsOf(history: History): Generator<{ fromNs: number; toNs: number; isOk: boolean }> {
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i) || history.typeAt(i) !== 'invoke') continue;
    const end = history.pairOf(i);
    const toNs = end === NONE ? Infinity : history.timeNsAt(end);
    yield { fromNs: history.timeNsAt(i), toNs, isOk: end !== NONE && history.typeAt(end) !== 'info' };
  }
}

function hasOverlap(history: History): boolean {
  let busyUntilNs = -1;
  for (const { fromNs, toNs } of periodsOf(history)) {
    if (fromNs < busyUntilNs) return true;
    busyUntilNs = toNs;
  }
  return false;
}

/** Delays operations so that each has time to complete. They keep their threads, and so their nodes. */
function spaced(plan: Plan, history: History, pause: number): Plan {
  let latencyNs = 1;
  for (const { fromNs, toNs, isOk } of periodsOf(history))
    if (isOk) latencyNs = Math.max(latencyNs, toNs - fromNs);
  const pauseNs = Math.ceil(pause * Math.min(latencyNs, LATENCY_NS_MAX));
  let [delayNs, freeNs] = [0, 0];
  const ops = plan.ops.map((op) => {
    if (op.thread === NEMESIS_THREAD) return { ...op, timeNs: op.timeNs + delayNs };
    delayNs = Math.max(delayNs, freeNs - op.timeNs);
    freeNs = op.timeNs + delayNs + pauseNs;
    return { ...op, timeNs: op.timeNs + delayNs };
  });
  return { ...plan, ops, endNs: (plan.endNs ?? 0) + delayNs };
}
