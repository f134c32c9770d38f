/**
 * Reads a history written by any supported tool. The format is detected from the content unless given, the
 * text is streamed in chunks, and every assumption is reported.
 */
import { BadInputError } from '../core/errors.ts';
import type { History } from '../core/history/history.ts';
import { unknownName } from '../core/nearest.ts';
import { inputError } from '../store/history-file.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { historyFiles, openSource, type Source } from '../store/text-source.ts';
import { TextWindow } from '../store/text-window.ts';
import { awdit } from './awdit.ts';
import { callLog } from './call-log.ts';
import { csv } from './csv.ts';
import { dbcop } from './dbcop.ts';
import { edn, porcupineKv } from './edn.ts';
import { elleCycle } from './elle-cycle.ts';
import { elleJson, porcupineJson } from './elle-json.ts';
import { etcd } from './etcd.ts';
import { type FieldMapping, fieldMappingOf } from './field-names.ts';
import type { HistoryFormat } from './format.ts';
import { jepsenLog } from './jepsen-log.ts';
import { jsonl } from './jsonl.ts';
import type { KeyTuplesOption } from './key-tuples.ts';
import { Lessons } from './lessons.ts';
import { EarlierLineError, OrderConflictError } from './line-order.ts';
import { type OutcomeMapping, outcomeMappingOf } from './outcome-words.ts';
import { plume } from './plume.ts';
import type { Clients } from './processes.ts';
import { type RecordedHistory, type RecordOptions, Records } from './records.ts';
import { AmbiguousPointError, type TimePointsOption } from './time-points.ts';
import type { Durations, TimeUnit } from './times.ts';

export type { HistoryFormat } from './format.ts';

/** All formats by name, in detection order. */
export const FORMATS = {
  etcd,
  dbcop,
  'porcupine-json': porcupineJson,
  jsonl,
  'elle-json': elleJson,
  plume,
  awdit,
  'jepsen-log': jepsenLog,
  'elle-cycle': elleCycle,
  'call-log': callLog,
  csv,
  'porcupine-kv': porcupineKv,
  edn,
} as const satisfies Readonly<Record<string, HistoryFormat>>;

/** The name of a history format that `readHistory` reads. */
export type FormatName = keyof typeof FORMATS;

export const FORMAT_NAMES = Object.keys(FORMATS) as readonly FormatName[];

/** Length of the prefix used for detection. */
const HEAD_CHARS = 64 * 1024;

/** Options of `readHistory`. */
export interface ReadOptions {
  /** Detected by default. */
  readonly format?: FormatName;
  /** Whether values are [key value] tuples of independent keys; by default, only if that is unambiguous. */
  readonly keyTuples?: KeyTuplesOption;
  /** Use the order of operations as time; by default, only if there are no times. */
  readonly ignoreTimes?: boolean;
  /** Order events by their times, whatever the order of the lines. */
  readonly sortByTime?: boolean;
  /** The unit of numeric times; inferred by default. */
  readonly timeUnit?: TimeUnit;
  /** Whether a time such as `1.100` in a CSV file has a decimal point or a thousands separator. */
  readonly timePoints?: TimePointsOption;
  /** The file's names for fields, such as `{ value: 'val', key: 'request.id' }`. */
  readonly fields?: FieldMapping;
  /** Fields that bear on no verdict, such as `meta.status`. */
  readonly ignoreFields?: readonly string[];
  /** The meaning of the file's words for outcomes, such as `{ busy: 'fail' }`. */
  readonly outcomes?: OutcomeMapping;
  /** Bytes that are read at a time. */
  readonly chunkBytes?: number;
}

/** A history read from a file, with its format and what else the file says. */
export interface ReadHistory {
  readonly history: History;
  readonly format: FormatName;
  /** Assumptions, one sentence each, without a final period. */
  readonly notes: readonly string[];
  /** False if only the order within a process is meaningful. */
  readonly realtime: boolean;
  /** Whether durations are real. Checkers with time bounds need `known`. */
  readonly durations: Durations;
  /** The index of the first read that the file marks as final. */
  readonly finalReadsFrom?: number;
}

/** One way to understand a file. */
export interface Reading {
  readonly read: ReadHistory;
  /** The options that select it; empty if the file has only one. */
  readonly choice: string;
  /** No option of it departs from what the file says literally. */
  readonly isLiteral: boolean;
  readonly clients: Clients;
  /** The initial state that the file declares beside its operations. */
  readonly initial?: unknown;
  /** The position of the first operation without a key, if others have one. */
  readonly keylessAt: string | undefined;
  /** The file and line of the event at this index. It reads the file again. */
  positionOf(index: number): string;
}

