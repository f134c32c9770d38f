/**
 * The one summary of a set of seeds. `test`, `soak`, each test case of a suite, a replay on a real deployment
 * and the library all make it, and every output renders it.
 */
import { mergedRecoveryNotes, type RecoveryNotes } from '../core/liveness/declared-bounds.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import {
  accompaniesFailure,
  type Warned,
  type Warning,
  warning,
  warningFields,
  warningKey,
  warningsIn,
} from '../core/warnings/warning.ts';
import { grouped } from '../core/wording.ts';
import { type Downtime, downtimeWarnings, egressWarnings, recoveryWarnings } from './run-warnings.ts';
import { missedRecipes, type SearchSummary, untriedRecipes } from './search.ts';
import type { SeedResult } from './seed.ts';

export interface SeedsSummary extends RecoveryNotes {
  readonly valid: Verdict;
  readonly warnings: readonly string[];
  readonly warningDetails: readonly Warning[];
}

type Seed = Warned &
  RecoveryNotes &
  Pick<SeedResult, 'seed' | 'scenario' | 'egress' | 'servedFewWrites' | 'reproduce'>;

export interface SeedSet {
  readonly valid: Verdict;
  readonly seeds: readonly Seed[];
  /** Over all seeds, because a soak samples some harsh seeds on purpose. */
  readonly downtime?: Downtime;
  /** faultline chose the faults itself. */
  readonly drawsFaults?: boolean | undefined;
  readonly search?: SearchSummary | undefined;
  /** Set for a soak, which chooses how much it tests: its successful operations and effective faults. */
  readonly effort?: { readonly operations: number; readonly faults: number };
  /** Warnings that come from no seed that counts. */
  readonly others?: readonly Warning[];
}

export function summarizeSeeds(set: SeedSet): SeedsSummary {
  const { valid, seeds, downtime, drawsFaults = false, others = [] } = set;
  const notes = mergedRecoveryNotes(seeds);
  const applies = (each: Warning): boolean => valid !== false || accompaniesFailure(each);
  const ofSeeds = seeds.map((each) => ({
    name: `seed ${each.seed}`,
    warnings: ownWarnings(each).filter(applies),
  }));
  const fewWrites = fewWritesWarnings(seeds);
  const ofSet = [
    ...effortWarnings(set, fewWrites.length > 0),
    ...fewWrites,
    ...searchWarnings(set),
    ...others,
  ];
  // For a declared leader, the verdict says that failover was not tested.
  const isInVerdict = valid === 'unknown' && notes.untestedFailover?.isDeclared === true;
  const ofRecovery = recoveryWarnings(isInVerdict ? { ...notes, untestedFailover: undefined } : notes);
  const ofDowntime = downtime === undefined || drawsFaults ? [] : downtimeWarnings(downtime, seeds);
  return {
    valid,
    ...notes,
    ...warningFields([...ofRecovery, ...ofSet, ...mergedWarnings(ofSeeds), ...ofDowntime].filter(applies)),
  };
}

/** The summary of runs that each have a result of their own. */
export function summarizeRuns(valid: Verdict, runs: readonly RunResult[]): SeedsSummary {
  return summarizeSeeds({ valid, seeds: runs.map((run) => ({ ...run, seed: run.scenario.seed })) });
}

/** The warnings about recoveries are made again from the notes of all seeds. */
function ownWarnings(seed: Seed): Warning[] {
  // A seed that an older release has stored has these facts as data, but its warnings only as text.
  const warningDetails = seed.warningDetails ?? [...egressWarnings(seed.egress), ...recoveryWarnings(seed)];
  return warningsIn({ ...seed, warningDetails }).filter(
    ({ code }) => code !== 'slow-recovery' && code !== 'untested-bound' && code !== 'untested-failover',
  );
}

/**
 * Keeps the first warning of each code and subject. Its message then names its run, unless every run has
 * exactly that warning.
 */
export function mergedWarnings(
  runs: readonly { readonly name: string; readonly warnings: readonly Warning[] }[],
): Warning[] {
  const kinds = new Map<string, { name: string; first: Warning; owners: Set<number>; isUniform: boolean }>();
  for (const [index, { name, warnings }] of runs.entries()) {
    for (const each of warnings) {
      const kind = kinds.get(warningKey(each)) ?? { name, first: each, owners: new Set(), isUniform: true };
      kind.owners.add(index);
      kind.isUniform &&= each.message === kind.first.message;
      kinds.set(warningKey(each), kind);
    }
  }
  return [...kinds.values()].map(({ name, first, owners: { size }, isUniform }) => {
    if (isUniform && size === runs.length) return first;
    return {
      ...first,
      message: `${name}${size === 1 ? '' : ` and ${grouped(size - 1)} more`}: ${first.message}`,
    };
  });
}

/** A valid soak has tested little without a fault, with few writes, or with under half of its recipes. */
function effortWarnings({ valid, effort, search }: SeedSet, hasFewWrites: boolean): Warning[] {
  if (valid !== true || effort === undefined) return [];
  const isShort = 2 * untriedRecipes(search).length > (search?.recipes.length ?? 0);
  return effort.faults === 0 || hasFewWrites || isShort ? [warning('little-tested', effort)] : [];
}

/** A soak draws some harsh seeds on purpose, so only their share tells that it has tested little. */
function fewWritesWarnings(all: readonly Seed[]): Warning[] {
  const seeds = all.filter(({ servedFewWrites }) => servedFewWrites).length;
  if (seeds === 0) return [];
  const seedsWithFaults = all.filter(({ scenario }) => scenario.nemeses.length > 0).length;
  return 2 * seeds < seedsWithFaults ? [] : [warning('few-writes', { seeds, seedsWithFaults })];
}

function searchWarnings({ valid, search, seeds }: SeedSet): Warning[] {
  // The user may otherwise take the verdict for one about all the recipes that were named.
  const inapplicable = (search?.named?.inapplicable ?? []).map(({ name: subject, reason }) =>
    warning('recipe-inapplicable', { subject, reason }),
  );
  const missed = missedRecipes(search).flatMap(({ name, missedPurpose = [] }) =>
    missedPurpose.map(({ workload, seed, gap }) => {
      const command = seeds.find((each) => each.seed === seed)?.reproduce;
      return warning('recipe-missed-purpose', { subject: `${name} for ${workload}`, seed, gap, command });
    }),
  );
  // A short soak of services may end before its first power failure.
  const recipes = untriedRecipes(search).map(({ name }) => name);
  const isShort = valid === true && recipes.length > 0 && Boolean(search?.topology?.dependencies.length);
  return [...inapplicable, ...missed, ...(isShort ? [warning('recipes-untried', { recipes })] : [])];
}
