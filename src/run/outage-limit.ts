/**
 * Keeps nemeses from holding a real system down. Each of them has a fault active about half of the time, so
 * they seldom leave a gap that is long enough for a restart and an election. A system that is down shows no
 * anomaly, and unlike in the simulator its outage takes real time.
 *
 * Downtime builds up a debt, which service pays off. When the debt reaches its limit, the nemeses stop until
 * it is paid. Service without faults shows little, so the system pays under a fault if it can:
 *
 *    3 s  partition n1
 *    4 s  kill n2 n3 n4  The system goes down.
 *    6 s                 The debt reaches its limit. Four of five nodes are hit, so the kill is healed.
 *    9 s                 The system has failed over, and serves under the partition, which is prolonged.
 *   13 s                 The debt is paid, and the nemeses start again.
 *
 * If the system does not serve within the time that `FaultPacing` has measured, all faults are healed. It
 * then gets one fault that it may survive. If that fails too, faults are withheld until the debt is paid.
 */
import type { Context } from '../core/context.ts';
import { type FaultRecord, outcomeOf } from '../core/faults/faults.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { GeneratorEvent, GeneratorLike } from '../core/generator.ts';
import type { Stretch } from '../core/generators/between.ts';
import { Combinator, isStep, type NoStep, type Step, sooner } from '../core/generators/combinator.ts';
import { lift } from '../core/generators/lift.ts';
import { isDistortion, ofKind } from './adaptive/kinds.ts';
import type { FaultPacing } from './fault-pacing.ts';
import { OutageDebt } from './outage-debt.ts';

/** The first wait for a failover lasts at least this share of the round, so that a slow one can finish. */
const FIRST_WAIT = { ratio: 0.2, nsMax: 30e9 } as const;
/** The limit of the debt is at least this much downtime, and at least a nemesis interval. */
const LIMIT_NS_MIN = 2e9;
/** By themselves, the nemeses leave up to this many intervals between a fault and their next operation. */
const GAP_INTERVALS_MAX = 2;
const POLL_NS = 100e6;

export interface OutageLimitOptions {
  readonly round: Stretch;
  readonly intervalNs: number;
  readonly pacing: FaultPacing;
  readonly nemeses: readonly Nemesis[];
  /** See `DebtOptions`. */
  readonly isAdaptive: boolean;
  /** The faults of all nemeses, for a system that has none. */
  faultsFrom(beginNs: number): GeneratorLike;
  healing(nemeses: readonly Nemesis[]): GeneratorLike;
}

interface Settings extends OutageLimitOptions {
  readonly limitNs: number;
  readonly firstWaitNs: number;
  /** No fault is prolonged beyond this age, because a system may back off for as long as it has lasted. */
  readonly ageNsMax: number;
  /** The operations of the nemeses that leave a system running. They continue whenever it serves. */
  readonly harmless: ReadonlySet<string>;
}

interface State {
  readonly faults: Combinator | null;
  /** What is left of a heal that the limit has ordered. */
  readonly heal: Combinator | null;
  /** The time of the latest such heal by nemesis. If it fails, it is not ordered again. */
  readonly healedNs: Readonly<Record<string, number>>;
  /** Undefined until the first fault. */
  readonly debt: OutageDebt | undefined;
  /** The one further fault of this debt has been injected. */
  readonly hasTried: boolean;
  /**
   * All states between two heals share this object. Without a fault, the time to resume is fixed when the
   * system first serves, or one that is merely slow would never get another fault. A long outage voids it.
   */
  readonly rest: { resumeNs?: number | undefined };
}

class OutageLimit extends Combinator {
  readonly #settings: Settings;
  readonly #state: State;

  constructor(settings: Settings, state: State) {
    super();
    this.#settings = settings;
    this.#state = state;
  }

