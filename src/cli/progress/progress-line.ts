/**
 * A progress line. On a terminal it is redrawn a few times a second; elsewhere it is printed at growing
 * intervals, so that a CI log shows how far the run got without being flooded.
 */
import type { Terminal } from '../terminal.ts';

const LIVE_MS = 200;
const PLAIN_MS = 5000;
/** A log gets its next line after this share of the time so far, and at least once a minute. */
const PLAIN_GAP = { ratio: 0.3, ticksMax: 12 } as const;

export class ProgressLine {
  readonly #terminal: Terminal;
  readonly #text: () => string;
  readonly #timer: NodeJS.Timeout;
  #announcedMs = -Infinity;
  #tickCount = 0;
  #dueTick = 0;

  constructor(terminal: Terminal, text: () => string) {
    this.#terminal = terminal;
    this.#text = text;
    this.#timer = setInterval(() => this.#tick(), terminal.isLive ? LIVE_MS : PLAIN_MS);
    this.refresh();
  }

  /** Redraws at once on a terminal. */
  refresh(): void {
    if (this.#terminal.isLive) this.#show();
  }

  /** Shows news at once, in a log too. A log gets at most one such line between two regular ones. */
  announce(): void {
    if (!this.#terminal.isLive && performance.now() - this.#announcedMs < PLAIN_MS) return;
    this.#announcedMs = performance.now();
    this.#show();
  }

  end(): void {
    clearInterval(this.#timer);
    this.#terminal.live('');
  }

  #tick(): void {
    const tick = ++this.#tickCount;
    if (!this.#terminal.isLive && tick < this.#dueTick) return;
    this.#dueTick = tick + Math.min(PLAIN_GAP.ratio * tick, PLAIN_GAP.ticksMax);
    this.#show();
  }

  #show(): void {
    if (this.#terminal.isLive) this.#terminal.live(this.#text());
    else this.#terminal.note(this.#text());
  }
}
