/**
 * Frames in flight on a slow link. They arrive in order, as on a TCP connection, so a fast frame waits behind
 * a slow one. A bandwidth limit delays a frame until the earlier ones are through.
 */
import type { LinkState } from './link-state.ts';

interface Held {
  readonly bytes: Uint8Array;
  readonly dueMs: number;
}

export class DelayLine {
  readonly #link: LinkState;
  readonly #deliver: (frames: readonly Uint8Array[]) => void;
  #held: Held[] = [];
  #timer: NodeJS.Timeout | null = null;
  #freeAtMs = 0;
  bytes = 0;

  /** `deliver` receives the frames that are due, in order. */
  constructor(link: LinkState, deliver: (frames: readonly Uint8Array[]) => void) {
    this.#link = link;
    this.#deliver = deliver;
  }

  get length(): number {
    return this.#held.length;
  }

  push(bytes: Uint8Array): void {
    const nowMs = performance.now();
    const { bytesPerSecond } = this.#link.shape ?? {};
    const sendMs = bytesPerSecond === undefined ? 0 : (bytes.length / bytesPerSecond) * 1000;
    this.#freeAtMs = Math.max(nowMs, this.#freeAtMs) + sendMs;
    const dueMs = this.#freeAtMs + this.#link.drawDelayMs();
    if (dueMs > nowMs) this.#link.delayed++;
    this.#held.push({ bytes, dueMs: dueMs + this.#link.distanceMs });
    this.bytes += bytes.length;
    this.#timer ??= this.#arm(nowMs);
  }

  /** Drops all frames in flight, and returns their number. */
  clear(): number {
    return this.#empty().length;
  }

  /** Delivers all frames in flight immediately. */
  flushNow(): void {
    if (this.#held.length > 0) this.#deliver(this.#empty().map((held) => held.bytes));
  }

  #empty(): Held[] {
    const held = this.#held;
    this.#held = [];
    this.#freeAtMs = 0;
    this.bytes = 0;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    return held;
  }

  #arm(nowMs: number): NodeJS.Timeout {
    return setTimeout(this.#release, Math.ceil(this.#held[0]!.dueMs - nowMs));
  }

  readonly #release = (): void => {
    const nowMs = performance.now();
    let count = 0;
    while (count < this.#held.length && this.#held[count]!.dueMs <= nowMs) count++;
    const due = this.#held.splice(0, count).map((held) => held.bytes);
    for (const bytes of due) this.bytes -= bytes.length;
    this.#timer = this.#held.length > 0 ? this.#arm(nowMs) : null;
    this.#deliver(due);
  };
}
