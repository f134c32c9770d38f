/** Tries to refute the patches that fix the shrunk run, with the cheapest runs first. */
import { addsError, removesOutcome } from './disabled-feature.ts';
import { type Experiment, functionOf, type Outcome, type Patch, type Probe } from './experiment.ts';

/** A run with its outcome without a patch. */
export interface Baseline extends Outcome {
  readonly run: Experiment['run'];
}

/**
 * Variants dwell on the failure, where a fix replaces wrong responses with errors or waits for another node.
 * So with them a patch may lose more responses and change the timing, and is instead held to the branches of
 * its own function too.
 */
export type Sample = 'seeds' | 'variants';

export interface Baselines {
  /** Re-seeded copies of the shrunk run that fail. */
  readonly reruns: readonly Baseline[];
  /** A short run without faults. */
  readonly calm: Baseline;
  /** Independent runs, of which enough fail. */
  readonly seeds: readonly Baseline[];
  readonly sample: Sample;
  /** The patches are in code that only clients execute. */
  readonly isInClient: boolean;
}

export interface ConfirmedPatch extends Patch {
  /** Responses in the seeds, with the patch and without. */
  readonly responses: readonly [patched: number, plain: number];
  /** Branches of other functions that every seed takes without the patch, and none with it. */
  readonly lostBranches: number;
  /** About how many of those branches are taken much less often with it. */
  readonly harm: number;
}

export const SUSPECTS_MAX = 3;
/** Patches that are tried on the seeds. */
const FINALISTS_MAX: Readonly<Record<Sample, number>> = { seeds: 12, variants: 30 };
/** A halted system shows no anomaly, so a fix must preserve this share of the responses. */
const RESPONSES_KEPT = 0.95;
const RESPONSES_KEPT_IN_VARIANTS = 0.7;
/** The wrong responses of a shrunk run, which may be all that it has. */
const WITNESS_RESPONSES = 2;
const RESULTS_KEPT = 0.8;
const RESULTS_KEPT_BY_CLIENT = 0.98;
/** A patch that loses more branches disables a feature. One run may miss more of them by chance. */
const LOST_BRANCHES_MAX = 3;
const HARM_MARGIN = 1;
const LOST_IN_ONE_RUN_MAX = 20;
/** A patch that multiplies the number of steps by this much is a livelock, not a fix. */
const LIVELOCK = { times: 5, stepsMin: 200_000 };
const SCREENING_SHARE = 0.5;

export function patched({ run, steps }: Baseline, patch: Patch, detail?: 'coverage'): Experiment {
  return { run, patch, stepsMax: LIVELOCK.stepsMin + LIVELOCK.times * steps, ...(detail && { detail }) };
}

export function fixesShrunk(outcome: Outcome, plain: Outcome, sample: Sample): boolean {
  const excused = sample === 'seeds' ? 0 : WITNESS_RESPONSES;
  return outcome.isClean && outcome.responses + excused >= RESPONSES_KEPT * plain.responses;
}

/**
 * One patch per function, or with variants per line; the one that disables least comes first. With
 * seeds it stops at one more than can be shown.
 */
export async function confirmAll(probe: Probe, patches: readonly Patch[], baselines: Baselines) {
  const { sample } = baselines;
  const confirmed = new Map<string, ConfirmedPatch>();
  const keyOf = ({ site }: Patch) =>
    sample === 'seeds' ? functionOf(site) : `${site.within.file}:${site.line}`;
  let { survivors, isDone } = await screen(probe, patches, baselines);
  let finalists = 0;
  for (const patch of survivors) {
    const earlier = confirmed.get(keyOf(patch));
    if (earlier !== undefined && (sample === 'seeds' || earlier.harm < HARM_MARGIN)) continue;
    if ((sample === 'seeds' && confirmed.size > SUSPECTS_MAX) || finalists++ === FINALISTS_MAX[sample]) break;
    const verdict = await confirm(probe, patch, baselines);
    if (typeof verdict === 'object' && verdict.harm < (earlier?.harm ?? Infinity))
      confirmed.set(keyOf(patch), verdict);
    isDone &&= verdict !== 'no-time';
  }
  const all = [...confirmed.values()];
  const ranked = sample === 'seeds' ? all.sort((a, b) => a.lostBranches - b.lostBranches) : leastHarmful(all);
  return { confirmed: ranked, isDone };
}

/** Several patches usually pass the variants, most by disabling a step of the recovery. */
function leastHarmful(patches: readonly ConfirmedPatch[]): ConfirmedPatch[] {
  const ranked = patches.toSorted((a, b) => a.harm - b.harm);
  return ranked.filter(({ harm }) => harm <= ranked[0]!.harm + HARM_MARGIN).slice(0, SUSPECTS_MAX);
}

