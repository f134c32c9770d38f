/** Splits a node's output into lines, in linear time however long a line is. */

export class LineBuffer {
  readonly #onLine: (line: string) => void;
  #partial = '';

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  /** The text after the last newline. */
  get partial(): string {
    return this.#partial;
  }

  push(text: string): void {
    let start = 0;
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
      const line = this.#partial + text.slice(start, end);
      this.#partial = '';
      start = end + 1;
      this.#onLine(line);
    }
    this.#partial += text.slice(start);
  }

  /** Treats the partial line as complete. */
  flush(): void {
    if (this.#partial !== '') this.push('\n');
  }
}
