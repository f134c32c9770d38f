/**
 * Counterfactual analysis of a failing run. For each fault, many re-seeded continuations are run
 * with and without it; a fault matters as far as it raises the probability of failure. The run is also forked
 * at increasing times, and the probability of failure given the prefix shows when it became inevitable
 * (Antithesis calls this causality analysis).
 */
import type { FaultKind } from '../core/faults/fault-kind.ts';
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { PlanOp } from '../core/plan.ts';
import type { Reproduction } from '../core/reproduction.ts';
import type { SentMessage } from '../core/sent-message.ts';
import { type Change, changed, forked, latestNsOf } from './change.ts';
import { type ChangeResult, lostChanges, otherChanges, tryChanges } from './counterfactuals.ts';
import { nearestPassingRun, type PassingRun } from './nearest-passing-run.ts';
import { isFault, plannedTraits } from './planned-faults.ts';
import type { RecordedReplay } from './recorded-replay.ts';
import { pValue, SIGNIFICANCE } from './tally.ts';
import type { Trials } from './trials.ts';

/** How many continuations failed, and how many were run. */
export interface Ratio {
  readonly failing: number;
  readonly futures: number;
}

export interface PlannedFault {
  readonly fault: PlanOp;
  readonly kind?: FaultKind | undefined;
}

/** The effect of removing one fault. */
export interface Counterfactual extends PlannedFault {
  /** Both share the prefix of the run up to the fault. */
  readonly withIt: Ratio;
  readonly without: Ratio;
}

/** The effect of disks that lose nothing, or of correct clocks. */
export interface Remedy {
  readonly change: Change;
  readonly withIt: Ratio;
  readonly without: Ratio;
}

/** The probability of failure given the run up to this time. */
export interface CurvePoint extends Ratio {
  readonly atNs: number;
}

export interface Explanation {
  /** The unchanged plan, re-seeded from the start. */
  readonly baseline: Ratio;
  readonly faults: readonly PlannedFault[];
  /** Empty for a minimal run, whose faults shrinking has proved necessary. */
  readonly counterfactuals: readonly Counterfactual[];
  /** Messages between nodes without any one of which the run passes. */
  readonly decisive: readonly SentMessage[];
  readonly messageCount: number;
  /** How many of them were dropped, one at a time. */
  readonly messagesTried: number;
  /** False if the budget ran out. */
  readonly isComplete: boolean;
  /** Other counterfactuals on this exact run. */
  readonly changeResults: readonly ChangeResult[];
  /** Changes that prevent the failure whatever the latencies. */
  readonly remedies: readonly Remedy[];
  /** The nearest passing run; null if none was found. */
  readonly nearestPassing: PassingRun | null;
  /** In time order, from the first fault or the first operation of the witness. */
  readonly curve: readonly CurvePoint[];
  /** The steepest rise of the curve; null if it is not significant, or comes with the first start. */
  readonly decided: Decision | null;
}

export interface Decision {
  readonly fromNs: number;
  readonly toNs: number;
  readonly before: Ratio;
  readonly after: Ratio;
}

export interface ExplainInput {
  /** Preferably a shrunk run, in which little is irrelevant. */
  readonly reproduction: Reproduction;
  /** Shrinking has shown that the failure needs each fault, so no reruns test that again. */
  readonly isMinimal?: boolean;
  readonly pairs: readonly FaultPair[];
  readonly trials: Trials;
  /** The events of that run. */
  readonly replay: RecordedReplay;
  /** The messages to drop, delay or deliver. Default: all of the replay's. */
  readonly messages?: readonly SentMessage[];
  /** Replays another run and records its events. It may end early if the trials are over. */
  readonly record: (run: Reproduction) => Promise<RecordedReplay>;
}

/** The explanation before any experiment. */
export const NOT_MEASURED: Explanation = {
  baseline: { failing: 0, futures: 0 },
  faults: [],
  counterfactuals: [],
  decisive: [],
  messageCount: 0,
  messagesTried: 0,
  isComplete: false,
  changeResults: [],
  remedies: [],
  nearestPassing: null,
  curve: [],
  decided: null,
};

