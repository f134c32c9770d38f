/**
 * Keeps independent nemeses from holding a real system down. Each of them has a fault active about half of
 * the time, so together they seldom leave a gap that is long enough for a restart and an election. A system
 * that is down shows no anomaly, and unlike in the simulator its outage takes real time.
 *
 * Once the outages have used up their share of the round, all faults are healed. The nemeses start again
 * when the system has served for as long as it was down.
 */
import type { Context } from '../core/context.ts';
import type { GeneratorEvent, GeneratorLike } from '../core/generator.ts';
import type { Stretch } from '../core/generators/between.ts';
import { Combinator, isStep, type NoStep, type Step, sooner } from '../core/generators/combinator.ts';
import { lift } from '../core/generators/lift.ts';

/** The first outage may last this share of the round, so that a slow failover can finish. */
const FIRST_OUTAGE_RATIO = 0.2;
/** Any outage may last this long, or a nemesis interval. */
const OUTAGE_NS_MIN = 2e9;
const POLL_NS = 100e6;

export interface OutageLimitOptions {
  readonly round: Stretch;
  readonly intervalNs: number;
  /** Since when updates have been failing or waiting, or infinity. */
  unservedSinceNs(): number;
  /** The faults of all nemeses, for a system that has none. */
  faultsFrom(beginNs: number): GeneratorLike;
  healing(): GeneratorLike;
}

interface Injecting {
  readonly stage: 'injecting';
  readonly inner: Combinator | null;
  readonly limitNs: number;
  /** Infinity until the first fault. A slow start is not the nemeses' doing. */
  readonly firstFaultNs: number;
}

interface Healing {
  readonly stage: 'healing';
  readonly inner: Combinator | null;
  /** All states of one outage share this object, because the end of an outage is no event of a nemesis. */
  readonly outage: { readonly beginNs: number; endNs?: number };
}

class OutageLimit extends Combinator {
  readonly #options: OutageLimitOptions;
  readonly #state: Injecting | Healing;

  constructor(options: OutageLimitOptions, state: Injecting | Healing) {
    super();
    this.#options = options;
    this.#state = state;
  }

  op(context: Context): Step | NoStep {
    const state = this.#state;
    return state.stage === 'injecting' ? this.#inject(state, context) : this.#heal(state, context);
  }

  update(context: Context, event: GeneratorEvent): Combinator {
    return this.#with({ ...this.#state, inner: this.#state.inner?.update(context, event) ?? null });
  }

  #inject(state: Injecting, context: Context): Step | NoStep {
    const beginNs = Math.max(this.#options.unservedSinceNs(), state.firstFaultNs);
    if (context.timeNs - beginNs >= state.limitNs)
      return this.#heal(
        { stage: 'healing', inner: lift(this.#options.healing()), outage: { beginNs } },
        context,
      );
    const next = state.inner?.op(context) ?? null;
    if (!isStep(next)) return next === null ? null : sooner(next, context.timeNs + POLL_NS);
    const firstFaultNs = Math.min(state.firstFaultNs, next[0].timeNs);
    return [next[0], this.#with({ ...state, inner: next[1], firstFaultNs })];
  }

  #heal(state: Healing, context: Context): Step | NoStep {
    const { unservedSinceNs, faultsFrom, intervalNs } = this.#options;
    const { inner, outage } = state;
    const next = inner?.op(context) ?? null;
    if (next !== null) return isStep(next) ? [next[0], this.#with({ ...state, inner: next[1] })] : next;
    if (unservedSinceNs() > outage.beginNs) outage.endNs ??= context.timeNs;
    if (outage.endNs === undefined) return context.timeNs + POLL_NS;
    const resumeNs = 2 * outage.endNs - outage.beginNs;
    // The nemeses wait for one interval by themselves.
    return this.#inject(injecting(faultsFrom(resumeNs - intervalNs), intervalNs), context);
  }

  #with(state: Injecting | Healing): OutageLimit {
    return new OutageLimit(this.#options, state);
  }
}

function injecting(faults: GeneratorLike, limitNs: number): Injecting {
  return {
    stage: 'injecting',
    inner: lift(faults),
    limitNs: Math.max(limitNs, OUTAGE_NS_MIN),
    firstFaultNs: Infinity,
  };
}

/** The caller ends the round, and heals what is active then. */
export function withOutageLimit(options: OutageLimitOptions): GeneratorLike {
  const { round, intervalNs, faultsFrom } = options;
  const limitNs = Math.max(intervalNs, FIRST_OUTAGE_RATIO * (round.endNs - round.beginNs));
  return new OutageLimit(options, injecting(faultsFrom(round.beginNs), limitNs));
}