/** The patches that fix the reruns and spare the calm run; those that change it least come first. */
async function screen(probe: Probe, patches: readonly Patch[], baselines: Baselines) {
  const { reruns, calm, seeds, sample } = baselines;
  const scores = new Map<Patch, { lost: number; drift: number }>();
  const sparesCalm = (outcome: Outcome, patch: Patch): boolean => {
    const lost = missing(commonBranches([calm, ...seeds], patch, sample), outcome).length;
    scores.set(patch, { lost, drift: Math.abs(outcome.steps - calm.steps) });
    return spares(outcome, calm, sample) && lost <= LOST_IN_ONE_RUN_MAX;
  };
  let left = patches;
  let isDone = true;
  // With variants, most patches that got here have halted the system, which only the calm run shows.
  for (const run of sample === 'seeds' ? [...reruns, calm] : [calm, ...reruns]) {
    const kept: Patch[] = [];
    const isScored = sample === 'variants' && run === reruns[0];
    const experiments = left.map((patch) =>
      patched(run, patch, run === calm || isScored ? 'coverage' : undefined),
    );
    const isAll = await probe(experiments, SCREENING_SHARE, (outcome, i) => {
      if (isScored)
        scores.get(left[i]!)!.lost += missing(commonBranches([run], left[i]!, sample), outcome).length;
      if (run === calm ? sparesCalm(outcome, left[i]!) : outcome.isClean) kept.push(left[i]!);
      return false;
    });
    [left, isDone] = [kept, isDone && isAll];
  }
  const scored = left.map((patch) => ({ patch, ...scores.get(patch)! }));
  scored.sort((a, b) => a.lost - b.lost || a.drift - b.drift);
  return { survivors: scored.map(({ patch }) => patch), isDone };
}

/**
 * A fix changes no response of a correct run. In a failing one it may, but a patch that makes the responses
 * all alike has only blinded the checker.
 */
function spares(outcome: Outcome, calm: Outcome, sample: Sample): boolean {
  const [after, before] = [outcome.observed, calm.observed];
  if (after === undefined || before === undefined || !outcome.isClean) return false;
  const kept = sample === 'seeds' ? RESPONSES_KEPT : RESPONSES_KEPT_IN_VARIANTS;
  if (outcome.responses < kept * calm.responses || addsError({ plain: calm, patched: outcome })) return false;
  if (sample === 'variants') return after.results >= kept * before.results;
  return calm.isClean ? after.hash === before.hash : after.results >= RESULTS_KEPT * before.results;
}

async function confirm(
  probe: Probe,
  patch: Patch,
  { seeds, sample, isInClient }: Baselines,
): Promise<ConfirmedPatch | 'refuted' | 'no-time'> {
  const ordered = seeds.toSorted((a, b) => Number(a.isClean) - Number(b.isClean));
  const responses: [number, number] = [0, 0];
  const kept = sample === 'seeds' ? RESPONSES_KEPT : RESPONSES_KEPT_IN_VARIANTS;
  // Many passing variants never reach the code that the failure needs.
  let lost = commonBranches(sample === 'seeds' ? seeds : seeds.filter(({ fails }) => fails), patch, sample);
  const common = lost;
  const outcomes: Outcome[] = [];
  let isRefuted = false;
  const experiments = ordered.map((each) => patched(each, patch, 'coverage'));
  const isDone = await probe(experiments, 1, (outcome, i) => {
    outcomes.push(outcome);
    responses[0] += outcome.responses;
    responses[1] += ordered[i]!.responses;
    lost = missing(lost, outcome);
    // The first seeds get a margin, since a patched run meets its faults differently.
    const margin = i === ordered.length - 1 ? 0 : 1 / (1 + i) ** (sample === 'seeds' ? 2 : 1);
    isRefuted =
      !outcome.isClean ||
      disablesChecker(outcome, ordered[i]!, sample) ||
      (isInClient && !recordsAsMuch(outcome, ordered[i]!)) ||
      responses[0] < (kept - Math.sqrt(margin) / 2) * responses[1] ||
      lost.length > LOST_BRANCHES_MAX + margin * LOST_IN_ONE_RUN_MAX;
    return isRefuted;
  });
  if (!isDone) return 'no-time';
  if (isRefuted || removesOutcome(outcomes.map((each, i) => ({ plain: ordered[i]!, patched: each }))))
    return 'refuted';
  return { ...patch, responses, lostBranches: lost.length, harm: harmOf(common, outcomes, seeds) };
}

/** The squares discount the small drops that come with any change of timing. */
function harmOf(branches: readonly string[], after: readonly Outcome[], before: readonly Outcome[]): number {
  const countIn = (runs: readonly Outcome[], branch: string): number =>
    runs.reduce((sum, { coverage }) => sum + (coverage?.[branch] ?? 0), 0);
  const drops = branches.map((branch) => Math.max(0, 1 - countIn(after, branch) / countIn(before, branch)));
  return drops.reduce((sum, drop) => sum + drop ** 2, 0);
}

/** As when it removes a field that an invariant reads, so that the monitor throws. */
function disablesChecker(outcome: Outcome, plain: Outcome, sample: Sample): boolean {
  // These two only say that a variant's few operations did not succeed.
  const expected = sample === 'seeds' ? plain.undecided : [...plain.undecided, 'stats', 'availability'];
  return outcome.undecided.some((checker) => !expected.includes(checker));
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

/** The branches that all of these runs take, outside of the patched function or, with variants, site. */
function commonBranches(runs: readonly Outcome[], { site }: Patch, sample: Sample): string[] {
  const isOwn = (branch: string) =>
    sample === 'seeds' ? branch.startsWith(`${functionOf(site)} `) : branch.slice(0, -1) === site.id;
  const complete = runs.flatMap(({ coverage }) => (coverage === undefined ? [] : [coverage]));
  return Object.keys(complete[0] ?? {}).filter(
    (branch) => !isOwn(branch) && complete.every((coverage) => branch in coverage),
  );
}

function missing(branches: readonly string[], { coverage = {} }: Outcome): string[] {
  return branches.filter((branch) => !(branch in coverage));
}