/** Continuations per ratio. */
const RERUNS = 30;
/** The first finding needs at most the baseline, and reruns with and without one fault. */
export const FIRST_FINDING_REPLAYS = 3 * RERUNS;
/** Of more passing runs than this, those that diverge last are examined. */
const PASSING_RUNS_MAX = 30;
/** The curve starts with this many intervals; its steepest one is then halved this many times. */
const CURVE = { intervals: 8, halvings: 8 };

/** A rise this early says only that the failure depends on the random choices of the first start. */
const STARTUP_NS = 20e6;

/** What the budget did not suffice to measure is omitted. */
export async function explain(input: ExplainInput): Promise<Explanation> {
  const { reproduction, pairs, trials, replay } = input;
  const { messages = replay.messages } = input;
  const ratioOf = (of: Reproduction, atNs: number) => failureRatio(trials, of, atNs);
  const compared = async (change: Change, atNs: number) => {
    const plain = await ratioOf(reproduction, atNs);
    const other = await ratioOf(changed(reproduction, change, pairs), atNs);
    return plain.futures === RERUNS && other.futures === RERUNS ? [{ plain, other }] : [];
  };
  const baseline = await ratioOf(reproduction, 0);
  const faults = reproduction.plan.ops
    .filter((op) => isFault(op, pairs))
    .map((fault): PlannedFault => ({ fault, kind: plannedTraits(fault, pairs).kind }));
  const counterfactuals: Counterfactual[] = [];
  for (const { fault, kind } of input.isMinimal ? [] : faults)
    for (const { plain, other } of await compared({ kind: 'without', fault }, fault.timeNs))
      counterfactuals.push({ fault, kind, withIt: plain, without: other });
  const remedies = await clockRemedies(input, baseline);
  const curve = await curveOf(
    (atNs) => ratioOf(reproduction, atNs),
    curveStartNs(input),
    reproduction.plan.endNs ?? 0,
  );
  const drops = await tryChanges(input, lostChanges(messages));
  const lost = drops.filter(({ passes }) => passes);
  const decisive = lost
    .flatMap(({ change }) => (change.kind === 'lost' ? [change.message] : []))
    .toReversed();
  const others = await tryChanges(input, otherChanges(input, messages, decisive));
  // These are summarized as a whole, so a part of them would mislead.
  const changeResults = trials.isOver ? [] : others;
  for (const { change } of changeResults.filter(isRemedy)) {
    if (change.kind === 'true-clocks' && needsWrongClocks({ remedies })) continue;
    const atNs = curve.find((point) => share(point) >= 1 / 2)?.atNs ?? 0;
    for (const { plain, other } of await compared(change, atNs))
      remedies.push({ change, withIt: other, without: plain });
  }
  const nearestPassing = await nearestAmong(input, [...changeResults, ...lost]);
  const rise = steepest(curve);
  return {
    baseline,
    faults,
    counterfactuals,
    decisive,
    messageCount: messages.length,
    messagesTried: drops.length,
    changeResults,
    remedies,
    isComplete: !trials.isOver,
    nearestPassing,
    curve,
    decided: rise !== null && rise.toNs > STARTUP_NS && isHigher(rise.after, rise.before) ? rise : null,
  };
}

/** Whether the first ratio is significantly higher. */
export function isHigher(higher: Ratio, lower: Ratio): boolean {
  const tallyOf = ({ failing, futures }: Ratio) => ({ failing, runs: futures });
  return pValue(tallyOf(higher), tallyOf(lower)) <= SIGNIFICANCE;
}

/** Whether significantly fewer reruns fail with correct clocks. */
export function needsWrongClocks({ remedies }: Pick<Explanation, 'remedies'>): boolean {
  return remedies.some(
    ({ change, withIt, without }) => change.kind === 'true-clocks' && isHigher(without, withIt),
  );
}

/**
 * The simulator's clocks may be wrong without any fault. No step of the run shows that, so this experiment
 * precedes those that take most of the budget.
 */
