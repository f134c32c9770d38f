/** Tries to refute the patches that fix the shrunk run, with the cheapest runs first. */
import { type Experiment, functionOf, type Outcome, type Patch, type Probe } from './experiment.ts';

/** A run with its outcome without a patch. */
export interface Baseline extends Outcome {
  readonly run: Experiment['run'];
}

export interface Baselines {
  /** Re-seeded copies of the shrunk run that fail. */
  readonly reruns: readonly Baseline[];
  /** A short run without faults. */
  readonly calm: Baseline;
  /** Independent runs, of which enough fail. */
  readonly seeds: readonly Baseline[];
  /** The patches are in code that only clients execute. */
  readonly isInClient: boolean;
}

export interface ConfirmedPatch extends Patch {
  /** Responses in the seeds, with the patch and without. */
  readonly responses: readonly [patched: number, plain: number];
  /** Branches of other functions that every seed takes without the patch, and none with it. */
  readonly lostBranches: number;
}

export const SUSPECTS_MAX = 3;
/** Patches that are tried on the seeds. */
const FINALISTS_MAX = 12;
/** A halted system shows no anomaly, so a fix must preserve this share of the responses. */
const RESPONSES_KEPT = 0.95;
const RESULTS_KEPT = 0.8;
const RESULTS_KEPT_BY_CLIENT = 0.98;
/** A patch that loses more branches disables a feature. One run may miss more of them by chance. */
const LOST_BRANCHES_MAX = 3;
const LOST_IN_ONE_RUN_MAX = 20;
/** A patch that multiplies the number of steps by this much is a livelock, not a fix. */
const LIVELOCK = { times: 5, stepsMin: 200_000 };
const SCREENING_SHARE = 0.5;

export function patched({ run, steps }: Baseline, patch: Patch, detail?: 'coverage'): Experiment {
  return { run, patch, stepsMax: LIVELOCK.stepsMin + LIVELOCK.times * steps, ...(detail && { detail }) };
}

export function isFixed(outcome: Outcome, plain: Outcome): boolean {
  return outcome.isClean && outcome.responses >= RESPONSES_KEPT * plain.responses;
}

/** One patch per function. It stops at one more function than can be shown, or when the time is up. */
export async function confirmAll(probe: Probe, patches: readonly Patch[], baselines: Baselines) {
  const confirmed = new Map<string, ConfirmedPatch>();
  let { survivors, isDone } = await screen(probe, patches, baselines);
  let finalists = 0;
  for (const patch of survivors) {
    if (confirmed.has(functionOf(patch.site))) continue;
    if (confirmed.size > SUSPECTS_MAX || finalists++ === FINALISTS_MAX) break;
    const verdict = await confirm(probe, patch, baselines);
    if (typeof verdict === 'object') confirmed.set(functionOf(patch.site), verdict);
    isDone &&= verdict !== 'no-time';
  }
  return { confirmed: [...confirmed.values()], isDone };
}

/** The patches that fix the reruns and spare the calm run; those that change it least come first. */
async function screen(probe: Probe, patches: readonly Patch[], { reruns, calm, seeds }: Baselines) {
  let left = patches;
  let isDone = true;
  for (const rerun of reruns) {
    const kept: Patch[] = [];
    const experiments = left.map((patch) => patched(rerun, patch));
    const isAll = await probe(experiments, SCREENING_SHARE, (outcome, i) => {
      if (outcome.isClean) kept.push(left[i]!);
      return false;
    });
    [left, isDone] = [kept, isDone && isAll];
  }
  const scored: { patch: Patch; lost: number; drift: number }[] = [];
  const experiments = left.map((patch) => patched(calm, patch, 'coverage'));
  const isAll = await probe(experiments, SCREENING_SHARE, (outcome, i) => {
    const lost = missing(commonBranches([calm, ...seeds], left[i]!), outcome).length;
    if (spares(outcome, calm) && lost <= LOST_IN_ONE_RUN_MAX)
      scored.push({ patch: left[i]!, lost, drift: Math.abs(outcome.steps - calm.steps) });
    return false;
  });
  scored.sort((a, b) => a.lost - b.lost || a.drift - b.drift);
  return { survivors: scored.map(({ patch }) => patch), isDone: isDone && isAll };
}

/**
 * A fix changes no response of a correct run. In a failing one it may, but a patch that makes the responses
 * all alike has only blinded the checker.
 */
function spares(outcome: Outcome, calm: Outcome): boolean {
  const [after, before] = [outcome.observed, calm.observed];
  if (after === undefined || before === undefined || !isFixed(outcome, calm)) return false;
  return calm.isClean ? after.hash === before.hash : after.results >= RESULTS_KEPT * before.results;
}

async function confirm(
  probe: Probe,
  patch: Patch,
  { seeds, isInClient }: Baselines,
): Promise<ConfirmedPatch | 'refuted' | 'no-time'> {
  const ordered = seeds.toSorted((a, b) => Number(a.isClean) - Number(b.isClean));
  const responses: [number, number] = [0, 0];
  let lost = commonBranches(seeds, patch);
  let isRefuted = false;
  const experiments = ordered.map((each) => patched(each, patch, 'coverage'));
  const isDone = await probe(experiments, 1, (outcome, i) => {
    responses[0] += outcome.responses;
    responses[1] += ordered[i]!.responses;
    lost = missing(lost, outcome);
    // The first seeds get a margin, since a patched run meets its faults differently.
    const margin = i === ordered.length - 1 ? 0 : 1 / (1 + i) ** 2;
    isRefuted =
      !outcome.isClean ||
      disablesChecker(outcome, ordered[i]!) ||
      (isInClient && !recordsAsMuch(outcome, ordered[i]!)) ||
      responses[0] < (RESPONSES_KEPT - Math.sqrt(margin) / 2) * responses[1] ||
      lost.length > LOST_BRANCHES_MAX + margin * LOST_IN_ONE_RUN_MAX;
    return isRefuted;
  });
  if (!isDone) return 'no-time';
  return isRefuted ? 'refuted' : { ...patch, responses, lostBranches: lost.length };
}

/** As when it removes a field that an invariant reads, so that the monitor throws. */
function disablesChecker(outcome: Outcome, plain: Outcome): boolean {
  return outcome.undecided.some((checker) => !plain.undecided.includes(checker));
}

/**
 * A patched client that records less has withheld evidence from the checker. It may record something else,
 * even in a passing run, where the bug can have gone unnoticed.
 */
function recordsAsMuch({ observed: after }: Outcome, { observed: before }: Outcome): boolean {
  if (after === undefined || before === undefined) return false;
  const share = Math.min(after.results / before.results, after.chars / before.chars);
  return share >= RESULTS_KEPT_BY_CLIENT;
}

/** The branches that all of these runs take, outside of the patched function. */
function commonBranches(runs: readonly Outcome[], { site }: Patch): string[] {
  const own = `${functionOf(site)} `;
  const complete = runs.flatMap(({ coverage }) => (coverage === undefined ? [] : [coverage]));
  return Object.keys(complete[0] ?? {}).filter(
    (branch) => !branch.startsWith(own) && complete.every((coverage) => branch in coverage),
  );
}

function missing(branches: readonly string[], { coverage = {} }: Outcome): string[] {
  return branches.filter((branch) => !(branch in coverage));
}