  op(context: Context): Step | NoStep {
    const { heal, debt } = this.#state;
    const next = heal?.op(context) ?? null;
    if (next !== null) return isStep(next) ? [next[0], this.#with({ heal: next[1] })] : next;
    if (!debt?.hasReachedLimit(context.timeNs)) return this.#inject(context);
    // The operation in flight changes which faults are active.
    return context.freeCount === 0 ? 'pending' : this.#repay(debt, context);
  }

  update(context: Context, event: GeneratorEvent): Combinator {
    const { faults, heal } = this.#state;
    return this.#with({
      faults: faults?.update(context, event) ?? null,
      heal: heal?.update(context, event) ?? null,
    });
  }

  #inject(context: Context): Step | NoStep {
    const { pacing, limitNs, isAdaptive } = this.#settings;
    const next = this.#state.faults?.op(context) ?? null;
    if (!isStep(next)) return next === null ? null : sooner(next, context.timeNs + POLL_NS);
    const options = { service: pacing.service, limitNs, isAdaptive };
    const debt = this.#state.debt ?? new OutageDebt(options, next[0].timeNs);
    return [next[0], this.#with({ faults: next[1], debt })];
  }

  #repay(debt: OutageDebt, context: Context): Step | NoStep {
    const { pacing, round, harmless, ageNsMax, limitNs } = this.#settings;
    const { healedNs, rest } = this.#state;
    const { timeNs } = context;
    const active = pacing.activeFaults.filter(
      ({ nemesis, atMs }) => atMs >= (healedNs[nemesis] ?? round.beginNs) / 1e6,
    );
    const harmful = active.filter(({ f }) => !harmless.has(f));
    const expiryNs = (harmful[0]?.atMs ?? Infinity) * 1e6 + ageNsMax;
    const downNs = timeNs - pacing.service.downSinceNs;
    const isDown = pacing.service.isOutage(downNs);
    if (isDown && downNs > limitNs) rest.resumeNs = undefined;
    if (!isDown && harmful.length === 0) rest.resumeNs ??= debt.paidNs(timeNs);
    const resumeNs = harmful.length === 0 ? rest.resumeNs! : Math.min(debt.paidNs(timeNs), expiryNs);
    if (!isDown && timeNs >= resumeNs) {
      pacing.addSurvival(harmful);
      pacing.setDelay(undefined, timeNs, round.endNs);
      // The nemeses' operations are all overdue, and would otherwise come at once.
      return this.#restarted({ debt: undefined, hasTried: false }, timeNs).op(context);
    }
    const healed = isDown && active.length > 0 ? this.#toHeal(harmful, expiryNs, timeNs) : undefined;
    const isWhole = healed === this.#settings.nemeses;
    pacing.setDelay(harmful.length === 0 || isWhole ? 'withheld' : 'prolonged', timeNs, round.endNs);
    if (healed === undefined) return isDown ? timeNs + POLL_NS : this.#whileServing(harmful, context);
    return (isWhole ? this.#restarted({}, timeNs) : this.#with(this.#healing(healed, timeNs))).op(context);
  }

  /** For a system that is down. Undefined as long as it may recover under its faults. */
  #toHeal(harmful: readonly FaultRecord[], expiryNs: number, nowNs: number): readonly Nemesis[] | undefined {
    const { pacing, nemeses, limitNs, firstWaitNs } = this.#settings;
    if (!pacing.maySurvive(harmful)) {
      const largest = harmful.toSorted((a, b) => a.nodes.length - b.nodes.length).at(-1)?.nemesis;
      const hasOthers = harmful.some(({ nemesis }) => nemesis !== largest);
      return hasOthers ? nemeses.filter(({ name }) => name === largest) : nemeses;
    }
    const { faultNs, downSinceNs } = pacing.service;
    const waitNs = pacing.waitNs(harmful, { minNs: limitNs, firstNs: firstWaitNs });
    if (nowNs < Math.max(faultNs, downSinceNs) + waitNs) return nowNs < expiryNs ? undefined : nemeses;
    pacing.addFailedWait(harmful);
    return nemeses;
  }

  /** Passes the harmless operations on, and one fault if the system has none. */
  #whileServing(harmful: readonly FaultRecord[], context: Context): Step | NoStep {
    const { pacing, harmless, nemeses } = this.#settings;
    const next = this.#state.faults?.op(context) ?? null;
    const pollNs = context.timeNs + POLL_NS;
    if (!isStep(next)) return sooner(next, pollNs);
    const [op, faults] = next;
    if (op.timeNs > pollNs) return pollNs;
    if (harmless.has(op.f)) return [op, this.#with({ faults })];
    if (harmful.length > 0 || this.#state.hasTried) return pollNs;
    const isHeal = nemeses.some((nemesis) => nemesis.faults.some(({ end }) => end === op.f));
    if (isHeal) return [op, this.#with({ faults })];
    // A nemesis draws its victims again at the next poll.
    if (!pacing.maySurvive([{ f: op.f, nodes: outcomeOf(op.value).nodes }])) return pollNs;
    return [op, this.#with({ faults, hasTried: true, rest: {} })];
  }

  /** Heals all faults. The nemeses then start again, and would wait for one interval by themselves. */
  #restarted(changes: Partial<State>, nowNs: number): OutageLimit {
    const { nemeses, faultsFrom, intervalNs } = this.#settings;
    const faults = lift(faultsFrom(nowNs - intervalNs));
    return this.#with({ ...this.#healing(nemeses, nowNs), faults, ...changes });
  }

  #healing(nemeses: readonly Nemesis[], nowNs: number): Partial<State> {
    const healedNs = { ...this.#state.healedNs };
    for (const { name } of nemeses) healedNs[name] = nowNs;
    return { heal: lift(this.#settings.healing(nemeses)), healedNs, rest: {} };
  }

  #with(changes: Partial<State>): OutageLimit {
    return new OutageLimit(this.#settings, { ...this.#state, ...changes });
  }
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
  const { round, intervalNs, pacing, nemeses, faultsFrom } = options;
  const limitNs = Math.max(intervalNs, LIMIT_NS_MIN);
  const firstWaitNs = Math.min(FIRST_WAIT.ratio * (round.endNs - round.beginNs), FIRST_WAIT.nsMax);
  const ageNsMax = Math.max(pacing.recoveryNs, GAP_INTERVALS_MAX * limitNs, limitNs + firstWaitNs);
  const pairs = nemeses.filter(isDistortion).flatMap(({ faults }) => faults);
  const harmless = new Set(pairs.flatMap(({ begin, end }) => [begin, end]));
  const faults = lift(faultsFrom(round.beginNs));
  return new OutageLimit(
    { ...options, limitNs, firstWaitNs, ageNsMax, harmless },
    { faults, heal: null, healedNs: {}, debt: undefined, hasTried: false, rest: {} },
  );
}
