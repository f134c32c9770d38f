/** The control process's lease on an agent. It expires when no message arrives. */
import { ABANDONED_MS, LEASE_MS } from '../protocol.ts';

export interface LeaseEvents {
  /** Faults must be healed. Called once per expiry. */
  readonly onExpired: () => void;
  /** The control process has been silent for so long that it is presumed dead. */
  readonly onAbandoned: () => void;
}

export class Lease {
  readonly #events: LeaseEvents;
  #renewedMs = performance.now();
  #isExpired = false;

  constructor(events: LeaseEvents) {
    this.#events = events;
    setInterval(() => this.#look(), LEASE_MS / 5).unref();
  }

  renew(): void {
    this.#renewedMs = performance.now();
    this.#isExpired = false;
  }

  #look(): void {
    const silenceMs = performance.now() - this.#renewedMs;
    if (silenceMs > ABANDONED_MS) this.#events.onAbandoned();
    if (silenceMs < LEASE_MS || this.#isExpired) return;
    this.#isExpired = true;
    this.#events.onExpired();
  }
}
