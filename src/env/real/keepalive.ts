/**
 * Detects a dead connection. After a partition, TCP backs off for up to minutes and would prolong it, so a
 * sender pings now and then and reconnects if there is no reply.
 */

/** The delay between a reply and the next ping, if anything is sent. */
const QUIET_MS = 300;
const SIGN_MS_MAX = 1000;

export interface DeadLineEvents {
  readonly onProbe: () => void;
  readonly onDead: () => void;
}

export class Keepalive {
  readonly #events: DeadLineEvents;
  /** Runs while a reply is awaited, and during that delay. */
  #timer: NodeJS.Timeout | null = null;

  constructor(events: DeadLineEvents) {
    this.#events = events;
  }

  onSend(): void {
    if (this.#timer !== null) return;
    this.#wait(SIGN_MS_MAX, this.#events.onDead);
    this.#events.onProbe();
  }

  /** The peer replied, so it has received everything sent before the ping. */
  onSign(): void {
    this.#wait(QUIET_MS, () => {});
  }

  /** The connection was closed or replaced. */
  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #wait(ms: number, then: () => void): void {
    this.stop();
    this.#timer = setTimeout(() => {
      this.#timer = null;
      then();
    }, ms).unref();
  }
}
