/** The text of warnings, for one run and for many. */

import { mergedRecoveryNotes } from '../core/liveness/declared-bounds.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import { egressWarnings } from '../core/verdict/egress.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { isLivenessOnly } from '../core/verdict/warnings.ts';
import { type FaultCoverage, isMostlyDown } from '../views/coverage.ts';
import { recoveryWarnings } from '../views/recovery.ts';
import { inapplicableText, missedRecipes, untriedRecipes } from '../views/search.ts';
import type { SeedResult, SoakResult } from '../views/seed.ts';
import { grouped, plural, verdictWord } from './format.ts';
import type { Painter } from './painter.ts';

type Downtime = Pick<FaultCoverage, 'downMs' | 'underFaultsMs'>;

interface Warned {
  readonly warnings?: readonly string[] | undefined;
}

/** `VALID`, or `VALID (liveness only)` if none of the runs checked more than that. */
export function qualifiedVerdict(valid: Verdict, runs: readonly Warned[]): string {
  const isLimited =
    valid === true && runs.length > 0 && runs.every(({ warnings }) => isLivenessOnly(warnings));
  return `${verdictWord(valid)}${isLimited ? ' (liveness only)' : ''}`;
}

export function warningLines(warnings: readonly string[], paint: Painter): string[] {
  return warnings.map((warning) => `  ${paint.verdict('warning', 'unknown')}: ${warning}`);
}

/** The facts about a run, or about all seeds, that decide what the user can do about downtime. */
export interface OutageTraits {
  readonly isSingleNode?: boolean;
  readonly hasSchedule?: boolean;
  readonly hasOneFault?: boolean;
  readonly hasOneNemesis?: boolean;
  /** `--nemesis-targets one` was given. */
  readonly hasOneVictim?: boolean;
  /** faultline chose the faults itself. */
  readonly drawsFaults?: boolean;
  /** The load consists of probes or test commands, whose completions do not show an outage. */
  readonly isProbing?: boolean;
}

export function outageTraits(runs: readonly Pick<SeedResult, 'scenario'>[]): OutageTraits {
  return {
    isSingleNode: runs.every(({ scenario }) => scenario.nodes === 1),
    hasSchedule: runs.every(({ scenario }) => scenario.schedule !== undefined),
    hasOneNemesis: runs.every(({ scenario }) => scenario.nemeses?.length === 1),
    hasOneVictim: runs.every(({ scenario }) => scenario.nemesisTargets?.includes('one')),
    isProbing: runs.every(({ scenario }) => scenario.workload === TEST_COMMANDS),
  };
}

/**
 * The finding and its advice, or nothing if the user has nothing to improve: a single node is expected to be
 * down during its faults, and a soak draws some harsh faults on purpose.
 */
export function outageClauses(downtime: Downtime, traits: OutageTraits): string[] {
  if (!isMostlyDown(downtime) || traits.isSingleNode || traits.drawsFaults || traits.isProbing) return [];
  const percent = Math.round((100 * downtime.downMs) / downtime.underFaultsMs);
  return [
    `the system was down for ${percent} % of the time under faults, which can hide wrong responses;`,
    `if it has replicas, ${outageAdvice(traits)}`,
  ];
}

function outageAdvice({ hasSchedule, hasOneFault, hasOneNemesis, hasOneVictim }: OutageTraits): string {
  // A run with a schedule accepts no options that choose faults.
  if (hasSchedule) return 'also schedule faults that hit only one node and outlast a failover';
  if (hasOneFault) return 'raise --time-limit, because the run had only one fault';
  const untried = [hasOneNemesis ? [] : 'a single --nemesis', hasOneVictim ? [] : '--nemesis-targets one']
    .flat()
    .join(', ');
  return `also try ${untried && `${untried} and `}a longer --nemesis-interval`;
}

export function outageWarnings(downtime: Downtime, traits: OutageTraits): string[] {
  const clauses = outageClauses(downtime, traits);
  return clauses.length === 0 ? [] : [clauses.join(' ')];
}

/** Downtime counts over all seeds, because a soak samples some harsh seeds on purpose. */
export function soakOutageWarnings({ coverage, results, drawsFaults = false }: SoakResult): string[] {
  return outageWarnings(coverage, { ...outageTraits(results), drawsFaults });
}

