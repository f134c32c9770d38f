/** A timeout that activity postpones. It does not keep its program alive. */
import type { SimEvent } from '../../../sim/event-queue.ts';
import type { NodeHost } from '../host.ts';

/** Sockets reset their timeout for every request, so a postponed event is re-armed only when it fires. */
export class IdleTimer {
  readonly #host: NodeHost;
  readonly #onTimeout: () => void;
  #durationMs = 0;
  #deadlineNs = Number.POSITIVE_INFINITY;
  #event: SimEvent | null = null;

  constructor(host: NodeHost, onTimeout: () => void) {
    this.#host = host;
    this.#onTimeout = onTimeout;
  }

  /** 0 turns it off. */
  set(durationMs: number): void {
    this.#durationMs = durationMs;
    this.#deadlineNs = Number.POSITIVE_INFINITY;
    this.touch();
  }

  touch(): void {
    if (this.#durationMs === 0) return;
    const { world, process } = this.#host;
    this.#deadlineNs = world.nowNs + process.machine.clock.toTrueNs(this.#durationMs);
    if (this.#event === null || this.#event.timeNs > this.#deadlineNs) this.#arm();
  }

  /** Turns it off and releases its event. */
  stop(): void {
    this.set(0);
    this.#event?.cancel();
    this.#event = null;
  }

  #arm(): void {
    this.#event?.cancel();
    const delayNs = this.#deadlineNs - this.#host.world.nowNs;
    this.#event = this.#host.later(delayNs, () => this.#fire(), this.#durationMs);
  }

  #fire(): void {
    this.#event = null;
    if (this.#deadlineNs === Number.POSITIVE_INFINITY) return;
    if (this.#deadlineNs > this.#host.world.nowNs) this.#arm();
    else this.#onTimeout();
  }
}
