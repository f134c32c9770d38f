/**
 * Databases that have to be looked at. Each is in it once, however often it is added, and is worked on by one
 * at a time. After failures it waits longer and longer, whatever changes meanwhile; and all together take no
 * more steps than an API server should have to bear.
 */
import type { Env } from '../../../src/index.ts';

const STEPS_PER_S = 200;
const BURST = 100;

/** Takes a step, and says later on how long to pause after it. False: there is nothing to do. */
export type Work = (key: string, done: (pauseMs: number) => void) => boolean;

export class WorkQueue {
  readonly #env: Pick<Env<never>, 'after' | 'monotonic'>;
  readonly #work: Work;
  readonly #due = new Set<string>();
  /** At work, or pausing: they are looked at again after that in any case. */
  readonly #held = new Set<string>();
  /** When all steps so far are paid for. */
  #paidMs = 0;
  #isWaking = false;

  constructor(env: Pick<Env<never>, 'after' | 'monotonic'>, work: Work) {
    this.#env = env;
    this.#work = work;
  }

  add(key: string): void {
    if (this.#held.has(key)) return;
    this.#due.add(key);
    this.#wakeIn(0);
  }

  #wakeIn(ms: number): void {
    if (!this.#isWaking) this.#env.after(ms, () => this.#drain());
    this.#isWaking = true;
  }

  #drain(): void {
    this.#isWaking = false;
    const nowMs = this.#env.monotonic();
    for (const key of this.#due) {
      if (this.#paidMs - nowMs >= (1000 * BURST) / STEPS_PER_S) break;
      this.#due.delete(key);
      this.#held.add(key);
      if (this.#work(key, (pauseMs) => this.#env.after(pauseMs, () => this.#release(key))))
        this.#paidMs = Math.max(this.#paidMs, nowMs) + 1000 / STEPS_PER_S;
      else this.#held.delete(key);
    }
    if (this.#due.size > 0) this.#wakeIn(1000 / STEPS_PER_S);
  }

  #release(key: string): void {
    this.#held.delete(key);
    this.add(key);
  }
}
