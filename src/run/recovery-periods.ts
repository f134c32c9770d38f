/**
 * Lets one run go through several recovery periods, each of which counts from the last heal:
 *
 *   faults | load until 10 s | load until 20 s | final reads | load until 130 s | final reads
 *
 * A soak decides on each extension while the run is in progress (see `recovery-extension.ts`). The scenario
 * of the outcome lists those decisions, so a replay repeats them without asking any checker.
 */
import type { Context } from '../core/context.ts';
import type { GeneratorEvent, GeneratorLike } from '../core/generator.ts';
import { Combinator, isStep, type NoStep, type Step } from '../core/generators/combinator.ts';
import { lazy } from '../core/generators/lazy.ts';
import { lift } from '../core/generators/lift.ts';
import { phases } from '../core/generators/phases.ts';
import { lastRecovery, type RecoveryPeriod, type Scenario, withRecoveryPeriods } from '../core/scenario.ts';
import { NS_PER_S } from '../core/time.ts';
import type { MainPhase } from './main-phase.ts';

/** Final reads may outlast the next period, and some systems work off a backlog only under load. */
const RESUMED_LOAD_NS_MIN = 10 * NS_PER_S;

/** Returns the period with which the run so far continues, or undefined if the run needs no other. */
export type Extender = (hasFinalReads: boolean) => RecoveryPeriod | undefined;

interface Extension {
  readonly recoveryNs: number;
  readonly endNsMin: number;
}

/** The periods of a run in progress. All states of its generator share this object. */
export class RecoveryPeriods {
  readonly #given: Scenario;
  readonly #extender: Extender | undefined;
  readonly #periods: RecoveryPeriod[];
  /** By period. A generator is polled repeatedly, and must get the same decision each time. */
  readonly #beforeReads = new Map<number, Extension | undefined>();
  readonly #afterReads = new Map<number, Extension | undefined>();
  #index = 0;

  constructor(scenario: Scenario, extender?: Extender) {
    this.#given = scenario;
    this.#extender = extender;
    this.#periods = [...(scenario.earlierRecoveries ?? []), lastRecovery(scenario)];
  }

  /** The scenario that reproduces the run, with the extensions so far. */
  get scenario(): Scenario {
    const givenCount = 1 + (this.#given.earlierRecoveries?.length ?? 0);
    if (this.#periods.length === givenCount) return this.#given;
    return withRecoveryPeriods(this.#given, this.#periods);
  }

  get current(): RecoveryPeriod {
    return this.#periods[this.#index]!;
  }

  get isExtended(): boolean {
    return this.#index > 0;
  }

  hasEnded(index: number): boolean {
    return index < this.#index;
  }

  /** What follows the load of a period, or its final reads. */
  extensionAfter(index: number, hasFinalReads: boolean, nowNs: number): Extension | undefined {
    const decisions = hasFinalReads ? this.#afterReads : this.#beforeReads;
    if (!decisions.has(index)) decisions.set(index, this.#advance(hasFinalReads, nowNs));
    return decisions.get(index);
  }

  #advance(hasFinalReads: boolean, nowNs: number): Extension | undefined {
    if (this.#index === this.#periods.length - 1) {
      const next = this.#extender?.(hasFinalReads);
      if (next === undefined) return undefined;
      if (hasFinalReads) this.#periods[this.#index] = { ...this.current, hasFinalReads };
      this.#periods.push(next);
    }
    if (this.current.hasFinalReads && !hasFinalReads) return undefined;
    this.#index++;
    const endNsMin = hasFinalReads ? nowNs + RESUMED_LOAD_NS_MIN : 0;
    return { recoveryNs: this.current.recoveryS * NS_PER_S, endNsMin };
  }
}

export interface Ending {
  readonly periods: RecoveryPeriods;
  /** Null if the workload has none. */
  readonly finalReads: GeneratorLike;
  readonly areReadsRepeatable: boolean;
  /** For a real run; see `awaited-response.ts`. */
  readonly responseDueNs?: (() => number | undefined) | undefined;
  /** Until when the load of the first period continues, because of two leaders; see `step-down-wait.ts`. */
  readonly stepDownDueNs?: ((nowNs: number) => number | undefined) | undefined;
}

/** The main phase until the end of one period, and then all that follows it. */
class UntilPeriodEnds extends Combinator {
  readonly #main: MainPhase;
  readonly #ending: Ending;
  readonly #index: number;

  constructor(main: MainPhase, ending: Ending, index: number) {
    super();
    this.#main = main;
    this.#ending = ending;
    this.#index = index;
  }

  op(context: Context): Step | NoStep {
    const { periods, finalReads, areReadsRepeatable } = this.#ending;
    const next = periods.hasEnded(this.#index) ? null : this.#main.op(context);
    if (isStep(next)) return [next[0], this.#with(next[1] as MainPhase)];
    if (next !== null) return next;
    const waiting = periods.isExtended ? null : this.#awaitingStepDown(context);
    if (isStep(waiting)) return [waiting[0], this.#with(waiting[1] as MainPhase)];
    if (waiting !== null) return waiting;
    const dueNs = periods.hasEnded(this.#index) ? undefined : this.#ending.responseDueNs?.();
    if (dueNs !== undefined && context.timeNs < dueNs) return dueNs;
    // No barrier precedes this extension, because a gap in the load would make an outage look longer.
    const extended = this.#extended(false, context);
    const afterReads = areReadsRepeatable ? lazy((later) => this.#extended(true, later)) : null;
    return (extended ?? lift(phases(finalReads, afterReads)))?.op(context) ?? null;
  }

  update(context: Context, event: GeneratorEvent): Combinator {
    return this.#with(this.#main.update(context, event));
  }

  #with(main: MainPhase): UntilPeriodEnds {
    return main === this.#main ? this : new UntilPeriodEnds(main, this.#ending, this.#index);
  }

  #awaitingStepDown(context: Context): Step | NoStep {
    const { periods, stepDownDueNs } = this.#ending;
    const dueNs = stepDownDueNs?.(context.timeNs);
    if (dueNs === undefined) return null;
    return this.#main.extended(periods.current.recoveryS * NS_PER_S, dueNs).op(context);
  }

  #extended(hasFinalReads: boolean, { timeNs }: Context): UntilPeriodEnds | null {
    const extension = this.#ending.periods.extensionAfter(this.#index, hasFinalReads, timeNs);
    if (extension === undefined) return null;
    const main = this.#main.extended(extension.recoveryNs, extension.endNsMin);
    return new UntilPeriodEnds(main, this.#ending, this.#index + 1);
  }
}

export function withEnding(main: MainPhase, ending: Ending): GeneratorLike {
  return new UntilPeriodEnds(main, ending, 0);
}
