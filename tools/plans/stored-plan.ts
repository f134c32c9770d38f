/** Finds a short plan that shows a known failure, and checks whether a plan still shows it. */
import { Catalog } from '../../src/catalog.ts';
import type { Failure, Reproduction } from '../../src/core/reproduction.ts';
import { STATE_INVARIANTS } from '../../src/core/state-invariant.ts';
import type { CheckResult } from '../../src/core/verdict/verdict.ts';
import { pluginsOf, withUsedNemeses } from '../../src/engine/shrink.ts';
import { type ShrinkInput, shrink } from '../../src/rca/shrink.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { tryOut } from '../../src/run/trial.ts';
import { run } from '../../src/run.ts';
import { scenariosOf } from '../mutation/planted.ts';
import { readPlantedSeeds } from '../mutation/planted-seeds.ts';
import type { KnownFailure } from './known-failures.ts';

/**
 * A plan has to be short, but not minimal. The limit counts trials instead of seconds, so that every machine
 * generates the same plan.
 */
const TRIALS_MAX = 40;

const catalog = new Catalog();

/** The checker that has to report the failure. */
export async function checkerOf({ target, bug, invariant }: KnownFailure): Promise<string> {
  if (invariant !== undefined) return STATE_INVARIANTS;
  return (await catalog.findBug(await catalog.target(target), bug)).plugin.caughtBy;
}

/** True if the plan fails as required with the bug, and does not fail without it. */
export async function showsFailure(reproduction: Reproduction, known: KnownFailure): Promise<boolean> {
  return (
    reproduction.failure.checker === (await checkerOf(known)) &&
    (await tryOut(reproduction, catalog)).fails &&
    (await passesWithoutBug(reproduction))
  );
}

/** Soaks the bug and shrinks the first run that shows the failure. Returns null if no seed shows it. */
export async function findPlan(known: KnownFailure): Promise<Reproduction | null> {
  const { target, bug } = known;
  const { seeds = 1 } = readPlantedSeeds().find((each) => each.target === target && each.bug === bug) ?? {};
  for await (const scenario of scenariosOf({ target, bug }, seeds - 1)) {
    const outcome = await run({ scenario, catalog });
    const failure = await failureIn(outcome.results, known);
    if (failure === null) continue;
    const reproduction: Reproduction = { version: 1, scenario, plan: planOfRun(outcome, scenario), failure };
    const { nemeses, ...plugins } = await pluginsOf(reproduction, catalog);
    const shrunk = await shrink({ reproduction, ...plugins, trials: limitedTrials() });
    if (shrunk !== null) return withUsedNemeses(shrunk.reproduction, nemeses);
  }
  return null;
}

async function failureIn(results: readonly CheckResult[], known: KnownFailure): Promise<Failure | null> {
  const checker = await checkerOf(known);
  const anomaly = results
    .filter((result) => result.checker === checker)
    .flatMap(({ anomalies }) => anomalies)
    .find(({ type }) => known.invariant === undefined || type === known.invariant);
  return anomaly === undefined ? null : { checker, type: anomaly.type };
}

async function passesWithoutBug({ scenario, plan }: Reproduction): Promise<boolean> {
  return (await run({ scenario: { ...scenario, bug: null }, plan, catalog })).valid !== false;
}

/** Runs candidates in this process. A candidate that also fails without the bug is rejected. */
function limitedTrials(): ShrinkInput['trials'] {
  let trialCount = 0;
  return {
    get isOver() {
      return trialCount >= TRIALS_MAX;
    },
    async firstFailing(candidates) {
      let index = 0;
      for (const reproduction of candidates) {
        if (this.isOver) break;
        trialCount++;
        const trial = await tryOut(reproduction, catalog);
        if (trial.fails && (await passesWithoutBug(reproduction))) return { reproduction, trial, index };
        index++;
      }
      return null;
    },
  };
}
