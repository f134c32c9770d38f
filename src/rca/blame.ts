/**
 * Which function of the target is to blame? First by looking: what does the failing run do that its passing
 * neighbours do not? Then by trying, the likeliest places first: a condition is forced, a step left out, a
 * result replaced (Zhang, Gupta and Gupta, ICSE 2006). Many such patches save one run by chance, or by
 * bringing the system to a halt; so those are tried on the neighbours too, and on the long run that was
 * shrunk.
 */
import type { FaultPair } from '../core/nemesis.ts';
import type { PlanOp } from '../core/plan.ts';
import type { Reproduction } from '../core/reproduction.ts';
import { nodeIds } from '../core/scenario.ts';
import { Contrast, cluesOf, type Lead } from './blame/clues.ts';
import { type Comparison, comparer, isCured } from './blame/comparison.ts';
import { type Neighbour, neighbourhoodOf } from './blame/neighbours.ts';
import {
  type Experiment,
  type Observed,
  type Outcome,
  type Patch,
  type Probe,
  type Site,
  type Way,
  wayOf,
} from './blame/probe.ts';
import { scoreOf } from './blame/weights.ts';

export interface BlameCase {
  readonly smallest: Reproduction;
  readonly original: Reproduction;
  readonly pairs: readonly FaultPair[];
  /** Folder of the target, with its last separator: what lies elsewhere is a library to it. */
  readonly home: string;
}

export interface Blame {
  /** The likeliest first; none where there was no time to look. */
  readonly leads: readonly Lead[];
  /** The operations with which phases 1, 2, … of predicates begin. */
  readonly marks: readonly PlanOp[];
}

/** Of each step: how many leads it follows at most, and its share of the time that is left. */
const PATCHES = { count: 1000, share: 0.4 };
const NARROW = { count: 20, share: 0.15 };
const BUSY = { count: 200, share: 0.5 };
const NEARBY = { count: 40, share: 0.3 };
const ORIGINAL = { count: 16, share: 1 };
/** A patch that makes so many times the steps is a storm, and no cure. */
const STORM = { times: 5, stepsMin: 200_000 };
const BEGINNING = { first: 30, more: 100, fromNs: 1.5e9, toNs: 3e9 };

export async function blame(
  { smallest: run, original, pairs, home }: BlameCase,
  probe: Probe,
): Promise<Blame> {
  const { neighbours, marks, pivot } = await neighbourhoodOf(run, pairs, probe);
  const beginning = beginningOf(original);
  const phasesNs = marks.map(({ timeNs }) => timeNs);
  const [seen, busy] = await probe(
    [
      { run, phasesNs, pivot },
      { run: beginning, phasesNs: [] },
    ],
    1,
  );
  if (seen?.fails !== true) return { leads: [], marks };
  const contrastWith = (long?: Observed) =>
    new Contrast(seen.spectrum!, neighbours, { long: long?.spectrum ?? {}, home });
  const early = contrastWith(busy);
  const leads = seen.ways!.flatMap((way) => leadsOf(way, early));
  const patchable = leads.filter(({ patch }) => patch !== null);
  for (const [lead, [one]] of await compared(patchable, { ...PATCHES, runs: [{ ...seen, run }] }, probe))
    lead.tried = one!;
  await narrow(leads, { ...seen, run }, probe);
  const saving = leads.filter(({ tried }) => tried?.patched.isSound);
  if (busy !== undefined) {
    const runs = [{ ...busy, run: beginning }];
    for (const [lead, [one]] of await compared(saving, { ...BUSY, runs }, probe)) lead.busy = one!;
  }
  const near = farthest(neighbours);
  for (const [lead, all] of await compared(saving, { ...NEARBY, runs: near }, probe)) lead.nearby = all;
  // Last, as it may take all the time that there is.
  const [long] = await probe([{ run: original, phasesNs: [] }], 1);
  if (long !== undefined) {
    const contrast = contrastWith(long);
    for (const lead of leads) lead.seen = contrast.cluesOf(lead.way);
    const runs = [{ ...long, run: original }];
    // There other nodes go wrong too.
    const general = saving.filter(({ patch }) => patch!.on === undefined);
    for (const [lead, [one]] of await compared(general, { ...ORIGINAL, runs }, probe)) lead.original = one!;
  }
  return { leads: ranked(leads), marks };
}

