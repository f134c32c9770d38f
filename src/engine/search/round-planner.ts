/**
 * Decides how many recipes share one cluster. A boot tests nothing, so a seed gets further rounds until they
 * are expected to cost three times as much as its boot.
 *
 * Take a simulated cluster whose boot has 80,000 events, and whose rounds have about 50,000. Each of its
 * seeds gets five rounds. A service whose boot has 2,000 events gets one round, and so a new cluster for each
 * recipe. That is the better test where it is cheap: a later restart may repair what an earlier fault has
 * broken, and each cluster draws its own settings.
 *
 * On a real deployment the cost is wall time, and the boot includes the last recovery and the final reads.
 */

import { endsBeforeTimeLimit } from '../../core/scenario.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { type LoadedTarget, traitsOf } from '../../target/kinds.ts';
import { type SeedResult, testedMs } from '../../views/seed.ts';
import { isTimeLimitOpen } from '../seeds/shorter-run.ts';
import { expectedRoundS, OVERHEAD_S } from './real-deployment.ts';
import type { Recipe } from './recipe.ts';

/** The number of rounds of each seed, or `fitted` for as many as its boot justifies. */
export type RoundsPerSeed = number | 'fitted';

const TESTED_PER_BOOT = 3;
/** Each check between two rounds reads the whole history, and the reproduce command lists every round. */
const FITTED_ROUNDS_MAX = 12;

export interface PlannerOptions {
  readonly roundsPerSeed: RoundsPerSeed;
  readonly isReal: boolean;
  /** Only for a real search. */
  readonly budget?: { readonly leftMs: number } | undefined;
}

export class RoundPlanner {
  readonly #options: PlannerOptions;
  /** The cheapest boot so far. The first real one also builds images and checks the client. */
  #bootCost = Infinity;
  /** What the simulated seeds have cost after their boots, and what their recipes declare. */
  #testedCost = 0;
  #declaredCost = 0;

  constructor(options: PlannerOptions) {
    this.#options = options;
  }

  /** `recipes` are those that the seed has run. */
  add(result: SeedResult, wallMs: number, recipes: readonly Recipe[]): void {
    const { events = 0, bootEvents, scenario } = result;
    if (result.counts.ok === 0) return;
    if (this.#options.isReal) {
      // Only a seed whose faults last until its time limit shows what the recovery adds.
      if (scenario.nemeses.length === 0 || endsBeforeTimeLimit(scenario)) return;
      this.#bootCost = Math.min(this.#bootCost, Math.max(0, wallMs - testedMs(result)) / 1000);
    } else if (bootEvents !== undefined) {
      this.#bootCost = Math.min(this.#bootCost, bootEvents);
      this.#testedCost += events - bootEvents;
      for (const { cost } of recipes) this.#declaredCost += cost;
    }
  }

  /** Whether a seed with these rounds should get another. */
  wantsMore(planned: readonly Recipe[], failoverS: number): boolean {
    const { roundsPerSeed, isReal, budget } = this.#options;
    if (roundsPerSeed !== 'fitted') return planned.length < roundsPerSeed;
    if (planned.length >= FITTED_ROUNDS_MAX) return false;
    if (!isReal) {
      const declared = planned.reduce((sum, { cost }) => sum + cost, 0);
      return declared * this.#testedCost < TESTED_PER_BOOT * this.#bootCost * this.#declaredCost;
    }
    // A recipe is much shorter as a round than as a seed, so two rounds try more in less time.
    if (planned.length === 1) return true;
    const [testedS, bootS] = [plannedS(planned, failoverS), this.#realBootS];
    const restS = (budget?.leftMs ?? Infinity) / 1000 - bootS - testedS;
    // The rest of the budget goes to this seed if another would spend most of it on its boot.
    return testedS < TESTED_PER_BOOT * bootS || restS < 2 * bootS;
  }

  /** Whether a real seed with these rounds could begin the last of them within the budget. */
  fits(rounds: readonly Recipe[], failoverS: number): boolean {
    return plannedS(rounds, failoverS) <= (this.#options.budget?.leftMs ?? Infinity) / 1000;
  }

  get #realBootS(): number {
    return this.#bootCost === Infinity ? OVERHEAD_S : this.#bootCost;
  }
}

function plannedS(rounds: readonly Recipe[], failoverS: number): number {
  return rounds.reduce((sum, recipe) => sum + expectedRoundS(recipe, failoverS), 0);
}

/** The user's time limit is that of a seed, and a schedule or a rotation has its own order of faults. */
export function allowsRounds(input: ScenarioInput, target: LoadedTarget): boolean {
  return isTimeLimitOpen(input) && input.opLimit === undefined && !traitsOf(target).hasOwnPace;
}

/**
 * The checks of a seed without faults, and the measurement of a failover, apply to a whole run. The clients'
 * timeout is the same in all rounds, so a recipe that needs a long one shares only with its like.
 */
export function canShareCluster(first: Recipe, next: Recipe): boolean {
  const isRound = ({ isFaultFree, isAlone }: Recipe): boolean => !isFaultFree && !isAlone;
  return isRound(first) && isRound(next) && first.loads[0]?.opTimeoutS === next.loads[0]?.opTimeoutS;
}
