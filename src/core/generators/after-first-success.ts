/**
 * Waits for the first successful operation, because faults in a system that never worked show nothing. If
 * none succeeds in time, the generator ends empty.
 */
import type { Context } from '../context.ts';
import type { GeneratorEvent, GeneratorLike } from '../generator.ts';
import { Combinator, type NoStep, type Step } from './combinator.ts';
import { lift } from './lift.ts';

/** Makes the generator that follows; `startNs` is when the first client operation was invoked. */
type Make = (startNs: number) => GeneratorLike;

class AfterFirstSuccess extends Combinator {
  readonly #make: Make;
  readonly #timeoutNs: number;
  readonly #startNs: number | undefined;

  constructor(make: Make, timeoutNs: number, startNs?: number) {
    super();
    this.#make = make;
    this.#timeoutNs = timeoutNs;
    this.#startNs = startNs;
  }

  op({ timeNs }: Context): Step | NoStep {
    if (this.#startNs === undefined) return 'pending';
    const endNs = this.#startNs + this.#timeoutNs;
    return timeNs < endNs ? endNs : null;
  }

  update(_context: Context, { op }: GeneratorEvent): Combinator | null {
    if (op.process === 'nemesis') return this;
    const startNs = this.#startNs ?? op.timeNs;
    if (op.type === 'ok') return lift(this.#make(startNs));
    return this.#startNs === undefined ? new AfterFirstSuccess(this.#make, this.#timeoutNs, startNs) : this;
  }
}

/**
 * The generator from `make`, once a client operation has succeeded; empty if none does within the timeout.
 */
export function afterFirstSuccess(timeoutNs: number, make: Make): GeneratorLike {
  return new AfterFirstSuccess(make, timeoutNs);
}

/** @deprecated Use `afterFirstSuccess`. */
export const onceAnswered: typeof afterFirstSuccess = afterFirstSuccess;
