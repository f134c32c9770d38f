/** Long polls for job completion, served by any node. On timeout the client gets the current state. */
import type { Env, Timer } from '../../../src/index.ts';

const WAIT_MS = 900;

interface Waiter {
  readonly queryBytes: Uint8Array;
  reply(body: Uint8Array): void;
}

export class Waiters {
  readonly #env: Pick<Env<never>, 'after'>;
  readonly #query: (queryBytes: Uint8Array) => Uint8Array;
  readonly #byJob = new Map<string, Map<Waiter, Timer>>();

  constructor(env: Pick<Env<never>, 'after'>, query: (queryBytes: Uint8Array) => Uint8Array) {
    this.#env = env;
    this.#query = query;
  }

  get size(): number {
    return this.#byJob.size;
  }

  add(job: string, waiter: Waiter): void {
    const waiters = this.#byJob.get(job) ?? new Map<Waiter, Timer>();
    this.#byJob.set(job, waiters);
    const timer = this.#env.after(WAIT_MS, () => {
      waiters.delete(waiter);
      if (waiters.size === 0 && this.#byJob.get(job) === waiters) this.#byJob.delete(job);
      waiter.reply(this.#query(waiter.queryBytes));
    });
    waiters.set(waiter, timer);
  }

  onEnded(job: string): void {
    const waiters = this.#byJob.get(job);
    if (waiters === undefined) return;
    this.#byJob.delete(job);
    for (const [waiter, timer] of waiters) {
      timer.cancel();
      waiter.reply(this.#query(waiter.queryBytes));
    }
  }
}
