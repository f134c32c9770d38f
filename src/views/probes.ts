/** A Compose project without test commands gets only probes, which summaries do not call operations. */
import { TEST_COMMANDS } from '../core/test-command.ts';
import type { Counts, RunResult } from '../core/verdict/run-result.ts';

/** The probes of a run by outcome; undefined if the run had real load. */
export function probesOf({ results }: Pick<RunResult, 'results'>): Counts | undefined {
  return results.find(({ checker }) => checker === TEST_COMMANDS)?.stats?.probeCounts as Counts | undefined;
}

/** The probes of all seeds; undefined if any seed had real load. */
export function probesOfAll(seeds: readonly { readonly probes?: Counts }[]): Counts | undefined {
  if (seeds.length === 0 || seeds.some(({ probes }) => probes === undefined)) return undefined;
  const total = (outcome: keyof Counts): number =>
    seeds.reduce((sum, { probes }) => sum + probes![outcome], 0);
  return { ok: total('ok'), fail: total('fail'), info: total('info') };
}
