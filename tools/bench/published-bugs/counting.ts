/** Decides whether a soak has found a published bug, and not some failure that the fix leaves in place. */
import { wordsOf } from '../../../src/core/escaping/shell-word.ts';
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
  test(version: Version, args: readonly string[]): Promise<RunOutput>;
  /** Stops at the first failure, or at the end of the budget. */
  soakAffected(firstSeed: number, budgetS: number): Promise<SoakOutput>;
  /** Runs the benchmark's first `count` seeds, and continues after failures. */
  soakFixed(count: number): Promise<SoakOutput>;
}

export interface SearchResult {
  /** The command of the failure that counts, if there is one. */
  readonly reproduce?: string;
  readonly cpuS: number;
  readonly seeds: number;
  /** The commands of the failures that do not count. */
  readonly otherFailures: readonly string[];
}

export function hasSignature({ valid, anomalies }: RunOutput, { types, node }: Signature): boolean {
  return (
    valid === false &&
    anomalies.some(
      ({ type, detail }) => types.includes(type) && (node === undefined || detail?.node === node),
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
  const words = wordsOf(failure.reproduce);
  const rerun = await commands.test('fixed', words.slice(words.indexOf('test') + 1));
  if (hasSignature(rerun, signature)) return true;
  const soak = await commands.soakFixed(seeds);
  return soak.seeds.some((seed) => hasSignature(seed, signature));
}

/**
 * Soaks the affected version until a failure counts. After any other failure, a new soak continues with the
 * next seed and the rest of the budget. The runs of the fixed version are not charged.
 */
export async function searchResult(
  commands: Commands,
  signature: Signature,
  { budgetS, firstSeed }: { readonly budgetS: number; readonly firstSeed: number },
): Promise<SearchResult> {
  const otherFailures: string[] = [];
  let cpuS = 0;
  let seeds = 0;
  while (cpuS < budgetS) {
    const soak = await commands.soakAffected(firstSeed + seeds, budgetS - cpuS);
    cpuS += soak.cpuS;
    seeds += soak.seeds.length;
    const failure = soak.seeds.find(({ valid }) => valid === false);
    if (failure === undefined || cpuS > budgetS) break;
    const isTheBug =
      hasSignature(failure, signature) && !(await failsWhenFixed(commands, signature, failure, seeds));
    if (isTheBug) return { reproduce: failure.reproduce, cpuS, seeds, otherFailures };
    otherFailures.push(failure.reproduce);
  }
  return { cpuS, seeds, otherFailures };
}
