/**
 * The only code that prints. Results go to standard output; progress, notes and errors go to standard error,
 * so that a pipe receives only the result. With `--json`, all other writes to standard output, including
 * those of user modules, are redirected to standard error. A reader that exits early (`| head`) is not an
 * error. All text is escaped here, because any of it may quote the system under test or a stored file.
 * Long lines are wrapped here too, so that no formatter needs to know the width.
 */
import { StringDecoder } from 'node:string_decoder';
import { FaultlineError } from '../core/errors.ts';
import { terminalJson, terminalLine, terminalText } from '../core/escaping/terminal-text.ts';
import { Painter } from '../text/painter.ts';
import { COLUMNS_MAX, wrapLine } from '../text/wrap.ts';

const CLEAR_LINE = '\r\u001b[2K';
const DEFAULT_COLUMNS = 80;
const COLUMNS_MIN = 40;
/** The reader closed the pipe, or the terminal is gone. */
const READER_GONE = new Set(['EPIPE', 'EIO', 'ERR_STREAM_DESTROYED']);

type Stream = NodeJS.WriteStream;

export interface TerminalOptions {
  readonly json: boolean;
  readonly stdout: Stream;
  readonly stderr: Stream;
  readonly env: Readonly<Record<string, string | undefined>>;
}

export class Terminal {
  /** Colours, only on a terminal and unless NO_COLOR is set. */
  readonly paint: Painter;
  /** Standard error is a terminal, so that a line can be rewritten. */
  readonly isLive: boolean;
  readonly #json: boolean;
  readonly #wraps: boolean;
  readonly #stdout: Stream;
  readonly #stderr: Stream;
  readonly #print: (text: string, done?: () => void) => void;
  /** Stands for `ESC [` in painted text until it has been escaped. No input can guess it. */
  readonly #introducer = `\ue000${Math.random()}\ue000`;
  readonly #decoders = { stdout: new StringDecoder(), stderr: new StringDecoder() };
  #line = '';
  #writeError: Error | undefined;
  #isOver = false;

  constructor({ json, stdout, stderr, env }: TerminalOptions) {
    const plain = env.NO_COLOR !== undefined && env.NO_COLOR !== '';
    const dumb = env.TERM === 'dumb';
    this.paint = new Painter(stdout.isTTY === true && !plain && !dumb, this.#introducer);
    this.isLive = stderr.isTTY === true && !dumb;
    this.#json = json;
    this.#wraps = !env.FAULTLINE_NO_WRAP;
    this.#stdout = stdout;
    this.#stderr = stderr;
    this.#print = stdout.write.bind(stdout);
    stdout.on('error', (error) => this.#onWriteError(error));
    stderr.on('error', () => {});
    if (json) stdout.write = stderr.write.bind(stderr) as Stream['write'];
  }

  /** Columns of the terminal on standard error. */
  get columns(): number {
    return this.#stderr.columns ?? DEFAULT_COLUMNS;
  }

  /** Prints part of the result; it may have several lines. */
  out(line = ''): void {
    this.#writeToStdout(this.#wrap(this.#render(line), this.#stdout));
  }

  /** Prints each string as one line of the result, which may wrap. A newline in a string is escaped. */
  print(lines: readonly string[]): void {
    for (const line of lines) this.out(terminalLine(line));
  }

  /** Prints data, or a page that has its own layout, without wrapping it. */
  verbatim(text: string, stream: 'stdout' | 'stderr' = 'stdout'): void {
    if (stream === 'stdout') this.#writeToStdout(this.#render(text));
    else this.#writeToStderr(this.#render(text));
  }

  /** The one object that `--json` promises; nothing without it. */
  json(value: Readonly<Record<string, unknown>>): void {
    if (this.#json && !this.#isOver) this.#print(`${terminalJson(JSON.stringify(value))}\n`);
  }

  /** Prints a note or an error. */
  note(line: string): void {
    this.#writeToStderr(this.#wrap(this.#render(line), this.#stderr));
  }

  /** Prints a workflow command for the CI runner, unescaped. The caller has escaped its arguments. */
  ciCommand(line: string): void {
    this.#writeToStderr(line);
  }

  /** Prints text that the `Terminal` of a child process has already escaped. */
  relay(stream: 'stdout' | 'stderr', text: string): void {
    if (this.#isOver) return;
    if (stream === 'stderr') this.#stderr.write(text);
    else if (!this.#json) this.#print(text);
  }

  /**
   * Writes the output of a command that the user has given. Only a terminal gets it escaped, so that a file
   * or a pipe gets the exact bytes. Resolves to false if they could not be written.
   */
  passThrough(name: 'stdout' | 'stderr', bytes: Uint8Array): Promise<boolean> {
    const stream = name === 'stdout' ? this.#stdout : this.#stderr;
    const data = stream.isTTY === true ? terminalText(this.#decoders[name].write(bytes)) : bytes;
    return new Promise((resolve) => stream.write(data, (error) => resolve(!error)));
  }

  #writeToStdout(line: string): void {
    if (this.#json || this.#isOver) return;
    const live = this.#line;
    this.live('');
    this.#print(`${line}\n`);
    this.live(live);
  }

  #writeToStderr(line: string): void {
    if (this.#isOver) return;
    const live = this.#line;
    this.live('');
    this.#stderr.write(`${line}\n`);
    this.live(live);
  }

  /** Rewrites the last line of the terminal; an empty string clears it. */
  live(line: string): void {
    if (!this.isLive || this.#isOver || line === this.#line) return;
    const fits = terminalLine(line).slice(0, Math.max(0, this.columns - 1));
    this.#stderr.write(CLEAR_LINE + fits);
    this.#line = line;
  }

  /** Suppresses all further output. */
  end(): void {
    this.live('');
    this.#isOver = true;
  }

  /** Undoes `end`, for the listeners of the process's exit. */
  resume(): void {
    this.#isOver = false;
  }

  /** Resolves when all output has been flushed. Throws if the result could not be written. */
  async drained(): Promise<void> {
    await new Promise<void>((resolve) => this.#print('', resolve));
    await new Promise<void>((resolve) => this.#stderr.write('', () => resolve()));
    if (this.#writeError === undefined) return;
    const message = `the outcome could not be written to standard output: ${this.#writeError.message}`;
    throw new FaultlineError('output-failed', message, this.#writeError);
  }

  #render(text: string): string {
    return terminalText(text).replaceAll(this.#introducer, '\u001b[');
  }

  /** A pipe has no columns, and a terminal of unknown size reports 0. */
  #wrap(text: string, stream: Stream): string {
    if (!this.#wraps) return text;
    const columns = Math.max(COLUMNS_MIN, Math.min(stream.columns || COLUMNS_MAX, COLUMNS_MAX));
    return text
      .split('\n')
      .flatMap((line) => wrapLine(line, columns))
      .join('\n');
  }

  #onWriteError(error: NodeJS.ErrnoException): void {
    if (!READER_GONE.has(error.code ?? '')) this.#writeError ??= error;
  }
}
