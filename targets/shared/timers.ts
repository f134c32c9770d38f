/** Timers that their owner cancels together when it is closed. */
import type { Env, Timer } from '../../src/index.ts';

export class Timers {
  readonly #env: Pick<Env<never>, 'after'>;
  readonly #pending = new Set<Timer>();

  constructor(env: Pick<Env<never>, 'after'>) {
    this.#env = env;
  }

  after(ms: number, fn: () => void): Timer {
    const timer = this.#env.after(ms, () => {
      this.#pending.delete(timer);
      fn();
    });
    this.#pending.add(timer);
    return {
      cancel: () => {
        this.#pending.delete(timer);
        timer.cancel();
      },
    };
  }

  cancelAll(): void {
    for (const timer of this.#pending) timer.cancel();
    this.#pending.clear();
  }
}
