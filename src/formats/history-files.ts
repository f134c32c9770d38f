/** The files of one history, whose records can be streamed more than once. */
import { BadInputError } from '../core/errors.ts';
import { inputError } from '../store/history-file.ts';
import { LineError } from '../store/line-error.ts';
import { historyFiles, openSource, type Source } from '../store/text-source.ts';
import { TextWindow } from '../store/text-window.ts';
import { FENCE, FORMATS, type FormatName, fenceError, recognized, withHint } from './detection.ts';
import type { HistoryFormat } from './format.ts';
import { EarlierLineError } from './line-order.ts';
import type { LayoutOptions } from './read-options.ts';

/** Options of `readHistory`. */
export interface ReadOptions extends LayoutOptions {
  /** Detected by default. */
  readonly format?: FormatName;
  /** Bytes that are read at a time. */
  readonly chunkBytes?: number;
}

/** Length of the prefix used for detection. */
const HEAD_CHARS = 64 * 1024;

export class HistoryFiles {
  readonly isMerged: boolean;
  readonly #sources: readonly Source[];
  readonly #givenFormat: FormatName | undefined;
  /** The number of lines in the files before each file. */
  #offsets: number[] = [];
  #head = '';
  #window = new TextWindow([]);

  constructor(path: string | readonly string[], options: ReadOptions) {
    const paths = typeof path === 'string' ? [path] : path;
    this.isMerged = paths.length > 1;
    this.#givenFormat = options.format;
    if (paths.length === 0) throw new BadInputError('missing-argument', 'name at least one history file');
    if (options.ignoreTimes && (options.sortByTime || this.isMerged)) {
      const other = this.isMerged ? '--merge' : '--sort-by-time';
      throw new BadInputError('bad-option', `--ignore-times and ${other} exclude each other`);
    }
    this.#sources = paths.flatMap(historyFiles).map((file) => {
      try {
        return openSource(file, options.chunkBytes);
      } catch (thrown) {
        throw inputError(thrown, { path: file, line: 1 });
      }
    });
  }

  get count(): number {
    return this.#sources.length;
  }

  /** The line of the current record, counted over all files. */
  readonly line = (): number => (this.#offsets.at(-1) ?? 0) + this.#window.line;

  /** Calls `read` for each file, and returns the format of the history. */
  scan(read: (format: HistoryFormat, window: TextWindow) => void): FormatName {
    let format: FormatName | undefined;
    this.#offsets = [];
    for (const source of this.#sources) {
      const chunks = new Peeked(source.chunks());
      const previous = this.#offsets.at(-1);
      this.#offsets.push(
        previous === undefined ? 0 : previous + this.#window.lineAt(this.#window.text.length),
      );
      this.#window = new TextWindow(chunks);
      try {
        this.#head = chunks.head();
        const own: FormatName =
          this.#givenFormat ?? (this.isMerged ? undefined : format) ?? recognized(this.#head, source.name);
        if (format === undefined || this.#head.trim() !== '') format = own;
        read(FORMATS[own], this.#window);
      } finally {
        chunks.close();
      }
    }
    return format!;
  }

  /** Runs a step, and turns its `LineError` into a `BadInputError` with the file and the line. */
  located<T>(step: () => T): T {
    try {
      return step();
    } catch (thrown) {
      const at = this.#locate(thrown instanceof EarlierLineError ? thrown.line : this.line());
      if (thrown instanceof LineError && FENCE.test(this.#head.split('\n')[at.line - 1] ?? ''))
        throw fenceError(this.#head, at.path);
      throw inputError(withHint(thrown, this.#head, this.#givenFormat), at);
    }
  }

  close(): void {
    for (const source of this.#sources) source.close?.();
  }

  #locate(line: number): { path: string; line: number } {
    const file = Math.max(
      0,
      this.#offsets.findLastIndex((offset) => offset < line),
    );
    return { path: this.#sources[file]!.name, line: line - this.#offsets[file]! };
  }

  position(overallLine: number): string {
    const { path, line } = this.#locate(overallLine);
    return `${path}, line ${line}`;
  }
}

/** A chunk stream whose start can be peeked. If its lines end with a lone CR, they get line feeds. */
class Peeked implements Iterable<string> {
  readonly #rest: Iterator<string>;
  readonly #seen: string[] = [];
  #endsLinesWithCr = false;

  constructor(chunks: Iterable<string>) {
    this.#rest = chunks[Symbol.iterator]();
  }

  head(): string {
    let length = 0;
    while (length < HEAD_CHARS) {
      const next = this.#rest.next();
      if (next.done === true) break;
      this.#seen.push(next.value);
      length += next.value.length;
    }
    const head = this.#seen.join('').slice(0, HEAD_CHARS);
    this.#endsLinesWithCr = !head.includes('\n') && head.slice(0, -1).includes('\r');
    return this.#withLineFeeds(head);
  }

  *[Symbol.iterator](): Generator<string> {
    for (const chunk of this.#seen.splice(0)) yield this.#withLineFeeds(chunk);
    for (let next = this.#rest.next(); next.done !== true; next = this.#rest.next())
      yield this.#withLineFeeds(next.value);
  }

  #withLineFeeds(text: string): string {
    return this.#endsLinesWithCr ? text.replaceAll('\r', '\n') : text;
  }

  close(): void {
    this.#rest.return?.();
  }
}
