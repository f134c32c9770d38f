/**
 * A rate-limited work queue of databases to reconcile. Keys are deduplicated, and no key is processed
 * concurrently. After failures a key backs off, regardless of new events. A global rate limit protects the
 * API server.
 */
import type { Env } from '../../../src/index.ts';

const STEPS_PER_S = 200;
const BURST = 100;

/** Starts a step and later reports the delay before the next one. Returns false if there is nothing to do. */
export type Work = (key: string, done: (backoffMs: number) => void) => boolean;

export class WorkQueue {
  readonly #env: Pick<Env<never>, 'after' | 'monotonic'>;
  readonly #work: Work;
  readonly #due = new Set<string>();
  /** Keys in progress or backing off. They are always requeued afterwards. */
  readonly #held = new Set<string>();
  /** Token bucket state: the time at which the bucket will be full again. */
  #fullAtMs = 0;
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
      if (this.#fullAtMs - nowMs >= (1000 * BURST) / STEPS_PER_S) break;
      this.#due.delete(key);
      this.#held.add(key);
      if (this.#work(key, (backoffMs) => this.#env.after(backoffMs, () => this.#release(key))))
        this.#fullAtMs = Math.max(this.#fullAtMs, nowMs) + 1000 / STEPS_PER_S;
      else this.#held.delete(key);
    }
    if (this.#due.size > 0) this.#wakeIn(1000 / STEPS_PER_S);
  }

  #release(key: string): void {
    this.#held.delete(key);
    this.add(key);
  }
}