async function clockRemedies(input: ExplainInput, baseline: Ratio): Promise<Remedy[]> {
  const change: Change = { kind: 'true-clocks' };
  if (!isHigher(baseline, { failing: 0, futures: RERUNS })) return [];
  const [result] = await tryChanges(input, [change]);
  if (!result?.passes) return [];
  const withIt = await failureRatio(input.trials, changed(input.reproduction, change, input.pairs), 0);
  return isHigher(baseline, withIt) && withIt.futures === RERUNS
    ? [{ change, withIt, without: baseline }]
    : [];
}

function isRemedy({ change, passes }: ChangeResult): boolean {
  return passes && (change.kind === 'durable' || change.kind === 'true-clocks');
}

async function nearestAmong(
  input: ExplainInput,
  changeResults: readonly ChangeResult[],
): Promise<PassingRun | null> {
  const { reproduction, pairs, replay, record } = input;
  const changes = changeResults.filter(({ passes }) => passes).map(({ change }) => change);
  const latest = changes.toSorted((a, b) => latestNsOf(b) - latestNsOf(a)).slice(0, PASSING_RUNS_MAX);
  const candidates = [];
  for (const change of latest) {
    if (input.trials.isOver) break;
    const recorded = await record(changed(reproduction, change, pairs));
    // A replay that the budget has cut short passes only because it is incomplete.
    if (!input.trials.isOver) candidates.push({ change, replay: recorded });
  }
  return nearestPassingRun(replay, candidates, reproduction.scenario.concurrency);
}

async function failureRatio(trials: Trials, of: Reproduction, atNs: number): Promise<Ratio> {
  const fails = await trials.tryAll(Array.from({ length: RERUNS }, (_, i) => forked(of, atNs, i)));
  return { failing: fails.filter(Boolean).length, futures: fails.length };
}

/**
 * Before the first fault and the witness, the curve would show only what the shrunk plan assumes, such as
 * which node wins the first election.
 */
function curveStartNs({ reproduction, pairs, replay }: ExplainInput): number {
  const faults = reproduction.plan.ops.filter((op) => isFault(op, pairs)).map(({ timeNs }) => timeNs);
  const times = [...faults, ...replay.witness.map((index) => replay.history.timeNsAt(index))];
  return times.length === 0 ? 0 : Math.min(...times);
}

/** Empty unless all of the evenly spaced points could be measured. */
async function curveOf(
  ratioAt: (atNs: number) => Promise<Ratio>,
  startNs: number,
  endNs: number,
): Promise<CurvePoint[]> {
  const curve: CurvePoint[] = [];
  const add = async (timeNs: number): Promise<boolean> => {
    const atNs = Math.round(timeNs);
    const ratio = await ratioAt(atNs);
    if (ratio.futures < RERUNS) return false;
    curve.push({ atNs, ...ratio });
    curve.sort((a, b) => a.atNs - b.atNs);
    return true;
  };
  for (let i = 0; i <= CURVE.intervals; i++)
    if (!(await add(startNs + ((endNs - startNs) * i) / CURVE.intervals))) return [];
  for (let i = 0; i < CURVE.halvings; i++) {
    const rise = steepest(curve);
    if (rise === null || rise.toNs - rise.fromNs < 2 * NOISE_BUCKET_NS) break;
    if (!(await add((rise.fromNs + rise.toNs) / 2))) break;
  }
  return curve;
}

/** Randomness is keyed by the millisecond, so a finer step shows nothing. */
const NOISE_BUCKET_NS = 1_000_000;

function steepest(curve: readonly CurvePoint[]): Decision | null {
  const steps = curve.slice(1).map((after, i): Decision => {
    const before = curve[i]!;
    return { fromNs: before.atNs, toNs: after.atNs, before, after };
  });
  const rise = ({ before, after }: Decision) => share(after) - share(before);
  const best = steps.toSorted((a, b) => rise(b) - rise(a))[0];
  return best === undefined || rise(best) <= 0 ? null : best;
}

export function share({ failing, futures }: Ratio): number {
  return futures === 0 ? 0 : failing / futures;
}
