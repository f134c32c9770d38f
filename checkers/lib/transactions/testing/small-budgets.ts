/** The step budget must not change a verdict, except where the verdict depends on the search for G-single. */
import type { Checker, History } from '../../../../src/index.ts';
import { contextOf } from '../../../testing/history.ts';
import { anomaliesRuledOut } from '../consistency-models.ts';

/** One model for each set of cycles that a model can forbid. */
const MODELS = [
  ...['read-uncommitted', 'read-committed', 'strong-session-read-committed', 'strong-read-committed'],
  ...['consistent-view', 'repeatable-read'],
  ...['snapshot-isolation', 'strong-session-snapshot-isolation', 'strong-snapshot-isolation'],
  ...['serializable', 'strong-session-serializable', 'strict-serializable'],
];
const BUDGETS = [0, 4];

/** Compares with the verdict under an ample budget, which the fuzzers compare with their references. */
export function wrongWithSmallBudgets(
  create: (options: { readonly consistencyModels: readonly string[] }) => Checker,
  history: History,
  { realtime }: { readonly realtime: boolean },
): string | undefined {
  for (const model of MODELS) {
    const checker = create({ consistencyModels: [model] });
    const ample = checker.check(history, contextOf({ realtime }));
    if (ample.stats?.components === 0) return undefined;
    const ruledOut = anomaliesRuledOut([model]);
    const mayGiveUp = ruledOut.has('G-single-item') && !ruledOut.has('G-nonadjacent-item');
    for (const stepsMax of BUDGETS) {
      const { valid, summary } = checker.check(history, contextOf({ realtime, stepsMax }));
      if (valid !== ample.valid && !(mayGiveUp && valid === 'unknown'))
        return `${valid} of ${model} within ${stepsMax} steps, and it should be ${ample.valid}: ${summary}`;
    }
  }
  return undefined;
}
