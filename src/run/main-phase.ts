/**
 * The main phase of a run: client load and faults side by side, extended by make-up faults where necessary.
 *
 * Nemeses run independently, so in a short run one of them may never get to inject a fault, or only faults
 * without effect: a kill while every node is down, a partition that no message runs into. Such a nemesis gets
 * further attempts after the regular faults and their recovery period, alone and under the same load,
 * followed by a second recovery period. The regular part is always an exact prefix of the run, and a run in
 * which every nemesis took effect is not extended at all.
 */

import type { Effect } from '../core/cluster.ts';
import { type Context, NEMESIS_THREAD } from '../core/context.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { GeneratorEvent, GeneratorLike } from '../core/generator.ts';
import { Combinator, isStep, type NoStep, type Step, sooner } from '../core/generators/combinator.ts';
import { lift } from '../core/generators/lift.ts';
import { clients, nemesis as onNemesis } from '../core/generators/routing.ts';
import { sleep } from '../core/generators/sleep.ts';
import { synchronize } from '../core/generators/synchronize.ts';
import type { Op } from '../core/history/op.ts';
import { backoffEndMs } from '../core/liveness/periods.ts';
import type { ShortRecovery } from './short-recovery.ts';
import { UnprovenNemeses } from './unproven-nemeses.ts';

/** Make-up faults per nemesis. If none takes effect either, the verdict is unknown. */
export const MAKE_UP_ATTEMPTS_MAX = 10;

export interface MainPhaseOptions {
  /** Client operations, already paced. */
  readonly load: GeneratorLike;
  /**
   * Duration of the regular load from its first operation, including the recovery period.
   * It may be infinite with `endsWithFaults`.
   */
  readonly loadNs: number;
  /** The regular load ends earlier if it has invoked this many operations. An extension resumes it. */
  readonly opLimit?: number | undefined;
  /** The regular faults and their healing, already routed to the nemesis thread. */
  readonly faults: GeneratorLike;
  readonly recoveryNs: number;
  /** Heals may be slow or late, so the load continues for a whole recovery period after the last heal. */
  readonly waitsForHeals: boolean;
  /** The time limit is only an upper bound: the recovery period begins as soon as the faults are over. */
  readonly endsWithFaults?: boolean;
  /** Set if a recovery period ends once the system has recovered. */
  readonly short?: ShortRecovery | undefined;
  /** Called at each poll once the time limit has passed and the faults are healed. */
  readonly onRecovery?: (() => void) | undefined;
  /** Polled in the recovery period, once an operation has succeeded. True ends the phase. */
  readonly hasFailed?: (() => boolean) | undefined;
  /** The nemeses that get make-up faults while they are unproven. */
  readonly required: readonly Nemesis[];
  /** A pause, a skew or a disk fault that is shorter proves nothing. A make-up fault must be longer. */
  readonly faultMsMin?: number;
  /** Injects one fault, starting at `nowNs`, and heals it. */
  makeUpFault(nemesis: Nemesis, nowNs: number): GeneratorLike;
}

interface State {
  readonly stage: 'regular' | 'make-up' | 'recovery';
  readonly load: Combinator | null;
  /** Infinity until the first client operation. */
  readonly loadEndNs: number;
  /** The client operations so far. */
  readonly opCount: number;
  readonly faults: Combinator | null;
  readonly unproven: UnprovenNemeses;
  /** The remaining make-up attempts, in round-robin order. */
  readonly attempts: readonly Nemesis[];
  /** Time of the latest nemesis event, or of the TCP retransmission that was pending then. */
  readonly healedNs: number;
  /** Whether a client operation has succeeded since then. */
  readonly hasRecovered: boolean;
}

export class MainPhase extends Combinator {
  readonly #options: MainPhaseOptions;
  readonly #state: State;

  constructor(options: MainPhaseOptions, state: State) {
    super();
    this.#options = options;
    this.#state = state;
  }