export interface Readings {
  readonly readings: readonly [Reading, ...Reading[]];
  /** Why the file has several readings, if its outcomes or its order are in doubt. */
  readonly ambiguity?: BadInputError;
}

/**
 * Reads a file, a gzip file, the directory of a Jepsen, Maelstrom or etcd run, or standard input (`-`).
 * Several paths are merged by their times into one history. Throws `BadInputError`: `malformed-history` with
 * file and line, or `no-such-file`.
 */
export function readHistory(path: string | readonly string[], options: ReadOptions = {}): ReadHistory {
  const files = new Files(path, options);
  try {
    return files.read(options).read;
  } catch (thrown) {
    if (!(thrown instanceof AmbiguityError)) throw thrown;
    const { read, choice } = literalReading(readingsIn(files, options).readings, thrown);
    return { ...read, notes: [...read.notes, ambiguityNote(thrown, choice)] };
  } finally {
    files.close();
  }
}

/** The reading for a caller that needs one history. Throws `ambiguity` if none is literal. */
export function literalReading<T extends { readonly isLiteral?: boolean }>(
  readings: readonly T[],
  ambiguity: BadInputError,
): T {
  const literal = readings.find(({ isLiteral }) => isLiteral);
  if (literal === undefined) throw ambiguity;
  return literal;
}

export function ambiguityNote({ message }: BadInputError, choice: string): string {
  return `${message}; it is read as with ${choice}`;
}

/** Like `readHistory`, but returns every plausible reading of an ambiguous file. */
export function readingsOf(path: string | readonly string[], options: ReadOptions): Readings {
  const files = new Files(path, options);
  try {
    return readingsIn(files, options);
  } finally {
    files.close();
  }
}

function readingsIn(files: Files, options: ReadOptions): Readings {
  let ambiguity: BadInputError | undefined;
  const expanded = (given: ReadOptions, choices: readonly string[], isLiteral: boolean): Reading[] => {
    const branch = (more: ReadOptions, choice: string, isItLiteral = false) =>
      expanded({ ...given, ...more }, [...choices, choice], isLiteral && isItLiteral);
    try {
      const { mayHaveTuples, keyCandidate, ...read } = files.read(given);
      const reading = { ...read, isLiteral };
      if (keyCandidate !== undefined && !mayHaveTuples) {
        const { name, mapping } = keyCandidate;
        const keyed = orNone(() =>
          branch({ fields: { ...given.fields, key: mapping } }, `--fields key=${mapping}`),
        );
        const whole = { ...reading, choice: [...choices, `--ignore-fields ${name}`].join(' ') };
        return [whole, ...keyed.filter(({ keylessAt }) => keylessAt === undefined)];
      }
      if (!mayHaveTuples) return [{ ...reading, choice: choices.join(' ') }];
      // The doubt comes from reads that are invoked without a key, and a file of completions has none.
      if (!read.read.realtime) return branch({ keyTuples: 'yes' }, '--key-tuples yes', true);
      const whole = { ...reading, choice: [...choices, '--key-tuples no'].join(' ') };
      return [whole, ...branch({ keyTuples: 'yes' }, '--key-tuples yes')];
    } catch (thrown) {
      if (!(thrown instanceof AmbiguityError) || choices.length === CHOICES_MAX) throw thrown;
      ambiguity ??= thrown;
      if (thrown.mayRuleOut) {
        const possible = thrown.branches.flatMap((each) => orNone(() => branch(...each)));
        // If the file is rejected under every option, the first one shows why.
        return possible.length > 0 ? possible : branch(...thrown.branches[0]!);
      }
      try {
        return thrown.branches.flatMap((each) => branch(...each));
      } catch (inner) {
        throw inner instanceof BadInputError ? thrown : inner;
      }
    }
  };
  const readings = expanded(options, [], true) as [Reading, ...Reading[]];
  return { readings, ...(ambiguity && { ambiguity }) };
}

/** A reading under which the file is rejected is not plausible. */
function orNone(readings: () => Reading[]): Reading[] {
  try {
    return readings();
  } catch (thrown) {
    if (thrown instanceof BadInputError) return [];
    throw thrown;
  }
}

/** Each open choice multiplies the readings. */
const CHOICES_MAX = 3;

/** A rejection that each of several options would avoid. */
class AmbiguityError extends BadInputError {
  readonly branches: readonly (readonly [options: ReadOptions, choice: string, isLiteral?: boolean])[];
  /** The rest of the file may rule out a branch. */
  readonly mayRuleOut: boolean;

  constructor(message: string, branches: AmbiguityError['branches'], { mayRuleOut = false } = {}) {
    super('malformed-history', message);
    this.branches = branches;
    this.mayRuleOut = mayRuleOut;
  }
}