/** The first lead of each function. */
export function suspectsAmong<T>(leads: readonly T[], functionOf: (lead: T) => Site['within']): T[] {
  const first = new Map<string, T>();
  for (const lead of leads) {
    const { file, name } = functionOf(lead);
    if (!first.has(`${file} ${name}`)) first.set(`${file} ${name}`, lead);
  }
  return [...first.values()];
}

function leadsOf(way: Way, contrast: Contrast): Lead[] {
  const { site, isSo, hows } = way;
  const seen = contrast.cluesOf(way);
  const predicate = contrast.bestPredicate(wayOf(site.id, isSo));
  const patches = hows.length === 0 ? [null] : hows.map((how) => ({ site: site.id, how }));
  return patches.map((patch) => ({ way, patch, predicate, seen }));
}

function ranked(leads: readonly Lead[]): Lead[] {
  const scored = leads.map((lead) => ({ lead, score: scoreOf(cluesOf(lead)) }));
  return scored.sort((a, b) => b.score - a.score).map(({ lead }) => lead);
}

/**
 * A check that always says no leaves clients without answers; often it is enough that it does on one node.
 */
async function narrow(leads: readonly Lead[], plain: Plain, probe: Probe): Promise<void> {
  const patched = patching(plain);
  const compare = comparer(plain);
  const tries = ranked(leads.filter(({ tried }) => tried?.patched.fails === false && !isCured(tried)))
    .slice(0, NARROW.count)
    .flatMap((lead) =>
      nodeIds(plain.run.scenario.nodes).map((on) => ({ lead, patch: { ...lead.patch!, on } })),
    );
  const outcomes = await probe(
    tries.map(({ patch }) => patched(patch)),
    NARROW.share,
  );
  for (const [i, outcome] of outcomes.entries()) {
    const { lead, patch } = tries[i]!;
    const tried = compare(outcome);
    if (isCured(tried)) Object.assign(lead, { patch, tried });
  }
}

/**
 * A shrunk run uses little of the system; this shows at small cost what else a patch breaks. It has no
 * faults, and of the operations the first, which may set things up, and some from when all has settled.
 */
function beginningOf(run: Reproduction): Reproduction {
  const { first, more, fromNs, toNs } = BEGINNING;
  const all = run.plan.ops.filter(({ thread, timeNs }) => thread >= 0 && timeNs < toNs);
  const later = all.slice(first).filter(({ timeNs }) => timeNs >= fromNs);
  const ops = [...all.slice(0, first), ...later.slice(0, more)];
  return { ...run, plan: { ...run.plan, ops, endNs: ops.at(-1)?.timeNs ?? 0 } };
}

/** Those that have least in common with the failing run, one of each verdict: luck does not reach so far. */
function farthest(all: readonly Neighbour[]): Neighbour[] {
  const far = all.filter(({ kind }) => kind !== 'idle').sort((a, b) => b.drift - a.drift);
  return [far.find(({ fails }) => fails), far.find(({ isSound }) => isSound)].flatMap((each) => each ?? []);
}

/** A run with what it comes to without a patch. */
type Plain = Outcome & { readonly run: Reproduction };

function patching({ run, usage }: Plain): (patch: Patch) => Experiment {
  const stepsMax = STORM.stepsMin + STORM.times * usage.counts.reduce((sum, count) => sum + count, 0);
  return (patch) => ({ run, patch, stepsMax });
}

interface Step {
  readonly count: number;
  readonly share: number;
  readonly runs: readonly Plain[];
}

/** The likeliest leads with their patch in each of the runs; those that time was up for are left out. */
async function compared(
  all: readonly Lead[],
  { count, share, runs }: Step,
  probe: Probe,
): Promise<[Lead, Comparison[]][]> {
  if (runs.length === 0) return [];
  const leads = ranked(all).slice(0, count);
  const patchers = runs.map(patching);
  const comparers = runs.map(comparer);
  const outcomes = await probe(
    leads.flatMap(({ patch }) => patchers.map((patched) => patched(patch!))),
    share,
  );
  return leads
    .slice(0, Math.floor(outcomes.length / runs.length))
    .map((lead, i) => [lead, comparers.map((compare, k) => compare(outcomes[i * runs.length + k]!))]);
}
