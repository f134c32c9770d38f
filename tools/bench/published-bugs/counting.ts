/** Decides whether a soak has found a published bug, and not some failure that the fix leaves in place. */
import { wordsOf } from '../../../src/core/escaping/shell-word.ts';
import type { Row } from '../main.ts';
import type { Signature, Version } from './case.ts';

/** The fields of `test --json`, and of a seed of `soak --json`, that the benchmark reads. */
export interface RunOutput {
  readonly valid: boolean | 'unknown';
  readonly reasons: readonly string[];
  readonly anomalies: readonly { readonly type: string; readonly detail?: { readonly node?: string } }[];
  readonly reproduce: string;
}

export interface SoakOutput {
  readonly seeds: readonly RunOutput[];
  readonly cpuS: number;
}

/** Runs the commands of one build of faultline on one case. */
export interface Commands {
  /** The case has no fixed version and no safe setting, so only its signature identifies the bug. */
  readonly lacksFixed?: boolean;
  test(version: Version, args: readonly string[]): Promise<RunOutput>;
  /** Stops at the end of the budget, or at the first failure unless `keepsGoing` is set. */
  soakAffected(firstSeed: number, budgetS: number, keepsGoing: boolean): Promise<SoakOutput>;
  /** Runs the benchmark's first `count` seeds, and continues after failures. */
  soakFixed?(count: number): Promise<SoakOutput>;
}

export interface Measurement {
  readonly figures: Row['figures'];
  /** The failures behind the figures. */
  readonly notes: readonly string[];
}

export interface SearchResult {
  /** The command of the failure that counts, if there is one. */
  readonly reproduce?: string;
  readonly cpuS: number;
  readonly seeds: number;
  /** The commands of the failures that do not count. */
  readonly otherFailures: readonly string[];
}

export function hasSignature({ valid, anomalies }: RunOutput, { types, node, matches }: Signature): boolean {
  return (
    valid === false &&
    anomalies.some(
      (anomaly) =>
        types.includes(anomaly.type) &&
        (node === undefined || anomaly.detail?.node === node) &&
        (matches === undefined || new RegExp(matches).test(JSON.stringify(anomaly))),
    )
  );
}

/**
 * The fixed version first gets the scenario of the failure. Its timing differs, so that one run can miss a
 * failure that both versions have. It therefore also gets all seeds that the affected version has needed.
 */
async function failsWhenFixed(
  commands: Commands,
  signature: Signature,
  failure: RunOutput,
  seeds: number,
): Promise<boolean> {
  if (commands.lacksFixed) return false;
  const words = wordsOf(failure.reproduce);
  const rerun = await commands.test('fixed', words.slice(words.indexOf('test') + 1));
  if (hasSignature(rerun, signature)) return true;
  const soak = await commands.soakFixed?.(seeds);
  return soak?.seeds.some((seed) => hasSignature(seed, signature)) ?? false;
}

/**
 * Soaks the affected version until its first failure. If that is another bug, every new soak would stop at it
 * too, so a soak with `--keep-going` gets the rest of the budget. The fixed version's runs are not charged.
 */
export async function searchResult(
  commands: Commands,
  signature: Signature,
  { budgetS, firstSeed }: { readonly budgetS: number; readonly firstSeed: number },
): Promise<SearchResult> {
  const otherFailures: string[] = [];
  let cpuS = 0;
  let seeds = 0;
  for (const keepsGoing of [false, true]) {
    const soak = await commands.soakAffected(firstSeed + seeds, budgetS - cpuS, keepsGoing);
    cpuS += soak.cpuS;
    seeds += soak.seeds.length;
    // The second soak always ends at the budget, and lists the failures that it has confirmed by then.
    if (!keepsGoing && cpuS > budgetS) break;
    const failures = soak.seeds.filter(({ valid }) => valid === false);
    const suspect = failures.find((failure) => hasSignature(failure, signature));
    const isTheBug = suspect !== undefined && !(await failsWhenFixed(commands, signature, suspect, seeds));
    const others = isTheBug ? failures.slice(0, failures.indexOf(suspect)) : failures;
    otherFailures.push(...others.map(({ reproduce }) => reproduce));
    if (isTheBug) return { reproduce: suspect.reproduce, cpuS, seeds, otherFailures };
    // No failure can count once the fixed version has shown the signature.
    if (suspect !== undefined) break;
    // A real soak ends early if no further seed fits into its budget.
    if (failures.length === 0) break;
  }
  return { cpuS, seeds, otherFailures };
}
