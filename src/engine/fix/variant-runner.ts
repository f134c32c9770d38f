/** Runs a known failure and its variants in this process, one at a time. */
import { setImmediate } from 'node:timers/promises';
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import type { Plan } from '../../core/plan.ts';
import type { FamilyName, Reproduction, VariantOutcome } from '../../core/reproduction.ts';
import type { Workload } from '../../core/workload.ts';
import {
  reseeded,
  shortened,
  type Variant,
  type VariantId,
  variantOf,
  withoutNemeses,
} from '../../rca/variants.ts';
import { USER_CODE } from '../../run/user-errors.ts';
import { variantOutcomeOf } from '../../run/variant-outcome.ts';
import { type RunOutcome, run } from '../../run.ts';
import { traitsOf } from '../../target/kinds.ts';
import type { Context } from '../context.ts';
import { hasFormerDisk, onFormerDisk } from './former-disk.ts';

/** A simulated failure: a shrunk run, or without a plan the scenario that failed. */
export type KnownFailure = Omit<Reproduction, 'version' | 'plan'> & { readonly plan?: Plan };

export type RunnerContext = Pick<Context, 'catalog' | 'signal'>;

export type VariantRun = VariantOutcome & {
  readonly variant: Variant;
  /** Null if it could not run. */
  readonly outcome: RunOutcome | null;
  /** In events of a Node program, of which a core simulates about 10,000 per second. */
  readonly cost: number;
};

/** An event of an `Env` program takes about this share of the time. */
const ENV_EVENT_COST = 0.05;
/** Starting a cluster takes time without events. */
const START_COST = 100;

export class VariantRunner {
  readonly exact: VariantRun & { readonly outcome: RunOutcome };
  readonly readyNs: number;
  readonly #known: KnownFailure;
  readonly #context: RunnerContext;
  readonly #workload: Workload;
  readonly #isExternal: boolean;
  readonly #eventCost: number;
  readonly #done = new Map<string, VariantRun>();

  /** Makes the exact run. Throws if the scenario cannot run at all. */
  static async start(known: KnownFailure, context: RunnerContext): Promise<VariantRunner> {
    const { scenario, plan } = known;
    const { catalog, signal } = context;
    if ((await catalog.find('deployment', scenario.on)).plugin.deterministic !== true)
      throw new BadInputError(
        'bad-option',
        `variants need a simulated run, and this one is on ${scenario.on}`,
      );
    let readyNs = 0;
    const onBegin = (progress: { nowNs(): number }): void => {
      readyNs = progress.nowNs();
    };
    const outcome = await run({ scenario, ...(plan && { plan }), catalog, signal, onBegin });
    const { isExternal } = traitsOf((await catalog.target(scenario.target)).plugin);
    const workload = await catalog.workload(scenario);
    return new VariantRunner(known, context, { outcome, readyNs, workload, isExternal });
  }

  private constructor(
    known: KnownFailure,
    context: RunnerContext,
    first: { outcome: RunOutcome; readyNs: number; workload: Workload; isExternal: boolean },
  ) {
    this.#known = known;
    this.#context = context;
    this.#workload = first.workload;
    this.#isExternal = first.isExternal;
    this.#eventCost = first.isExternal ? 1 : ENV_EVENT_COST;
    this.readyNs = first.readyNs;
    const { scenario, plan } = known;
    this.exact = this.#assessed({ scenario, ...(plan && { plan }) }, first.outcome);
  }

  /** A runner of the same failure under the disk rules that recorded it. Null if they make no difference. */
  async onFormerDisk(): Promise<VariantRunner | null> {
    // The disk of a program on `Env` has not changed.
    if (!hasFormerDisk(this.#known) || !this.#isExternal || this.#known.scenario.whatIf?.formerDisk)
      return null;
    const former = await VariantRunner.start(onFormerDisk(this.#known), this.#context);
    const isSame = former.exact.outcome.trace?.hash === this.exact.outcome.trace?.hash;
    return isSame && former.exact.kind !== 'fails' ? null : former;
  }

  get isOver(): boolean {
    return this.#context.signal.aborted;
  }

  /** A dense load ends abruptly, which a workload with final reads or with assumptions does not allow for. */
  get families(): FamilyName[] {
    if (this.#known.plan === undefined) return ['reseeded'];
    const { finalGenerator, isFair } = this.#workload;
    return (finalGenerator ?? isFair) === undefined
      ? ['retimed', 'loaded', 'reseeded']
      : ['retimed', 'reseeded'];
  }

  /** `lateNs`: how much later than in the baseline the cluster is ready. Null if it was interrupted. */
  async run(id: VariantId, lateNs: number): Promise<VariantRun | null> {
    const key = `${id.family} ${id.index} ${lateNs}`;
    const result = this.#done.get(key) ?? (await this.runOnce(id, lateNs));
    if (result !== null) this.#done.set(key, result);
    return result;
  }

  /** Likewise, but the outcome is not retained for a later search. */
  async runOnce({ family, index }: VariantId, lateNs: number): Promise<VariantRun | null> {
    // A run blocks this process; between two, signals get their turn.
    await setImmediate();
    const { catalog, signal } = this.#context;
    if (signal.aborted) return null;
    const variant = this.#variant({ family, index }, lateNs);
    try {
      const outcome = await run({ ...variant, catalog, signal, soughtChecker: this.#known.failure.checker });
      return signal.aborted ? null : this.#assessed(variant, outcome);
    } catch (thrown) {
      if (!(thrown instanceof FaultlineError)) throw thrown;
      return { kind: 'masked', reason: thrown.message, variant, outcome: null, cost: this.exact.cost };
    }
  }

  /** Null if a run without faults is valid. */
  async whyNotValidWithoutFaults(): Promise<string | null> {
    const { scenario, plan } = this.#known;
    const { catalog, signal } = this.#context;
    const calm = withoutNemeses(plan ? shortened({ scenario, plan }) : scenario);
    const { valid, reasons } = await run({ ...reseeded(calm, 0), catalog, signal });
    return valid === true ? null : `a run without faults is not valid: ${reasons[0]}`;
  }

  #variant({ family, index }: VariantId, lateNs: number): Variant {
    const { scenario, plan } = this.#known;
    if (plan === undefined) return reseeded(scenario, index);
    const variant = variantOf({ scenario, plan }, { family, index }, lateNs);
    if (family === 'loaded' || family === 'reseeded') return variant;
    // A correct system may fail a plan whose pauses are too short.
    const isFair = this.#workload.isFair?.(variant.plan!.ops, scenario.nodes, scenario.recoveryS) !== false;
    return isFair ? variant : { ...variant, plan };
  }

  #assessed(variant: Variant, outcome: RunOutcome): VariantRun & { readonly outcome: RunOutcome } {
    const cost = (START_COST + (outcome.trace?.length ?? 0)) * this.#eventCost;
    const found = variantOutcomeOf(outcome, this.#known.failure);
    const reason =
      outcome.evidence.notReady ??
      outcome.results.find(({ checker, valid }) => checker === USER_CODE && valid !== true)?.summary;
    const isMasked = reason !== undefined && found.kind !== 'fails';
    return { ...(isMasked ? { kind: 'masked', reason } : found), variant, outcome, cost };
  }
}