  op(context: Context): Step | NoStep {
    let load = this.#nextLoad(context);
    const fault = this.#state.faults?.op(context) ?? null;
    const { short, endsWithFaults } = this.#options;
    if (fault === null && endsWithFaults && context.isFree(NEMESIS_THREAD)) {
      const loadEndNs = this.#endAfterFaultsNs(context.timeNs);
      const state = { ...this.#state, faults: null, loadEndNs };
      return new MainPhase({ ...this.#options, endsWithFaults: false }, state).op(context);
    }
    const isRecovery = fault === null && this.#isRecoveryPeriod(context);
    if (isRecovery) this.#options.onRecovery?.();
    const isRecovering = isRecovery && this.#state.hasRecovered;
    if (isRecovering && this.#options.hasFailed?.()) return null;
    if (isRecovering && short !== undefined) {
      if (short.hasRecovered && this.#nextAttempt() !== -1) return this.#extend(context);
      const next = short.next(context.timeNs, this.#regularEndNs(context));
      if (next !== 'load') return next === 'end' ? null : next;
      load ??= this.#nextLoad(context);
    }
    // After the regular stage, the load lasts exactly as long as the faults do.
    if (fault === null && (load === null || this.#state.stage !== 'regular')) return this.#extend(context);
    if (isStep(load) && (!isStep(fault) || isFirst(load, fault, context)))
      return typeof fault === 'number' && fault < load[0].timeNs ? fault : this.#afterLoad(load);
    if (!isStep(fault)) return sooner(load as NoStep, fault);
    if (typeof load === 'number' && load < fault[0].timeNs) return load;
    return [fault[0], this.#with({ faults: fault[1] })];
  }

  update(context: Context, event: GeneratorEvent): MainPhase {
    const state = this.#state;
    const { op } = event;
    const load = state.load?.update(context, event) ?? null;
    const faults = state.faults?.update(context, event) ?? null;
    if (op.process === 'nemesis') {
      const unproven = state.unproven.after(op);
      const healedNs = Math.max(state.healedNs, effectEndNs(op));
      this.#options.short?.restart(healedNs);
      return this.#with({ load, faults, unproven, healedNs, hasRecovered: false });
    }
    this.#options.short?.observe(event);
    const hasRecovered = state.hasRecovered || op.type === 'ok';
    if (faults !== state.faults || hasRecovered !== state.hasRecovered)
      return this.#with({ load, faults, hasRecovered });
    return load === state.load ? this : this.#withLoad(load, state.loadEndNs, state.opCount);
  }

  /** Continues a phase that has ended, with load for the rest of a longer period and until `endNsMin`. */
  extended(recoveryNs: number, endNsMin: number): MainPhase {
    const { healedNs } = this.#state;
    const loadEndNs = this.#options.endsWithFaults ? this.#endAfterFaultsNs(0) : this.#state.loadEndNs;
    const addedNs = recoveryNs - this.#options.recoveryNs;
    const endNs = Math.max(loadEndNs + addedNs, healedNs + recoveryNs, endNsMin);
    return new MainPhase(
      { ...this.#options, recoveryNs, short: undefined, opLimit: undefined, endsWithFaults: false },
      { ...this.#state, stage: 'regular', faults: null, loadEndNs: endNs },
    );
  }

  /** If there was no fault, the load has its limit, or else one recovery period from `nowNs`. */
  #endAfterFaultsNs(nowNs: number): number {
    const { loadEndNs, healedNs } = this.#state;
    const { loadNs, recoveryNs } = this.#options;
    return Math.min(loadEndNs, (healedNs || (loadNs === Infinity ? nowNs : Infinity)) + recoveryNs);
  }

  /** Whether the time limit has passed, given that no fault is left to inject or heal. */
  #isRecoveryPeriod(context: Context): boolean {
    const { stage, loadEndNs } = this.#state;
    const isDue = context.timeNs >= loadEndNs - this.#options.recoveryNs;
    return stage === 'regular' && isDue && context.isFree(NEMESIS_THREAD);
  }

  #nextAttempt(): number {
    const { attempts, unproven } = this.#state;
    return attempts.findIndex((nemesis) => unproven.needsMakeUp(nemesis));
  }

  /** Applies the time limit here, not with `timeLimit`, which would discard the workload's state. */
  #nextLoad(context: Context): Step | NoStep {
    const { stage, load } = this.#state;
    const endNs = stage === 'regular' ? this.#regularEndNs(context) : Infinity;
    if (load === null || context.timeNs >= endNs) return null;
    const next = load.op(context);
    if (isStep(next)) return next[0].timeNs < endNs ? next : endNs;
    return typeof next === 'number' ? Math.min(next, endNs) : next;
  }

  #regularEndNs(context: Context): number {
    const { loadEndNs, healedNs } = this.#state;
    const { recoveryNs, waitsForHeals, short } = this.#options;
    const endNs = short === undefined ? loadEndNs : Math.max(loadEndNs, short.loadEndNs);
    if (!waitsForHeals) return endNs;
    return Math.max(
      endNs,
      Math.max(healedNs, context.isFree(NEMESIS_THREAD) ? 0 : context.timeNs) + recoveryNs,
    );
  }

  #afterLoad([op, load]: Step): Step {
    const { loadEndNs } = this.#state;
    const endNs = loadEndNs === Infinity ? op.timeNs + this.#options.loadNs : loadEndNs;
    const opCount = this.#state.opCount + (op.type === 'invoke' ? 1 : 0);
    return [op, this.#withLoad(load, opCount === this.#options.opLimit ? op.timeNs : endNs, opCount)];
  }

  /** The current stage has no operation left: continues with a make-up fault or the last recovery period. */
  #extend(context: Context): Step | NoStep {
    const { stage, attempts, healedNs, hasRecovered } = this.#state;
    const { recoveryNs, makeUpFault, short } = this.#options;
    const index = this.#nextAttempt();
    if (stage === 'recovery' || (stage === 'regular' && index === -1)) return null;
    // The heal that is still in flight may bring the proof.
    if (!context.isFree(NEMESIS_THREAD)) return 'pending';
    if (stage === 'regular') {
      // More faults prove nothing about a system that is already down.
      if (!hasRecovered && recoveryNs > 0) return null;
      // Healing takes time. The liveness check needs a full recovery period before the next fault.
      const restNs = short?.hasRecovered ? 0 : Math.max(0, healedNs + recoveryNs - context.timeNs);
      return this.#start(sleep(restNs), { stage: 'make-up' }, context);
    }
    // A sleep cannot be cut short, so a short recovery period is a regular stage without faults.
    if (index === -1 && short !== undefined)
      return this.#with({
        stage: 'regular',
        faults: null,
        attempts: [],
        loadEndNs: healedNs + recoveryNs,
      }).op(context);
    if (index === -1)
      return this.#start(
        sleep(recoveryNs + Math.max(0, healedNs - context.timeNs)),
        { stage: 'recovery' },
        context,
      );
    const fault = makeUpFault(attempts[index]!, context.timeNs);
    return this.#start(fault, { attempts: attempts.slice(index + 1) }, context);
  }

  #start(faults: GeneratorLike, changes: Partial<State>, context: Context): Step | NoStep {
    // The barrier keeps the stage going until its last operation or sleep has finished.
    return this.#with({ ...changes, faults: lift(onNemesis([faults, synchronize(null)])) }).op(context);
  }

  #with(changes: Partial<State>): MainPhase {
    return new MainPhase(this.#options, { ...this.#state, ...changes });
  }

  /** Field by field: this runs twice per operation, and a spread is slow. */
  #withLoad(load: Combinator | null, loadEndNs: number, opCount: number): MainPhase {
    const { stage, faults, unproven, attempts, healedNs, hasRecovered } = this.#state;
    const state = { stage, load, loadEndNs, opCount, faults, unproven, attempts, healedNs, hasRecovered };
    return new MainPhase(this.#options, state);
  }
}

/** The time of a nemesis event, or of the TCP retransmission that was pending then. */
export function effectEndNs({ timeNs, value }: Pick<Op, 'timeNs' | 'value'>): number {
  const { effect } = (value ?? {}) as { readonly effect?: Effect };
  return Math.max(timeNs, backoffEndMs(effect?.evidence ?? {}) * 1e6);
}

/** The earlier operation goes first. Ties are broken at random, as in `any`, so that neither side starves. */
function isFirst([a]: Step, [b]: Step, { random }: Context): boolean {
  return a.timeNs === b.timeNs ? random.int(2) > 0 : a.timeNs < b.timeNs;
}

export function mainPhase(options: MainPhaseOptions): MainPhase {
  return new MainPhase(options, {
    stage: 'regular',
    load: lift(clients(options.load)),
    loadEndNs: Infinity,
    opCount: 0,
    faults: lift(options.faults),
    unproven: UnprovenNemeses.of(options.required, options.faultMsMin),
    attempts: Array.from({ length: MAKE_UP_ATTEMPTS_MAX }, () => options.required).flat(),
    healedNs: 0,
    hasRecovered: false,
  });
}
