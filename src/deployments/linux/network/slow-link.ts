/** The packets in flight on a link with a delay or a bandwidth limit. They leave in order. */
import type { LinkShape } from '../../../core/cluster.ts';

/** Like netem's limit. Further packets are lost. */
const PACKETS_MAX = 10_000;

interface InFlight {
  readonly dueMs: number;
  readonly deliver: () => void;
}

export class SlowLink {
  readonly #shape: LinkShape;
  readonly #inFlight: InFlight[] = [];
  /** When the link has transmitted everything that it has been given. */
  #freeMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(shape: LinkShape) {
    this.#shape = shape;
  }

  /** Returns false, and never calls `deliver`, if the link is full. */
  push(bytes: number, deliver: () => void): boolean {
    if (this.#inFlight.length >= PACKETS_MAX) return false;
    const { delayMs = 0, jitterMs = 0, bytesPerSecond = Infinity } = this.#shape;
    this.#freeMs = Math.max(this.#freeMs, performance.now()) + (bytes / bytesPerSecond) * 1000;
    this.#inFlight.push({ dueMs: this.#freeMs + delayMs + jitterMs * Math.random(), deliver });
    if (this.#timer === undefined) this.#deliverDue();
    return true;
  }

  /** Delivers everything at once. */
  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const { deliver } of this.#inFlight.splice(0)) deliver();
  }

  #deliverDue(): void {
    const nowMs = performance.now();
    while (this.#inFlight.length > 0 && this.#inFlight[0]!.dueMs <= nowMs) this.#inFlight.shift()!.deliver();
    const [next] = this.#inFlight;
    this.#timer = next && setTimeout(() => this.#deliverDue(), Math.ceil(next.dueMs - nowMs));
  }
}