/** The warning without its numbers. */
export function warningKind(text: string): string {
  return text.replace(/^seed \d+( and \S+ more)?: /, '').replace(/(\d[\d,.]*( (ms|s|min|h)\b)? ?)+/g, '#');
}

/**
 * Merges warnings that differ only in their numbers. The first of each kind is quoted with the name of its
 * run, unless every run has exactly that warning.
 */
export function mergedWarnings(runs: readonly (Warned & { readonly name: string })[]): string[] {
  const kinds = new Map<string, { name: string; text: string; owners: Set<number>; isUniform: boolean }>();
  for (const [index, { name, warnings = [] }] of runs.entries()) {
    for (const text of warnings) {
      const key = warningKind(text);
      const kind = kinds.get(key) ?? { name, text, owners: new Set(), isUniform: true };
      kind.owners.add(index);
      kind.isUniform &&= text === kind.text;
      kinds.set(key, kind);
    }
  }
  return [...kinds.values()].map(({ name, text, owners: { size }, isUniform }) => {
    if (isUniform && size === runs.length) return text;
    return `${name}${size === 1 ? '' : ` and ${grouped(size - 1)} more`}: ${text}`;
  });
}

export function seedWarnings(seeds: readonly Pick<SeedResult, 'seed' | 'warnings'>[]): string[] {
  return mergedWarnings(seeds.map(({ seed, warnings }) => ({ name: `seed ${seed}`, warnings })));
}

/** Those of the seeds' warnings that an invalid soak shows too. */
export function seedEgressWarnings(seeds: readonly Pick<SeedResult, 'seed' | 'egress'>[]): string[] {
  return seedWarnings(seeds.map(({ seed, egress }) => ({ seed, warnings: egressWarnings(egress) })));
}

/** A short soak of services may end before its first power failure. The headline counts these recipes. */
function untriedWarnings({ valid, search }: SoakResult): string[] {
  const names = untriedRecipes(search).map(({ name }) => name);
  if (valid !== true || names.length === 0 || !search?.topology?.dependencies.length) return [];
  return [`the soak ended before it had tried these recipes: ${names.join(', ')}; run more seeds`];
}

/** A soak draws some harsh seeds on purpose, so only their share tells that it has tested little. */
export function fewWritesWarnings({ valid, results }: SoakResult): string[] {
  const { length } = results.filter(({ servedFewWrites }) => servedFewWrites);
  if (valid === false || length === 0) return [];
  const withFaults = results.filter(({ scenario }) => scenario.nemeses.length > 0).length;
  if (2 * length < withFaults) return [];
  return [
    `in ${grouped(length)} of ${plural(withFaults, 'seed')} with faults, hardly a write succeeded before ` +
      'the recovery, so little was tested; if the system starts slowly, run more seeds or pass --load-delay',
  ];
}

/** The user may otherwise take the verdict for one about all the recipes that were named. */
export function inapplicableWarnings({ valid, search }: SoakResult): string[] {
  const { inapplicable = [] } = search?.named ?? {};
  return valid === false ? [] : inapplicable.map((each) => `the recipe ${inapplicableText(each)}`);
}

/** A checker's advice applies to the command of one seed, because options of the load rule out the recipe. */
export function missedPurposeWarnings({ valid, search, results }: SoakResult): string[] {
  if (valid === false) return [];
  return missedRecipes(search).flatMap(({ name, missedPurpose = [] }) =>
    missedPurpose.map(({ workload, seed, gap }) => {
      const command = results.find((each) => each.seed === seed)?.reproduce;
      const advice = command === undefined ? '' : `; to test more, adjust this command: ${command}`;
      return `the recipe ${name} does not count as run for ${workload}: in seed ${seed}, ${gap}${advice}`;
    }),
  );
}

export function soakWarnings(soak: SoakResult): string[] {
  const { valid, results } = soak;
  const ofRecovery = recoveryWarnings(mergedRecoveryNotes(results));
  // A slow recovery in another seed may be a second bug.
  if (valid === false) return [...ofRecovery, ...seedEgressWarnings(results)];
  return [
    ...ofRecovery,
    ...fewWritesWarnings(soak),
    ...inapplicableWarnings(soak),
    ...missedPurposeWarnings(soak),
    ...untriedWarnings(soak),
    ...seedWarnings(results),
    ...(soak.droppedWarnings ?? []),
    ...soakOutageWarnings(soak),
  ];
}
