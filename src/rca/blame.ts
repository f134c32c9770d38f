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
import { type Comparison, Contrast, cluesOf, isCured, type Lead } from './blame/clues.ts';
import { type Neighbour, neighbourhoodOf } from './blame/neighbours.ts';
import { type Outcome, type Probe, type Site, type Way, wayOf } from './blame/probe.ts';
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
const PATCHES = { count: 1000, share: 0.5 };
const NARROW = { count: 20, share: 0.25 };
const NEARBY = { count: 40, share: 0.5 };
const ORIGINAL = { count: 16, share: 1 };
const BEGINNING = { ops: 150, ns: 3e9 };

export async function blame(
  { smallest: run, original, pairs, home }: BlameCase,
  probe: Probe,
): Promise<Blame> {
  const { neighbours, marks, pivot } = await neighbourhoodOf(run, pairs, probe);
  const [seen] = await probe([{ run, phasesNs: marks.map(({ timeNs }) => timeNs), pivot }], 1);
  if (seen?.fails !== true) return { leads: [], marks };
  const { spectrum = {}, ways = [], ...plain } = seen;
  const busy = beginningOf(original);
  const [ofBusy, long] = await probe([{ run: busy }, { run: original, phasesNs: [] }], 1);
  const contrast = new Contrast(spectrum, neighbours, long?.spectrum ?? {});
  const leads = ways.flatMap((way) => leadsOf(way, contrast, home));
  const likely = ranked(leads.filter(({ patch }) => patch !== null)).slice(0, PATCHES.count);
  const outcomes = await probe(
    likely.map(({ patch }) => ({ run, patch: patch! })),
    PATCHES.share,
  );
  for (const [i, patched] of outcomes.entries()) likely[i]!.tried = { patched, plain };
  const saving = leads.filter(({ tried }) => tried?.patched.isSound);
  await narrow(saving, run, probe);
  if (ofBusy !== undefined && long !== undefined) {
    const near = [...farthest(neighbours), { ...ofBusy, run: busy }];
    for (const [lead, all] of await compared(saving, { ...NEARBY, runs: near }, probe)) lead.nearby = all;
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

function leadsOf(way: Way, contrast: Contrast, home: string): Lead[] {
  const { site, isSo, hows } = way;
  const seen = contrast.cluesOf(way, site.within.file.startsWith(home));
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
async function narrow(saving: readonly Lead[], run: Reproduction, probe: Probe): Promise<void> {
  const tries = ranked(saving.filter(({ tried }) => !isCured(tried!)))
    .slice(0, NARROW.count)
    .flatMap((lead) => nodeIds(run.scenario.nodes).map((on) => ({ lead, patch: { ...lead.patch!, on } })));
  const outcomes = await probe(
    tries.map(({ patch }) => ({ run, patch })),
    NARROW.share,
  );
  for (const [i, patched] of outcomes.entries()) {
    const { lead, patch } = tries[i]!;
    const tried = { ...lead.tried!, patched };
    if (isCured(tried)) Object.assign(lead, { patch, tried });
  }
}

/** A shrunk run uses little of the system; this shows at small cost what else a patch breaks. */
function beginningOf(run: Reproduction): Reproduction {
  const ops = run.plan.ops.filter(({ timeNs }) => timeNs < BEGINNING.ns).slice(0, BEGINNING.ops);
  return { ...run, plan: { ...run.plan, ops, endNs: ops.at(-1)?.timeNs ?? 0 } };
}

/** Those that have least in common with the failing run, one of each verdict: luck does not reach so far. */
function farthest(all: readonly Neighbour[]): Neighbour[] {
  const far = all.filter(({ kind }) => kind !== 'idle').sort((a, b) => b.drift - a.drift);
  return [far.find(({ fails }) => fails), far.find(({ isSound }) => isSound)].flatMap((each) => each ?? []);
}

interface Step {
  readonly count: number;
  readonly share: number;
  /** Each with what it comes to without a patch. */
  readonly runs: readonly (Outcome & { readonly run: Reproduction })[];
}

/** The likeliest leads with their patch in each of the runs; those that time was up for are left out. */
async function compared(
  all: readonly Lead[],
  { count, share, runs }: Step,
  probe: Probe,
): Promise<[Lead, Comparison[]][]> {
  const leads = ranked(all).slice(0, count);
  const outcomes = await probe(
    leads.flatMap(({ patch }) => runs.map(({ run }) => ({ run, patch: patch! }))),
    share,
  );
  return leads
    .slice(0, Math.floor(outcomes.length / runs.length))
    .map((lead, i) => [lead, runs.map((plain, k) => ({ patched: outcomes[i * runs.length + k]!, plain }))]);
}
