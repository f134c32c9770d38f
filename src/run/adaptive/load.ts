/**
 * Spends the load where it can show something. The nodes that serve share the rate, the others are only
 * probed, and a node gets a burst of operations right after an event such as a change of its role.
 * At an affordable rate, independent operations hardly ever overlap, so most runs send them in volleys.
 */
import type { ClusterView, Context, ThreadId } from '../../core/context.ts';
import type { GeneratorEvent, GeneratorLike } from '../../core/generator.ts';
import { Combinator, isStep, type NoStep, type Step, sooner } from '../../core/generators/combinator.ts';
import { lift } from '../../core/generators/lift.ts';
import type { Random } from '../../core/random.ts';
import type { FittedRate } from '../fitted-rate.ts';
import type { Activity } from './activity.ts';
import { DELAY_NS } from './wait.ts';

/** A node that does not serve gets this share of the rate. */
const PROBE_RATIO = 0.2;
const BURST_SIZES = [1, 2, 3, 5] as const;
/** The gaps within a burst are about as long as a message takes, so that its operations overlap. */
const BURST_GAP_NS_MAX = 1e6;
/** The mean number of operations in a volley, over all nodes; 0 for none. */
const VOLLEY_SIZES = [0, 4, 8] as const;

export interface AdaptiveLoadOptions {
  readonly activity: Activity;
  /** The mean gap between two operations on the nodes that serve. */
  readonly meanGapNs: number;
  /** Set if the gap may have to grow, to fit the machine. */
  readonly fittedRate?: FittedRate | undefined;
  /** From this time on, `paceRest` paces what is left of the load. */
  readonly endNs: number;
  paceRest(load: GeneratorLike): GeneratorLike;
}

interface Config extends AdaptiveLoadOptions {
  /** For each endpoint, whether a thread is connected to it. */
  readonly keeps: readonly ((thread: ThreadId) => boolean)[];
  /** The time between two volleys, or 1. */
  readonly periodNs: number;
}

/** The pace of one endpoint. */
interface Slot {
  /** When its next operation would start without bursts and volleys, and when it does. */
  readonly pacedNs: number;
  readonly dueNs: number;
  /** The event that its latest burst belongs to, and the operations that are left of that. */
  readonly eventNs: number;
  readonly burst: number;
}

class AdaptiveLoad extends Combinator {
  readonly #config: Config;
  readonly #inner: Combinator;
  readonly #slots: readonly Slot[];

  constructor(config: Config, inner: Combinator, slots: readonly Slot[]) {
    super();
    this.#config = config;
    this.#inner = inner;
    this.#slots = slots;
  }

