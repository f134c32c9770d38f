/**
 * A sliding window over a long text: chunks are appended and consumed text is dropped. File size is therefore
 * not limited by memory, and readers work on one flat string with plain offsets. Lines are counted as they
 * are dropped; a line number is computed only for an error message.
 */
import { LineError } from './line-error.ts';
import { publishReadProgress } from './read-progress.ts';

/** Length limit for one operation, so that a file without structure is rejected early. */
const ITEM_CHARS_MAX = 16 * 1024 * 1024;

export class TextWindow {
  text = '';
  /** Offset of the first unread character; `more` drops what precedes it. */
  at = 0;
  /** Offset of the current item, for error messages. */
  mark = 0;
  /** The window reaches to the end of the text. */
  isWhole = false;
  readonly #chunks: Iterator<string>;
  /** Line of the window's first character. */
  #line = 1;
  /** Line feeds before an offset, so that asking for the line of every item stays linear. */
  #counted = 0;
  #countedTo = 0;
  #droppedChars = 0;

  readonly #itemCharsMax: number;

  constructor(chunks: Iterable<string>, itemCharsMax = ITEM_CHARS_MAX) {
    this.#chunks = chunks[Symbol.iterator]();
    this.#itemCharsMax = itemCharsMax;
  }

  /**
   * Drops the text before `at` and appends at least as much as remains, so that re-parsing an incomplete
   * operation after each call costs at most twice its length. Returns false at the end of the input.
   */
  more(): boolean {
    if (this.isWhole) return false;
    const left = this.text.length - this.at;
    if (left > this.#itemCharsMax) {
      throw new LineError(`one operation, or one line, is longer than ${this.#itemCharsMax} characters`);
    }
    this.#line = this.lineAt(this.at);
    this.#droppedChars += this.at;
    publishReadProgress({ lineCount: this.#line - 1, charCount: this.#droppedChars + left });
    [this.#countedTo, this.#counted] = [0, 0];
    const parts = [this.text.slice(this.at)];
    let added = 0;
    do {
      const next = this.#chunks.next();
      if (next.done === true) this.isWhole = true;
      else added += parts[parts.push(next.value) - 1]!.length;
    } while (!this.isWhole && (added === 0 || added < left));
    // `join` yields a flat string; `+` would yield a rope, which is slow to index.
    this.text = parts.join('');
    this.mark = Math.max(0, this.mark - this.at);
    this.at = 0;
    return added > 0;
  }

  /** The end of the line that starts at `at`: the offset of its line feed, or the end of the text. */
  lineEnd(): number {
    let from = this.at;
    for (;;) {
      const end = this.text.indexOf('\n', from);
      if (end >= 0) return end;
      const seen = this.text.length - this.at;
      if (!this.more()) return this.text.length;
      from = this.at + seen;
    }
  }

  /**
   * Calls `take` with the start and end of each line, excluding the line feed, and sets `mark` to its start.
   */
  eachLine(take: (start: number, end: number) => void): void {
    for (;;) {
      const end = this.lineEnd();
      const { text, isWhole } = this;
      this.mark = this.at;
      take(this.at, end);
      if (isWhole && end === text.length) return;
      this.at = end + 1;
    }
  }

  /** Calls `take` with each remaining line, trimmed. Skips blank lines. */
  eachTrimmedLine(take: (line: string) => void): void {
    this.eachLine((start, end) => {
      const line = this.text.slice(start, end).trim();
      if (line !== '') take(line);
    });
  }

  /** Whether the current line is the last and has no newline, as after a torn write. */
  get isUnended(): boolean {
    return this.isWhole && this.mark < this.text.length && !this.text.includes('\n', this.mark);
  }

  /** Closes the source of chunks. Call it however reading ends. */
  close(): void {
    this.#chunks.return?.();
  }

  /** The 1-based number of the line that contains the offset. */
  lineAt(offset: number): number {
    if (offset < this.#countedTo) [this.#countedTo, this.#counted] = [0, 0];
    const { text } = this;
    for (let i = text.indexOf('\n', this.#countedTo); i >= 0 && i < offset; i = text.indexOf('\n', i + 1))
      this.#counted++;
    this.#countedTo = offset;
    return this.#line + this.#counted;
  }

  /** Line number of the current item. */
  get line(): number {
    return this.lineAt(this.mark);
  }
}
