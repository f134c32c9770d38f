/** Paces the clients' operations: at the rate of the scenario or its current round, and then more slowly. */
import type { Context } from '../core/context.ts';
import type { GeneratorEvent, GeneratorLike } from '../core/generator.ts';
import { Combinator, isStep, type NoStep, type Step } from '../core/generators/combinator.ts';
import { lazy } from '../core/generators/lazy.ts';
import { lift } from '../core/generators/lift.ts';
import { type Gap, Paced } from '../core/generators/paced.ts';
import { spaced } from '../core/generators/spaced.ts';
import type { Scenario } from '../core/scenario.ts';
import { NS_PER_S } from '../core/time.ts';
import type { Activity } from './adaptive/activity.ts';
import { adaptiveLoad } from './adaptive/load.ts';
import type { FittedRate } from './fitted-rate.ts';
import { loadSlowdown } from './held-fault.ts';
import type { RecoveryPeriods } from './recovery-periods.ts';
import type { RoundSequence } from './round-sequence.ts';
import type { ShortRecovery } from './short-recovery.ts';

/** What the pace may read of the run in progress. */
export interface LivePace {
  /** Set if the run, or one of its rounds, has a pace. */
  readonly activity?: Activity | undefined;
  readonly shortRecovery?: ShortRecovery | undefined;
  readonly fittedRate?: FittedRate | undefined;
  readonly periods?: RecoveryPeriods;
  readonly rounds?: RoundSequence | undefined;
}

export function pacedLoad(scenario: Scenario, load: GeneratorLike, live: LivePace): GeneratorLike {
  if (live.rounds !== undefined) return loadOfRounds(scenario, load, { ...live, rounds: live.rounds });
  const activity = scenario.pace === 'adaptive' ? live.activity : undefined;
  if (activity === undefined && scenario.recoveryRate === undefined)
    return paced(scenario, Infinity, load, live);
  // The time limit counts from the first operation, which waits until the servers are ready.
  return lazy(({ timeNs, random }) => {
    const endNs = timeNs + scenario.timeLimitS * NS_PER_S;
    const paceRest = (rest: GeneratorLike): GeneratorLike => paced(scenario, endNs, rest, live);
    if (activity === undefined) return paceRest(load);
    const meanGapNs = NS_PER_S / scenario.rate;
    return adaptiveLoad({ activity, meanGapNs, fittedRate: live.fittedRate, endNs, paceRest }, load, random);
  });
}

function paced(
  { rate: rateMax, recoveryRate, pace }: Scenario,
  endNs: number,
  load: GeneratorLike,
  { shortRecovery, fittedRate, periods, activity }: LivePace,
): GeneratorLike {
  const gapNsMax = (timeNs: number): number => {
    const rate = fittedRate?.current ?? rateMax;
    const gapNsAt = (wanted: number): number =>
      (2 * NS_PER_S) / Math.min(wanted, fittedRate?.overloadLimit ?? Infinity);
    if (periods?.isExtended) return gapNsAt(periods.current.recoveryRate ?? rate);
    if (recoveryRate === undefined) return Math.round((2 * NS_PER_S) / rate);
    return gapNsAt(timeNs < endNs ? rate : Math.max(recoveryRate, shortRecovery?.rateMin ?? 0));
  };
  const slowedGapNsMax = (timeNs: number): number =>
    Math.round(gapNsMax(timeNs) * loadSlowdown(activity!, timeNs));
  const slows = (): boolean => pace === 'failover' && activity !== undefined && !periods?.isExtended;
  const gapNs: Gap = (random, { timeNs }) => random.int((slows() ? slowedGapNsMax : gapNsMax)(timeNs));
  // At a constant rate, the gaps are exactly those of `stagger`, on which recorded seeds depend.
  return spaced({ firstNs: recoveryRate === undefined ? -Infinity : 0, gapNs }, load);
}

type RoundsPace = LivePace & { readonly rounds: RoundSequence };

function loadOfRounds(scenario: Scenario, load: GeneratorLike, live: RoundsPace): GeneratorLike {
  const { rounds, periods, fittedRate } = live;
  const restingRate = (): number => {
    if (periods?.isExtended) return periods.current.recoveryRate ?? scenario.rate;
    return Math.max(scenario.recoveryRate ?? scenario.rate, rounds.evidence.rateMin);
  };
  const gapNs: Gap = (random, { timeNs }) => {
    const rate = rounds.activeAt(timeNs)?.scenario.rate ?? restingRate();
    return random.int(Math.round((2 * NS_PER_S) / Math.min(rate, fittedRate?.current ?? Infinity)));
  };
  const paceRest = (rest: GeneratorLike): GeneratorLike => {
    const inner = lift(rest);
    return inner && new RoundsLoad(new Paced(gapNs, inner), live, paceRest);
  };
  return paceRest(load);
}

/** Hands the workload over to the adaptive pace for each round that has it, and gets it back afterwards. */
class RoundsLoad extends Combinator {
  readonly #paced: Paced;
  readonly #live: RoundsPace;
  readonly #paceRest: (rest: GeneratorLike) => GeneratorLike;

  constructor(load: Paced, live: RoundsPace, paceRest: (rest: GeneratorLike) => GeneratorLike) {
    super();
    this.#paced = load;
    this.#live = live;
    this.#paceRest = paceRest;
  }

  op(context: Context): Step | NoStep {
    const { rounds, activity, fittedRate } = this.#live;
    const round = rounds.activeAt(context.timeNs);
    if (round?.scenario.pace === 'adaptive') {
      const meanGapNs = NS_PER_S / round.scenario.rate;
      const options = {
        activity: activity!,
        meanGapNs,
        fittedRate,
        endNs: round.endNs,
        paceRest: this.#paceRest,
      };
      return lift(adaptiveLoad(options, this.#paced.inner, context.random))!.op(context);
    }
    const next = this.#paced.op(context);
    return isStep(next) ? [next[0], this.#with(next[1])] : next;
  }

  update(context: Context, event: GeneratorEvent): Combinator | null {
    return this.#with(this.#paced.update(context, event));
  }

  #with(load: Combinator | null): Combinator | null {
    if (load === this.#paced) return this;
    return load && new RoundsLoad(load as Paced, this.#live, this.#paceRest);
  }
}
