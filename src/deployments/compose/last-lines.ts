/** The end of a container's log, for messages. */

const KEPT_LINES = 5;
const LINE_CHARS_MAX = 200;

export class LastLines {
  readonly #lines: string[] = [];

  add(line: string): void {
    this.#lines.push(line.slice(0, LINE_CHARS_MAX));
    if (this.#lines.length > KEPT_LINES) this.#lines.shift();
  }

  get text(): string {
    return this.#lines.length === 0 ? 'it logged nothing' : `its last log lines: ${this.#lines.join(' | ')}`;
  }
}
