/**
 * A circuit breaker for the calls to a backing store. It has no timer: its owner calls `tick` regularly.
 *
 * - Closed: every call passes. It opens if the store is silent for the timeout, or returns only errors. A
 *   call that is slow while others succeed does not open it.
 * - Open: one probe passes per tick, whatever became of the previous one. A success makes it half-open.
 * - Half-open: a few calls pass per tick, and twice as many after each tick with a success, so that a backlog
 *   does not flood a store that has returned. It closes once that allowance exceeds the demand.
 */

export type BreakerState = 'closed' | 'half-open' | 'open';

/** Calls per tick on entering a state, and the state's value as a metric. */
const STATES = {
  closed: { allowance: Number.POSITIVE_INFINITY, metric: 0 },
  'half-open': { allowance: 8, metric: 1 },
  open: { allowance: 1, metric: 2 },
} as const;
const ERRORS_MAX = 5;
/** After this many timeouts without a probe, nothing says that the store is still down. */
const IDLE_TIMEOUTS = 3;

export interface BreakerOptions {
  /** Names the store in the log. */
  readonly store: string;
  readonly timeoutMs: number;
  log(event: { readonly name: string; readonly store: string }): void;
}

export class CircuitBreaker {
  readonly #options: BreakerOptions;
  #state: BreakerState = 'closed';
  #allowance: number = STATES.closed.allowance;
  /** The calls of this tick, and whether one has succeeded. */
  #calls = 0;
  #hasSucceeded = false;
  /** The state has lasted for a whole tick, so that the calls of this one show the demand. */
  #isWholeTick = false;
  /** When the first call since the last response was made. */
  #silentSinceMs: number | null = null;
  #lastCallMs = 0;
  #errors = 0;
  #isFailing = false;

  constructor(options: BreakerOptions) {
    this.#options = options;
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  /** No call has succeeded since the breaker opened. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** 0 if closed, 1 if half-open, 2 if open. */
  get metric(): number {
    return STATES[this.#state].metric;
  }

  /** How many more calls may pass in this tick. */
  get permits(): number {
    return this.#allowance - this.#calls;
  }

  /** For how long a call has been waiting without any response from the store. */
  silentMs(nowMs: number): number {
    return nowMs - (this.#silentSinceMs ?? nowMs);
  }

  /** Takes a permit for a call, if there is one. */
  tryCall(nowMs: number): boolean {
    if (this.permits <= 0) return false;
    this.#calls++;
    this.onCall(nowMs);
    return true;
  }

  /** Records a call that needs no permit, such as a heartbeat. */
  onCall(nowMs: number): void {
    this.#silentSinceMs ??= nowMs;
    this.#lastCallMs = nowMs;
  }

  /** The store has moved, so that the last probe says nothing about it. */
  allowProbe(): void {
    if (this.isOpen) this.#calls = 0;
  }

  onSuccess(): void {
    this.#silentSinceMs = null;
    this.#errors = 0;
    this.#isFailing = false;
    this.#hasSucceeded = true;
    if (this.isOpen) this.#enter('half-open');
  }

  onError(): void {
    this.#silentSinceMs = null;
    if (++this.#errors >= ERRORS_MAX && !this.isOpen) this.#enter('open');
  }

  tick(nowMs: number): void {
    const { timeoutMs } = this.#options;
    if (this.isOpen) {
      if (nowMs - this.#lastCallMs >= IDLE_TIMEOUTS * timeoutMs) this.#enter('half-open');
    } else if (this.silentMs(nowMs) >= timeoutMs) this.#enter('open');
    else if (this.#state === 'half-open' && !this.#isFailing) {
      if (this.#isWholeTick && this.permits > 0) this.#enter('closed');
      else if (this.#hasSucceeded) this.#allowance *= 2;
    }
    this.#calls = 0;
    this.#hasSucceeded = false;
    this.#isWholeTick = true;
  }

  #enter(state: BreakerState): void {
    this.#state = state;
    this.#allowance = STATES[state].allowance;
    this.#calls = 0;
    this.#isWholeTick = false;
    if (state === 'open') this.#isFailing = true;
    else if (state === 'half-open') this.#silentSinceMs = null;
    this.#options.log({ name: `breaker-${state}`, store: this.#options.store });
  }
}
