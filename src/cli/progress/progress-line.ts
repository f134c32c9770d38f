/**
 * A progress line. On a terminal it is redrawn a few times a second; elsewhere it is printed every few
 * seconds, so that a CI log shows how far the run got.
 */
import type { Terminal } from '../terminal.ts';

const LIVE_MS = 200;
const PLAIN_MS = 5000;

export class ProgressLine {
  readonly #terminal: Terminal;
  readonly #text: () => string;
  readonly #timer: NodeJS.Timeout;
  #announcedMs = -Infinity;

  constructor(terminal: Terminal, text: () => string) {
    this.#terminal = terminal;
    this.#text = text;
    this.#timer = setInterval(() => this.#show(), terminal.isLive ? LIVE_MS : PLAIN_MS);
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

  #show(): void {
    if (this.#terminal.isLive) this.#terminal.live(this.#text());
    else this.#terminal.note(this.#text());
  }
}
