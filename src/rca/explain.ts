/**
 * Counterfactual analysis of a failing run. For each fault, many re-seeded continuations are run
 * with and without it; a fault matters as far as it raises the probability of failure. The run is also forked
 * at increasing times, and the probability of failure given the prefix shows when it became inevitable
 * (Antithesis calls this causality analysis).
 */
import type { FaultPair } from '../core/nemesis.ts';
import type { PlanOp } from '../core/plan.ts';
import type { Reproduction } from '../core/reproduction.ts';
import type { SentMessage } from '../core/sent-message.ts';
import { type Change, changed, forked, latestNsOf } from './change.ts';
import { type ChangeResult, lostChanges, otherChanges, tryChanges } from './counterfactuals.ts';
import { nearestPassingRun, type PassingRun } from './nearest-passing-run.ts';
import { isFault, withoutFaults } from './planned-faults.ts';
import type { RecordedReplay } from './recorded-replay.ts';
import type { Trials } from './trials.ts';

/** How many continuations failed, and how many were run. */
export interface Ratio {
  readonly failing: number;
  readonly futures: number;
}

/** The effect of removing one fault. */
export interface Counterfactual {
  readonly fault: PlanOp;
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
  readonly counterfactuals: readonly Counterfactual[];
  /** Messages between nodes without any one of which the run passes. */
  readonly decisive: readonly SentMessage[];
  readonly messageCount: number;
  /** Other counterfactuals on this exact run. */
  readonly changeResults: readonly ChangeResult[];
  /** Changes that prevent the failure whatever the latencies. */
  readonly remedies: readonly Remedy[];
  /** The nearest passing run; null if none was found. */
  readonly nearestPassing: PassingRun | null;
  /** In time order, from the start of the run. */
  readonly curve: readonly CurvePoint[];
  /** The steepest rise of the curve; null if it never rises. */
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
  readonly pairs: readonly FaultPair[];
  readonly trials: Trials;
  /** The events of that run. */
  readonly replay: RecordedReplay;
  /** Replays another run and records its events. */
  readonly record: (run: Reproduction) => Promise<RecordedReplay>;
}

/** Continuations per question. */
const RERUNS = 30;
/** Of more passing runs than this, those that diverge last are examined. */
const PASSING_RUNS_MAX = 60;
const CURVE_POINTS = 16;
/** How many times the steepest part of the curve is refined. */
const ZOOMS = 3;

export async function explain(input: ExplainInput): Promise<Explanation> {
  const { reproduction, pairs, trials, replay } = input;
  const { messages } = replay;
  const likely = (of: Reproduction, atNs: number) => likelihood(trials, of, atNs);
  const faults = reproduction.plan.ops.filter((op) => isFault(op, pairs));
  const baseline = await likely(reproduction, 0);
  const counterfactuals: Counterfactual[] = [];
  for (const fault of faults) {
    const ops = withoutFaults(reproduction.plan.ops, new Set([fault]), pairs);
    const less = { ...reproduction, plan: { ...reproduction.plan, ops } };
    const atNs = fault.timeNs;
    counterfactuals.push({
      fault,
      withIt: await likely(reproduction, atNs),
      without: await likely(less, atNs),
    });
  }
  const curve = await curveOf((atNs) => likely(reproduction, atNs), reproduction.plan.endNs ?? 0);
  const lost = (await tryChanges(input, lostChanges(messages))).filter(({ passes }) => passes);
  const decisive = lost.flatMap(({ change }) => (change.kind === 'lost' ? [change.message] : []));
  const changeResults = await tryChanges(input, otherChanges(input, messages, decisive));
  const remedies: Remedy[] = [];
  for (const { change } of changeResults.filter(isRemedy)) {
    const atNs = curve.find((moment) => share(moment) >= 1 / 2)?.atNs ?? 0;
    const remedied = changed(reproduction, change, pairs);
    const [without, withIt] = [await likely(reproduction, atNs), await likely(remedied, atNs)];
    remedies.push({ change, withIt, without });
  }
  return {
    baseline,
    counterfactuals,
    decisive,
    messageCount: messages.length,
    changeResults,
    remedies,
    nearestPassing: await nearestAmong(input, [...changeResults, ...lost]),
    curve,
    decided: steepest(curve),
  };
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
    candidates.push({ change, replay: await record(changed(reproduction, change, pairs)) });
  }
  return nearestPassingRun(replay, candidates, reproduction.scenario.concurrency);
}

async function likelihood(trials: Trials, of: Reproduction, atNs: number): Promise<Ratio> {
  const futures = Array.from({ length: RERUNS }, (_, i) => forked(of, atNs, i));
  const fails = await trials.tryAll(futures);
  return { failing: fails.filter(Boolean).length, futures: fails.length };
}

/** Evenly spaced at first, then repeatedly between the two points with the largest rise. */
async function curveOf(likely: (atNs: number) => Promise<Ratio>, endNs: number): Promise<CurvePoint[]> {
  let curve: CurvePoint[] = [];
  let [fromNs, toNs] = [0, endNs];
  for (let zoom = 0; zoom <= ZOOMS; zoom++) {
    for (let i = 0; i <= CURVE_POINTS; i++) {
      const atNs = Math.round(fromNs + ((toNs - fromNs) * i) / CURVE_POINTS);
      if (curve.some((moment) => moment.atNs === atNs)) continue;
      curve.push({ atNs, ...(await likely(atNs)) });
    }
    curve = curve.toSorted((a, b) => a.atNs - b.atNs);
    const step = steepest(curve);
    if (step === null || step.toNs - step.fromNs < CURVE_POINTS * NOISE_BUCKET_NS) break;
    [fromNs, toNs] = [step.fromNs, step.toNs];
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
