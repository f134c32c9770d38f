/**
 * A file operation is written once, as a generator that yields before each system call. Run synchronously,
 * it takes all of its steps at once. Run asynchronously, each step is a simulated event, so other programs
 * and faults can act between any two of them, as they can while Node's thread pool works.
 */
import { FaultlineError } from '../../../core/errors.ts';
import type { NodeHost } from '../host.ts';

/** Yields a duration in nanoseconds to wait for the disk, and otherwise nothing. */
export type Steps<T> = Generator<number | undefined, T, void>;

/** Validates its arguments before its first step. */
export type Operation = (...args: unknown[]) => Steps<unknown>;

const STEP_BASE_NS = 20_000;
const STEP_MEAN_NS = 80_000;

export class StepRunner {
  readonly #host: NodeHost;

  constructor(host: NodeHost) {
    this.#host = host;
  }

  runSync<T>(steps: Steps<T>): T {
    for (;;) {
      const step = steps.next();
      if (step.done) return step.value;
      if (step.value !== undefined) this.#host.block(step.value);
    }
  }

  /** Throws for invalid arguments, and reports every other error to `onError`. */
  start<T>(steps: Steps<T>, onResult: (result: T) => void, onError: (error: unknown) => void): void {
    const host = this.#host;
    const first = steps.next();
    if (!host.isAlive) return;
    const handle = host.handle();
    const next = host.world.actions?.deferred(() => steps.next());
    const advance = (): void => {
      let step: IteratorResult<number | undefined, T>;
      try {
        step = first.done ? first : (next?.() ?? steps.next());
      } catch (error) {
        if (error instanceof FaultlineError) throw error;
        handle.close();
        if (host.isAlive) onError(error);
        return;
      }
      if (!step.done) return void host.later(step.value ?? this.#stepNs(), advance, 'disk');
      handle.close();
      if (host.isAlive) onResult(step.value);
    };
    host.pollRace.onWork(host.later(this.#stepNs(), advance, 'disk'), advance);
  }

  promise<T>(steps: Steps<T>): Promise<T> {
    return new Promise((resolve, reject) => this.start(steps, resolve, reject));
  }

  #stepNs(): number {
    const { random } = this.#host.process.machine;
    const { tailRatio, tailMs } = this.#host.world.conditions;
    const tailNs = tailRatio > 0 && random.chance(tailRatio) ? random.exponential(tailMs * 1e6) : 0;
    return Math.ceil(STEP_BASE_NS + random.exponential(STEP_MEAN_NS) + tailNs);
  }
}

/** An operation of one system call. */
export function* step<T>(call: () => T): Steps<T> {
  yield;
  return call();
}
