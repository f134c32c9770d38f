/** The standard error of a node: logged up to a limit, and its last lines retained for error messages. */

import { noteLine } from '../../core/harness-lines.ts';
import { LineBuffer } from './line-buffer.ts';

/** For all nodes of a run together. The report loads the logs into memory. */
export const LOG_CHARS_MAX = 64 * 1024 * 1024;
const LINE_CHARS_MAX = 64 * 1024;
/** Counted for each line on top of its text. */
const LINE_OVERHEAD_CHARS = 50;
const TAIL_LINES = 16;
const TAIL_LINE_CHARS = 300;

export class NodeLog {
  readonly #write: (line: string) => void;
  readonly #lines = new LineBuffer((line) => this.#add(line));
  #charsLeft: number;
  #tail: string[] = [];

  constructor(write: (line: string) => void, nodeCount: number) {
    this.#write = write;
    this.#charsLeft = LOG_CHARS_MAX / nodeCount;
  }

  push(text: string): void {
    this.#lines.push(text);
    if (this.#lines.partial.length > LINE_CHARS_MAX) this.#lines.flush();
  }

  /** Ends an incarnation of the node, and returns its last lines. */
  takeTail(): string[] {
    this.#lines.flush();
    const tail = this.#tail.map((line) => line.slice(0, TAIL_LINE_CHARS).trimEnd());
    this.#tail = [];
    return tail;
  }

  #add(line: string): void {
    if (/\S/.test(line) && this.#tail.push(line) > TAIL_LINES) this.#tail.shift();
    if (this.#charsLeft < 0) return;
    this.#charsLeft -= line.length + LINE_OVERHEAD_CHARS;
    this.#write(
      this.#charsLeft < 0 ? noteLine('the log has reached its size limit; the rest is omitted') : line,
    );
  }
}
