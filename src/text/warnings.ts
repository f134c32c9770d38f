/** The text of warnings, for one run and for many. */

import { mergedRecoveryNotes } from '../core/liveness/declared-bounds.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import { egressWarnings } from '../core/verdict/egress.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { isLivenessOnly } from '../core/verdict/warnings.ts';
import { type FaultCoverage, isMostlyDown } from '../views/coverage.ts';
import { recoveryWarnings } from '../views/recovery.ts';
import type { SeedResult, SoakResult } from '../views/seed.ts';
import { duration, grouped, verdictWord } from './format.ts';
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

/** Follows the warning about an outage if the system has one node. */
export const SINGLE_NODE_ADVICE =
  'it has only one node, so also use a --nemesis that lets the node respond, such as disconnect';

/** A run with a schedule gets its own advice, because it accepts no options that choose faults. */
export function scheduleAdvice(isSingleNode: boolean): string {
  return isSingleNode
    ? 'it has only one node, so also schedule a fault that lets the node respond, such as disconnect'
    : 'also schedule faults under which the system can respond';
}

export function outageText({ downMs, underFaultsMs }: Downtime): string {
  const share = `${Math.round((100 * downMs) / underFaultsMs)} % of the ${duration(underFaultsMs)} under faults`;
  return `the system was down for ${share} (recovery not counted), when clients could observe little`;
}

/** A test command may run for long and tolerates errors, so its completions do not show an outage. */
export function outageWarnings(downtime: Downtime, workload: string): string[] {
  return workload !== TEST_COMMANDS && isMostlyDown(downtime) ? [outageText(downtime)] : [];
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

/** A short soak of several workloads may end before its first power failure. */
export function openingWarnings({ valid, results, openingSeeds = 0, wallMs }: SoakResult): string[] {
  if (valid !== true || results.length >= openingSeeds) return [];
  const neededMs = (wallMs * openingSeeds) / results.length;
  return [
    'the soak ended before it had tried each basic kind of fault on every workload; ' +
      `that takes ${openingSeeds} seeds, or about ${duration(neededMs)} at this speed`,
  ];
}

/** Downtime counts over all seeds, because a soak samples some harsh seeds on purpose. */
export function soakWarnings(soak: SoakResult): string[] {
  const { valid, results, coverage, subject } = soak;
  const ofRecovery = recoveryWarnings(mergedRecoveryNotes(results));
  // A slow recovery in another seed may be a second bug.
  if (valid === false) return [...ofRecovery, ...seedEgressWarnings(results)];
  return [
    ...ofRecovery,
    ...openingWarnings(soak),
    ...seedWarnings(results),
    ...outageWarnings(coverage, subject.workload),
  ];
}
