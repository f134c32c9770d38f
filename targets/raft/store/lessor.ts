/**
 * Tracks lease expiry on the leader. It revokes an expired lease by proposing a command, so the state machine
 * never reads a clock. A new leader does not know when a lease was last renewed, and restarts every TTL. A
 * lease can therefore outlast its TTL, but never expires early, even by its holder's clock.
 */
import type { Env, Timer } from '../../../src/index.ts';
import type { LeaseClock, Leases } from './leases.ts';

/** Revocation is retried, because the proposal may be lost or may leave keys to delete. */
const RETRY_MS = 500;
/** Upper bound on the relative drift between any two clocks. */
const CLOCK_DRIFT_RATIO = 0.1;

interface Expiry {
  endMs: number;
  timer: Timer;
}

export class Lessor implements LeaseClock {
  readonly #env: Pick<Env<never>, 'monotonic' | 'after'>;
  readonly #leases: Leases;
  /** Proposes the command that revokes the lease. */
  readonly #revoke: (lease: number) => void;
  #isLeading = false;
  readonly #expiries = new Map<number, Expiry>();

  constructor(env: Pick<Env<never>, 'monotonic' | 'after'>, leases: Leases, revoke: (lease: number) => void) {
    this.#env = env;
    this.#leases = leases;
    this.#revoke = revoke;
    leases.clock = this;
  }

  /** Call whenever leadership may have changed. */
  onTurnEnd(isLeading: boolean): void {
    if (isLeading === this.#isLeading) return;
    this.#isLeading = isLeading;
    if (isLeading) this.#leases.each((lease, ttlMs) => this.onRenewed(lease, ttlMs));
    else {
      for (const { timer } of this.#expiries.values()) timer.cancel();
      this.#expiries.clear();
    }
  }

  /** After a restore, the leader starts every TTL at the end of the turn, as a new leader does. */
  onCleared(): void {
    this.onTurnEnd(false);
  }

  onRenewed(lease: number, ttlMs: number): void {
    if (!this.#isLeading) return;
    const fullMs = ttlMs * (1 + CLOCK_DRIFT_RATIO);
    const endMs = this.#env.monotonic() + fullMs;
    const expiry = this.#expiries.get(lease);
    // The running timer will notice the later deadline.
    if (expiry !== undefined && expiry.endMs <= endMs) expiry.endMs = endMs;
    else {
      expiry?.timer.cancel();
      this.#expiries.set(lease, { endMs, timer: this.#wakeIn(fullMs, lease) });
    }
  }

  #wakeIn(ms: number, lease: number): Timer {
    return this.#env.after(ms, () => this.#onTimer(lease));
  }

  #onTimer(lease: number): void {
    if (!this.#leases.has(lease)) {
      this.#expiries.delete(lease);
      return;
    }
    const expiry = this.#expiries.get(lease)!;
    const leftMs = expiry.endMs - this.#env.monotonic();
    if (leftMs <= 0) this.#revoke(lease);
    expiry.timer = this.#wakeIn(leftMs > 0 ? leftMs : RETRY_MS, lease);
  }
}
