/** Searches simulated runs for a failure that was seen on a real system. */

import { BadInputError, FaultlineError } from '../../core/errors.ts';
import { type Failure, isSameFailure, withoutCrash } from '../../core/reproduction.ts';
import { type Scenario, SIMULATOR } from '../../core/scenario.ts';
import { assemble } from '../../run/assemble.ts';
import { isOptIn } from '../../run/capabilities.ts';
import { resolveScenario, type ScenarioInput } from '../../run/resolve.ts';
import { type SeedResult, totalsOf } from '../../views/seed.ts';
import { completeRun } from '../complete-run.ts';
import { type Context, inStep } from '../context.ts';
import { runSeeds, seedRange } from '../seeds/seed-loop.ts';
import { givenSettings } from '../shrink/rerunner.ts';
import type { TimeBudget } from '../time-budget.ts';

const SEEDS_MAX = 1000;
/** If no operation succeeds in this many seeds, the program needs something that is not simulated. */
const IDLE_SEEDS_MAX = 5;

export interface Search {
  /** Directory of a simulated run that fails in the same way, if one was found. */
  readonly found: string | null;
  readonly seeds: number;
  readonly simulatedMs: number;
  /** Reasons of the seeds that failed in another way. */
  readonly otherFailures: readonly string[];
}

export interface SearchRequest {
  readonly scenario: Scenario;
  readonly failure: Failure;
  readonly budget: TimeBudget;
  /** The share of the budget for running seeds. Storing the one that fails may take the rest. */
  readonly share: number;
  readonly jobs: number;
  readonly runsDir: string;
}

/**
 * Ends at the first seed that fails in the same way, with the budget, or if the target cannot be simulated.
 */
export async function searchSimulator(request: SearchRequest, context: Context): Promise<Search> {
  const { scenario, failure, budget, share, jobs, runsDir } = request;
  const results: SeedResult[] = [];
  const matches = ({ anomalies }: SeedResult) =>
    anomalies.some((each) => isSameFailure(each, withoutCrash(failure)));
  const tracker = context.observer.trackSeeds({ seeds: SEEDS_MAX, budgetMs: null });
  await runSeeds(
    {
      jobs: seedRange({ input: simulatedInput(scenario), seed: 0, open: 'sampled' }, SEEDS_MAX),
      execution: { kind: 'parallel', workers: jobs, ordered: true },
      deadline: budget.part(share).signal(),
      tracker,
      onOutcome(outcome) {
        if ('error' in outcome) {
          if (!(outcome.error instanceof FaultlineError)) throw outcome.error;
          context.observer.note(`the target does not run in the simulator: ${outcome.error.message}`);
          return true;
        }
        results.push(outcome.result);
        const neverWorks =
          results.length === IDLE_SEEDS_MAX && results.every(({ counts }) => counts.ok === 0);
        return matches(outcome.result) || neverWorks;
      },
    },
    context,
  ).finally(() => tracker.end());
  const match = results.find(matches);
  const run =
    match &&
    (await inStep('storing the simulated run', context, () =>
      completeRun({ scenario: match.scenario, runsDir, report: true }, budget.signal(), context),
    ));
  return {
    found: run?.dir ?? null,
    // A failing seed that there was no time to store must not count as one that passed.
    seeds: results.length - Number(run === null),
    simulatedMs: totalsOf(results).ownMs,
    otherFailures: results
      .filter((each) => each.valid === false && each !== match)
      .map(({ reasons }) => reasons[0]!),
  };
}

/** The same system under the same kinds of faults; timing and load are sampled per seed. */
export function simulatedInput(scenario: Scenario): ScenarioInput {
  // A real run that was stored without `testsFirstStart` had no sync before its load.
  const { target, workload, nemeses, bug, testsFirstStart = true } = scenario;
  // Settings may depend on the names of the nodes.
  const nodes = scenario.nodeNames === undefined ? {} : { nodes: scenario.nodes };
  const settings = givenSettings(scenario);
  return { target, workload, nemeses, bug, ...nodes, settings, testsFirstStart, on: SIMULATOR };
}

/** Whether the simulator supports the target and its faults, without the user's choice of it. */
export async function canSimulate(scenario: Scenario, { catalog }: Context): Promise<boolean> {
  try {
    const { target, deployment, workload } = await assemble(
      await resolveScenario(simulatedInput(scenario), catalog),
      catalog,
    );
    return !isOptIn({ target: target.plugin, deployment, workload: workload.name });
  } catch (thrown) {
    if (thrown instanceof BadInputError) return false;
    throw thrown;
  }
}
