/** The control process's lease on an agent. It expires when no message arrives. */
import { ABANDONED_MS, LEASE_MS } from '../protocol.ts';

const LOOK_MS = LEASE_MS / 5;

export interface LeaseEvents {
  /** Faults must be healed. Called once per expiry. */
  readonly onExpired: () => void;
  /** The control process has been silent for so long that it is presumed dead. */
  readonly onAbandoned: () => void;
}

export class Lease {
  readonly #events: LeaseEvents;
  /** Counted in looks, not by the clock: while this process gets no CPU, it cannot read the renewals. */
  #silentLooks = 0;
  #isExpired = false;

  constructor(events: LeaseEvents) {
    this.#events = events;
    setInterval(() => this.#look(), LOOK_MS).unref();
  }

  renew(): void {
    this.#silentLooks = 0;
    this.#isExpired = false;
  }

  #look(): void {
    const silenceMs = LOOK_MS * this.#silentLooks++;
    if (silenceMs > ABANDONED_MS) this.#events.onAbandoned();
    if (silenceMs < LEASE_MS || this.#isExpired) return;
    this.#isExpired = true;
    this.#events.onExpired();
  }
}
