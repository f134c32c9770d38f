/**
 * The time of a real run: the machine's monotonic clock. A wake may be about a millisecond late; the caller
 * catches up with whatever is due.
 */
import type { Time } from '../../core/time.ts';

/** How often `done` is polled while nothing happens. */
const POLL_MS = 20;
/** The longest delay that Node's timers accept. */
const WAIT_MS_MAX = 0x7fff_ffff;

interface Waiting {
  readonly done: () => boolean;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export class RealTime implements Time {
  #startNs = process.hrtime.bigint();
  #cancelWake: () => void = () => {};
  #waiting: Waiting | null = null;
  #failure: { readonly error: unknown } | null = null;

  /** Starts the clock, so that setup time does not count. */
  restart(): void {
    this.#startNs = process.hrtime.bigint();
  }

  /** The reading of the kernel's monotonic clock, which other processes share, at the run's time zero. */
  get originMs(): number {
    return Number(this.#startNs) / 1e6;
  }

  nowNs(): number {
    return Number(process.hrtime.bigint() - this.#startNs);
  }

  wakeAt(timeNs: number, fn: () => void): void {
    this.#cancelWake();
    if (timeNs === Number.POSITIVE_INFINITY) return;
    const again = () => (this.nowNs() < timeNs ? this.wakeAt(timeNs, fn) : this.#wake(fn));
    const waitMs = Math.ceil((timeNs - this.nowNs()) / 1e6);
    if (waitMs <= 0) {
      const immediate = setImmediate(again);
      this.#cancelWake = () => clearImmediate(immediate);
    } else {
      const timeout = setTimeout(again, Math.min(waitMs, WAIT_MS_MAX));
      this.#cancelWake = () => clearTimeout(timeout);
    }
  }

  async runUntil(done: () => boolean): Promise<void> {
    const poll = setInterval(() => this.checkSoon(), POLL_MS);
    try {
      await new Promise<void>((resolve, reject) => {
        this.#waiting = { done, resolve, reject };
        this.checkSoon();
      });
    } finally {
      clearInterval(poll);
      this.#waiting = null;
    }
  }

  /** Real time does not stop, but a rejection ends the run. */
  hold(promise: Promise<unknown>): void {
    promise.then(
      () => this.checkSoon(),
      (error: unknown) => this.fail(error),
    );
  }

  /** Checks at once whether `runUntil` is done. */
  checkSoon(): void {
    const waiting = this.#waiting;
    if (waiting === null) return;
    if (this.#failure !== null) waiting.reject(this.#failure.error);
    else if (this.#holds(waiting)) waiting.resolve();
  }

  /** Ends the current or next `runUntil` with this error. */
  fail(error: unknown): void {
    this.#failure ??= { error };
    this.checkSoon();
  }

  /** No wake comes after this. */
  stop(): void {
    this.#cancelWake();
  }

  #wake(fn: () => void): void {
    try {
      fn();
    } catch (error) {
      this.fail(error);
    }
    this.checkSoon();
  }

  #holds(waiting: Waiting): boolean {
    try {
      return waiting.done();
    } catch (error) {
      this.fail(error);
      return false;
    }
  }
}
