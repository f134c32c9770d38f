/**
 * The pacing behind `stagger` and `delay`. Each operation has a slot, one gap after the previous. A late
 * start does not move the slots, so the rate holds with coarse timers; the backlog is capped, or a long stall
 * would end in a burst.
 */
import type { Context } from '../context.ts';
import type { GeneratorEvent, PlannedOp } from '../generator.ts';
import type { Random } from '../random.ts';
import { Combinator, isStep, type NoStep, type Step } from './combinator.ts';

/** The largest backlog that is caught up. */
const CATCH_UP_NS = 100_000_000;

/** Nanoseconds between this operation's slot and the next; an integer. */
export type Gap = (random: Random, op: PlannedOp) => number;

export class Paced extends Combinator {
  readonly #gapNs: Gap;
  readonly #inner: Combinator;
  /** Slot of the next operation; the first is due at once. */
  readonly #slotNs: number;

  constructor(gapNs: Gap, inner: Combinator, slotNs = -Infinity) {
    super();
    this.#gapNs = gapNs;
    this.#inner = inner;
    this.#slotNs = slotNs;
  }

  /** What is left of the paced generator, for a caller that changes the pace. */
  get inner(): Combinator {
    return this.#inner;
  }

  op(context: Context): Step | NoStep {
    if (context.timeNs < this.#slotNs) return this.#slotNs;
    const answer = this.#inner.op(context);
    if (!isStep(answer)) return answer;
    const [op, next] = answer;
    if (next === null) return [op, null];
    // Before the first operation there is no slot, and so no backlog.
    const backlogNs = this.#slotNs === -Infinity ? 0 : Math.min(op.timeNs - this.#slotNs, CATCH_UP_NS);
    const nextSlotNs = op.timeNs - backlogNs + this.#gapNs(context.random, op);
    return [op, new Paced(this.#gapNs, next, nextSlotNs)];
  }

  update(context: Context, event: GeneratorEvent): Combinator | null {
    const inner = this.#inner.update(context, event);
    if (inner === this.#inner) return this;
    return inner === null ? null : new Paced(this.#gapNs, inner, this.#slotNs);
  }
}