/** The files of one history, which can be read more than once. */
class Files {
  readonly #sources: readonly Source[];
  readonly #isMerged: boolean;
  /** The number of lines in the files before each file. */
  #offsets: number[] = [];

  constructor(path: string | readonly string[], options: ReadOptions) {
    const paths = typeof path === 'string' ? [path] : path;
    this.#isMerged = paths.length > 1;
    if (paths.length === 0) throw new BadInputError('missing-argument', 'name at least one history file');
    if (options.ignoreTimes && (options.sortByTime || this.#isMerged)) {
      const other = this.#isMerged ? '--merge' : '--sort-by-time';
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

  read(
    options: ReadOptions,
  ): Omit<Reading, 'choice' | 'isLiteral'> & Pick<RecordedHistory, 'mayHaveTuples' | 'keyCandidate'> {
    const lessons = new Lessons();
    let pass = this.#pass(options, lessons);
    while (pass === undefined) pass = this.#pass(options, lessons);
    const { history, format, realtime, durations, finalReadsFrom, keylessLine, clients, mayHaveTuples } =
      pass;
    const [unclear] = pass.unclear;
    if (unclear !== undefined) {
      const { word, message, line, meanings } = unclear;
      const absent = meanings.has('absent') ? `, ${word}=absent if the key did not exist` : '';
      const choice = `--outcomes ${word}=fail if it had no effect${absent}, or ${word}=info if that is unknown`;
      throw new AmbiguityError(
        `${this.#position(line)}: ${message}; pass ${unclear.choice ?? choice}`,
        [...meanings].map((each) => [
          { outcomes: { ...options.outcomes, [word]: each } },
          `--outcomes ${word}=${each}`,
          each === unclear.literal,
        ]),
      );
    }
    const keylessAt = keylessLine === undefined ? undefined : this.#position(keylessLine);
    const notes = [
      ...(this.#isMerged
        ? [`files merged by their times, which must be of one clock: ${this.#sources.length}`]
        : []),
      ...pass.notes,
      ...(keylessAt === undefined ? [] : [`some operations have no key, the first at ${keylessAt}`]),
    ];
    const read = {
      history,
      notes,
      realtime,
      durations,
      format,
      ...(finalReadsFrom === undefined ? {} : { finalReadsFrom }),
    };
    const positionOf = (index: number) => {
      let found = 1;
      this.#pass(options, lessons, (each, line) => {
        if (each === index) found = line;
      });
      return this.#position(found);
    };
    const { initial, keyCandidate } = pass;
    return { read, clients, initial, keylessAt, positionOf, mayHaveTuples, keyCandidate };
  }

  /** Undefined if the pass has learned something that changes how the files are read. */
  #pass(
    options: ReadOptions,
    lessons: Lessons,
    onEvent?: RecordOptions['onEvent'],
  ): (RecordedHistory & { format: FormatName }) | undefined {
    const isSorted = options.sortByTime || this.#isMerged || lessons.has('sort-by-time');
    const settings = {
      fields: fieldMappingOf(options.fields ?? {}),
      ignoreFields: options.ignoreFields ?? [],
      outcomes: outcomeMappingOf(options.outcomes ?? {}),
      keyTuples: options.keyTuples ?? 'auto',
      order: options.ignoreTimes ? 'lines' : isSorted ? 'times' : 'both',
      timeUnit: options.timeUnit,
      timePoints: options.timePoints,
      onEvent,
      isMerged: this.#isMerged,
      lessons,
      line: () => offset + window.line,
    } as const;
    let format: FormatName | undefined;
    let records: Records | undefined;
    let [offset, head, window] = [0, '', new TextWindow([])];
    this.#offsets = [];
    try {
      for (const source of this.#sources) {
        const chunks = new Peeked(source.chunks());
        if (records !== undefined) offset += window.lineAt(window.text.length);
        this.#offsets.push(offset);
        window = new TextWindow(chunks);
        try {
          head = chunks.head();
          const own =
            options.format ?? (this.#isMerged ? undefined : format) ?? recognized(head, source.name);
          if (format === undefined || head.trim() !== '') format = own;
          const {
            isInOrder: isJepsen = false,
            isJepsenOnly = false,
            realtime,
            read,
          }: HistoryFormat = FORMATS[own];
          records?.nextFile();
          records ??= new Records({ ...settings, isJepsen, isJepsenOnly, realtime });
          read(window, records);
        } finally {
          chunks.close();
        }
      }
      records!.learn();
      return lessons.endPass() ? undefined : { ...records!.finish(), format: format! };
    } catch (thrown) {
      if (thrown instanceof LineError && lessons.endPass()) return undefined;
      const line = thrown instanceof EarlierLineError ? thrown.line : settings.line();
      if (thrown instanceof AmbiguousPointError)
        throw new AmbiguityError(
          `${this.#position(line)}: ${thrown.message}`,
          [
            [{ timePoints: 'decimal' }, '--time-points decimal', true],
            [{ timePoints: 'thousands' }, '--time-points thousands'],
          ],
          { mayRuleOut: true },
        );
      if (thrown instanceof LineError && FENCE.test(head.split('\n')[this.#locate(line).line - 1] ?? ''))
        throw fenceError(head, this.#locate(line).path);
      if (!(thrown instanceof OrderConflictError))
        throw inputError(withHint(thrown, head, options.format), this.#locate(line));
      throw new AmbiguityError(`${this.#position(line)}: ${thrown.message}`, [
        [{ ignoreTimes: true }, '--ignore-times'],
        [{ sortByTime: true }, '--sort-by-time'],
      ]);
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

  #position(overallLine: number): string {
    const { path, line } = this.#locate(overallLine);
    return `${path}, line ${line}`;
  }
}

/** The format of that name; throws `BadInputError`. */
export function formatNamed(name: string): FormatName {
  const known = FORMAT_NAMES.find((each) => each === name);
  if (known !== undefined) return known;
  throw new BadInputError('unknown-name', unknownName('format', name, FORMAT_NAMES));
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

const NESTED_JSON = /^\s*\[\s*\[[\s[]*\{\s*"[^"]*":/;

function recognized(head: string, path: string): FormatName {
  const byName = FORMAT_NAMES.find((name) =>
    FORMATS[name].extensions.some((each) => path.replace(/\.gz$/, '').endsWith(each)),
  );
  if (head.trim() === '') return byName ?? 'jsonl';
  if (!isText(head)) throw notRecognized(`${path} is not text${binaryKind(head, path)}`);
  if (NESTED_JSON.test(head) && !dbcop.detect(head))
    throw notRecognized(
      `${path} is JSON with nested arrays; a history is one array of operations, or dbcop's sessions`,
    );
  const name = formatOf(head) ?? byName;
  if (name !== undefined) return name;
  if (FENCE.test(head)) throw fenceError(head, path);
  const lines = head.split('\n');
  const first = lines.findIndex((line) => line.trim() !== '');
  const start = `Line ${first + 1} is neither an operation nor a header: ${excerpt(lines[first]!.trim()).replace(/\p{Cc}/gu, ' ')}`;
  const formats = `${FORMAT_NAMES.join(', ')}; --format says which it is`;
  throw notRecognized(`${path} looks like none of the formats that are read: ${formats}. ${start}`);
}

const FENCE = /^ {0,3}(?:```|~~~)/m;

function fenceError(head: string, path: string): BadInputError {
  const line = head.split('\n').findIndex((each) => FENCE.test(each)) + 1;
  return notRecognized(`${path}, line ${line}: remove the Markdown code fence, and any text outside it`);
}

function formatOf(head: string): FormatName | undefined {
  return FORMAT_NAMES.find((name) => FORMATS[name].detect(head));
}

const NUL = '\0';
const NOT_DECODED = /\uFFFD/g;
const NOT_DECODED_RATIO_MAX = 0.02;

function isText(head: string): boolean {
  const notDecoded = head.match(NOT_DECODED)?.length ?? 0;
  return !head.includes(NUL) && notDecoded <= head.length * NOT_DECODED_RATIO_MAX;
}

/** Compressed formats by their magic bytes, as UTF-8 decodes them. */
const ARCHIVE = /^(?:PK|BZh|\uFFFD7zXZ|\(\uFFFD\/\uFFFD)/;

function binaryKind(head: string, path: string): string {
  if (head.startsWith('JEPSEN') || /\.(?:fressian|jepsen)$/.test(path))
    return " but a binary file of Jepsen's store; check the history.edn beside it";
  if (ARCHIVE.test(head) || head.startsWith('ustar', 257)) return ' but an archive; unpack it first';
  return /^(?:[ -~]\0|\0[ -~]){4}/.test(head) ? ' in UTF-8; it may be UTF-16 without a byte order mark' : '';
}

function notRecognized(message: string): BadInputError {
  return new BadInputError('malformed-history', message);
}

/** Points out that the text looks like another format than the given one. */
function withHint(thrown: unknown, head: string, given: FormatName | undefined): unknown {
  if (!(thrown instanceof LineError) || given === undefined) return thrown;
  const likely = formatOf(head);
  if (likely === undefined || FORMATS[likely].read === FORMATS[given].read) return thrown;
  return new LineError(`${thrown.message} (not ${given}? the text looks like ${likely})`);
}
