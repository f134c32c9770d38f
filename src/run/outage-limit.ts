/**
 * Keeps nemeses from holding a real system down. Each of them has a fault active about half of the time, so
 * they seldom leave a gap that is long enough for a restart and an election. A system that is down shows no
 * anomaly, and unlike in the simulator its outage takes real time.
 *
 * Downtime builds up a debt, which service pays off. When the debt reaches its limit, all faults are healed.
 * The nemeses start again when the debt is paid.
 */
import type { Context } from '../core/context.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { GeneratorEvent, GeneratorLike } from '../core/generator.ts';
import type { Stretch } from '../core/generators/between.ts';
import { Combinator, isStep, type NoStep, type Step, sooner } from '../core/generators/combinator.ts';
import { lift } from '../core/generators/lift.ts';
import { type Activity, OUTAGE_NS_MIN } from './adaptive/activity.ts';
import { ofKind } from './adaptive/kinds.ts';

/** The first limit is this share of the round, so that a slow failover can finish. */
const FIRST_LIMIT = { ratio: 0.2, nsMax: 30e9 } as const;
/** Every limit is at least this long, and at least a nemesis interval. */
const LIMIT_NS_MIN = 2e9;
/** The seconds of service that pay for one second of downtime. The system is then up for 60% of the time. */
const SERVICE_PER_OUTAGE = 1.5;
const POLL_NS = 100e6;

export interface OutageLimitOptions {
  readonly round: Stretch;
  readonly intervalNs: number;
  readonly service: Activity;
  /** The faults of all nemeses, for a system that has none. */
  faultsFrom(beginNs: number): GeneratorLike;
  healing(): GeneratorLike;
}

/** All states of the generator share this object, because an outage is no event of a nemesis. */
class OutageDebt {
  readonly #service: Activity;
  #countedOutages = 0;
  /** When the debt of the past outages is paid, if the system serves until then. */
  #paidNs = 0;
  readonly #firstFaultNs: number;

  /** A slow start is not the nemeses' doing, so the time before the first fault is free. */
  constructor(service: Activity, firstFaultNs: number) {
    this.#service = service;
    this.#firstFaultNs = firstFaultNs;
  }

  /** When the debt would be paid, if the system served from now on. */
  paidNs(nowNs: number): number {
    const { outages, downSinceNs } = this.#service.refresh();
    for (; this.#countedOutages < outages.length; this.#countedOutages++) {
      const { fromNs, untilNs } = outages[this.#countedOutages]!;
      this.#paidNs = this.#paidAfter(fromNs, untilNs);
    }
    return nowNs - downSinceNs > OUTAGE_NS_MIN ? this.#paidAfter(downSinceNs, nowNs) : this.#paidNs;
  }

  #paidAfter(fromNs: number, untilNs: number): number {
    const beginNs = Math.max(fromNs, this.#firstFaultNs);
    return Math.max(this.#paidNs, beginNs) + (1 + SERVICE_PER_OUTAGE) * Math.max(0, untilNs - beginNs);
  }
}

interface Injecting {
  readonly stage: 'injecting';
  readonly inner: Combinator | null;
  readonly limitNs: number;
  /** Undefined until the first fault. */
  readonly debt?: OutageDebt;
}

interface Healing {
  readonly stage: 'healing';
  readonly inner: Combinator | null;
  readonly debt: OutageDebt;
  /**
   * All states of one heal share this object. The time to resume is fixed at the first served update, or a
   * system that is merely slow would never get another fault.
   */
  readonly rest: { readonly beginNs: number; resumeNs?: number };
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
    const { timeNs } = context;
    const { debt, limitNs } = state;
    if (debt !== undefined && debt.paidNs(timeNs) - timeNs >= SERVICE_PER_OUTAGE * limitNs) {
      const inner = lift(this.#options.healing());
      return this.#heal({ stage: 'healing', inner, debt, rest: { beginNs: timeNs } }, context);
    }
    const next = state.inner?.op(context) ?? null;
    if (!isStep(next)) return next === null ? null : sooner(next, context.timeNs + POLL_NS);
    const started = debt ?? new OutageDebt(this.#options.service, next[0].timeNs);
    return [next[0], this.#with({ ...state, inner: next[1], debt: started })];
  }

  #heal(state: Healing, context: Context): Step | NoStep {
    const { service, faultsFrom, intervalNs } = this.#options;
    const { inner, debt, rest } = state;
    const next = inner?.op(context) ?? null;
    if (next !== null) return isStep(next) ? [next[0], this.#with({ ...state, inner: next[1] })] : next;
    if (service.refresh().downSinceNs > rest.beginNs) rest.resumeNs ??= debt.paidNs(context.timeNs);
    const { resumeNs } = rest;
    if (resumeNs === undefined) return context.timeNs + POLL_NS;
    // The nemeses wait for one interval by themselves.
    return this.#inject(injecting(faultsFrom(resumeNs - intervalNs), intervalNs), context);
  }

  #with(state: Injecting | Healing): OutageLimit {
    return new OutageLimit(this.#options, state);
  }
}

function injecting(faults: GeneratorLike, limitNs: number): Injecting {
  return { stage: 'injecting', inner: lift(faults), limitNs: Math.max(limitNs, LIMIT_NS_MIN) };
}

/**
 * A heal makes a nemesis start over. Alone, one that works through steps, members or versions is left to
 * finish, because it takes little of the system down at a time.
 */
export function needsOutageLimit(nemeses: readonly Nemesis[]): boolean {
  return nemeses.length > 1 || nemeses.some(ofKind('partition', 'kill', 'power', 'pause', 'disk-full'));
}

/** The caller ends the round, and heals what is active then. */
export function withOutageLimit(options: OutageLimitOptions): GeneratorLike {
  const { round, intervalNs, faultsFrom } = options;
  const shareNs = Math.min(FIRST_LIMIT.ratio * (round.endNs - round.beginNs), FIRST_LIMIT.nsMax);
  const limitNs = Math.max(intervalNs, shareNs);
  return new OutageLimit(options, injecting(faultsFrom(round.beginNs), limitNs));
}