  op(context: Context): Step | NoStep {
    const { activity, keeps, endNs, paceRest } = this.#config;
    if (context.timeNs >= endNs) return lift(paceRest(this.#inner))!.op(context);
    const { endpoints } = activity.refresh();
    let wait: NoStep = endNs;
    let areAllDue = true;
    let mutedDueNs = 0;
    for (const [index, slot] of this.#slots.entries()) {
      const { eventNs, isMuted } = endpoints[index]!;
      if (isMuted) {
        mutedDueNs = Math.max(mutedDueNs, slot.dueNs);
        continue;
      }
      const dueNs = eventNs > slot.eventNs && this.#hasBursts ? eventNs + DELAY_NS : slot.dueNs;
      if (dueNs > context.timeNs) {
        areAllDue = false;
        wait = sooner(wait, dueNs);
        continue;
      }
      const own = context.only(keeps[index]!);
      const answer = own.freeCount === 0 ? 'pending' : this.#inner.op(new Narrowed(context, own));
      if (isStep(answer)) return this.#after(answer, index, context);
      wait = sooner(wait, answer);
    }
    // If only a muted node has free threads, the next step goes to it, and must keep to its pace.
    if (areAllDue && mutedDueNs > context.timeNs) return sooner(wait, mutedDueNs);
    // The workload may have ended, or wait for all of its threads at once.
    const answer = areAllDue ? this.#inner.op(context) : wait;
    if (isStep(answer)) return this.#after(answer, answer[0].thread % keeps.length, context);
    return answer === null ? null : sooner(wait, answer);
  }

  update(context: Context, event: GeneratorEvent): Combinator | null {
    const inner = this.#inner.update(context, event);
    if (inner === this.#inner) return this;
    return inner === null ? null : new AdaptiveLoad(this.#config, inner, this.#slots);
  }

  #after([op, next]: Step, index: number, { random }: Context): Step {
    if (next === null) return [op, null];
    const { activity, periodNs } = this.#config;
    const { eventNs, isServing } = activity.endpoints[index]!;
    const slot = this.#slots[index]!;
    const isNewBurst = eventNs > slot.eventNs && this.#hasBursts;
    const burst = (isNewBurst ? random.pick(BURST_SIZES) : slot.burst) - 1;
    const gridNs = isServing ? periodNs : 1;
    const fromNs = Math.min(op.timeNs, Math.max(slot.pacedNs, op.timeNs - gridNs));
    const pacedNs = fromNs + random.int(2 * this.#meanGapNs(index));
    // The operations of a volley start within about the time that one of them takes.
    const spreadNs = Math.min(gridNs, Math.max(BURST_GAP_NS_MAX, activity.latencyNs));
    const dueNs =
      burst > 0
        ? op.timeNs + random.int(BURST_GAP_NS_MAX)
        : Math.max(op.timeNs, Math.ceil(pacedNs / gridNs) * gridNs) + random.int(spreadNs);
    const slots = this.#slots.with(index, { pacedNs, dueNs, eventNs, burst });
    return [op, new AdaptiveLoad(this.#config, next, slots)];
  }

  /** Bursts come on top of the rate, and an overloaded system logs many events. */
  get #hasBursts(): boolean {
    return (this.#config.fittedRate?.overloadLimit ?? Infinity) === Infinity;
  }

  #meanGapNs(index: number): number {
    const { activity, fittedRate } = this.#config;
    const meanGapNs = Math.max(this.#config.meanGapNs, 1e9 / (fittedRate?.current ?? Infinity));
    const serving = activity.endpoints.filter(({ isServing, isMuted }) => isServing && !isMuted).length;
    const share = activity.endpoints[index]!.isServing ? 1 / Math.max(1, serving) : PROBE_RATIO;
    return Math.ceil(meanGapNs / share);
  }
}

/** Shows a generator all of its threads, of which only those of one endpoint can be free. */
class Narrowed implements Context {
  readonly #all: Context;
  readonly #own: Context;

  constructor(all: Context, own: Context) {
    this.#all = all;
    this.#own = own;
  }

  get timeNs(): number {
    return this.#all.timeNs;
  }

  get concurrency(): number {
    return this.#all.concurrency;
  }

  get cluster(): ClusterView {
    return this.#all.cluster;
  }

  get random(): Random {
    return this.#all.random;
  }

  get threadCount(): number {
    return this.#all.threadCount;
  }

  get freeCount(): number {
    return this.#own.freeCount;
  }

  someFree(): ThreadId | undefined {
    return this.#own.someFree();
  }

  isFree(thread: ThreadId): boolean {
    return this.#own.isFree(thread);
  }

  threads(): readonly ThreadId[] {
    return this.#all.threads();
  }

  processOf(thread: ThreadId): number {
    return this.#all.processOf(thread);
  }

  only(keep: (thread: ThreadId) => boolean): Context {
    return new Narrowed(this.#all.only(keep), this.#own.only(keep));
  }
}

export function adaptiveLoad(
  options: AdaptiveLoadOptions,
  load: GeneratorLike,
  random: Random,
): GeneratorLike {
  const periodNs = Math.max(1, Math.round(random.pick(VOLLEY_SIZES) * options.meanGapNs));
  const { endpoints } = options.activity;
  const keeps = endpoints.map((_, index) => (thread: ThreadId) => thread % endpoints.length === index);
  const slots = endpoints.map(() => ({ pacedNs: 0, dueNs: 0, eventNs: -Infinity, burst: 0 }));
  const inner = lift(load);
  return inner === null ? null : new AdaptiveLoad({ ...options, keeps, periodNs }, inner, slots);
}
