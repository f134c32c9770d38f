/**
 * Reads a history written by any supported tool. The format is detected from the content unless given, the
 * text is streamed in chunks, and every assumption is reported.
 */
import { BadInputError } from '../core/errors.ts';
import type { History } from '../core/history.ts';
import { unknownName } from '../core/nearest.ts';
import { inputError } from '../store/history-file.ts';
import { LineError } from '../store/line-error.ts';
import { historyFiles, openSource, type Source } from '../store/text-source.ts';
import { TextWindow } from '../store/text-window.ts';
import { awdit } from './awdit.ts';
import { csv } from './csv.ts';
import { edn, porcupineKv } from './edn.ts';
import { elleJson, porcupineJson } from './elle-json.ts';
import { etcd } from './etcd.ts';
import { type FieldMapping, fieldMappingOf } from './field-names.ts';
import type { HistoryFormat } from './format.ts';
import { jepsenLog } from './jepsen-log.ts';
import { jsonl } from './jsonl.ts';
import type { KeyTuplesOption } from './key-tuples.ts';
import { EarlierLineError } from './line-order.ts';
import { plume } from './plume.ts';
import { type RecordOptions, Records } from './records.ts';
import type { Durations, TimeUnit } from './times.ts';

export type { HistoryFormat } from './format.ts';

/** All formats by name, in detection order. */
export const FORMATS = {
  etcd,
  'porcupine-json': porcupineJson,
  jsonl,
  'elle-json': elleJson,
  plume,
  awdit,
  'jepsen-log': jepsenLog,
  csv,
  'porcupine-kv': porcupineKv,
  edn,
} as const satisfies Readonly<Record<string, HistoryFormat>>;

export type FormatName = keyof typeof FORMATS;

export const FORMAT_NAMES = Object.keys(FORMATS) as readonly FormatName[];

/** Length of the prefix used for detection. */
const HEAD_CHARS = 64 * 1024;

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
  /** The file's names for fields, such as `{ value: 'val', key: 'request.id' }`. */
  readonly fields?: FieldMapping;
  /** Bytes that are read at a time. */
  readonly chunkBytes?: number;
}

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

/**
 * Reads a file, a gzip file, the directory of a Jepsen, Maelstrom or etcd run, or standard input (`-`).
 * Throws `BadInputError`: `malformed-history` with file and line, or `no-such-file`.
 */
export function readHistory(path: string, options: ReadOptions = {}): ReadHistory {
  if (options.ignoreTimes && options.sortByTime)
    throw new BadInputError('bad-option', '--ignore-times and --sort-by-time exclude each other');
  const sources = historyFiles(path).map((file) => {
    try {
      return openSource(file, options.chunkBytes);
    } catch (thrown) {
      throw inputError(thrown, { path: file, line: 1 });
    }
  });
  const order = options.ignoreTimes ? 'lines' : options.sortByTime ? 'times' : 'both';
  return readPass(sources, options, order) ?? readPass(sources, options, 'times')!;
}

/** Undefined if the lines turn out to need sorting. */
function readPass(
  sources: readonly Source[],
  options: ReadOptions,
  order: RecordOptions['order'],
): ReadHistory | undefined {
  const { keyTuples = 'auto', timeUnit } = options;
  const fields = fieldMappingOf(options.fields ?? {});
  let { format } = options;
  let records: Records | undefined;
  let [path, head, window] = ['', '', new TextWindow([])];
  try {
    for (const source of sources) {
      const chunks = new Peeked(source.chunks());
      [path, window] = [source.name, new TextWindow(chunks)];
      try {
        head = chunks.head();
        format ??= recognized(head, path);
        const { isInOrder: isJepsen = false, realtime, read }: HistoryFormat = FORMATS[format];
        records ??= new Records({
          fields,
          keyTuples,
          order,
          timeUnit,
          isJepsen,
          realtime,
          line: () => window.line,
        });
        read(window, records);
      } finally {
        chunks.close();
      }
    }
    if (records!.needsSorting) return undefined;
    const { finalReadsFrom, ...read } = records!.finish();
    return { ...read, format: format!, ...(finalReadsFrom === undefined ? {} : { finalReadsFrom }) };
  } catch (thrown) {
    const line = thrown instanceof EarlierLineError ? thrown.line : window.line;
    throw inputError(withHint(thrown, head, options.format), { path, line });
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

function recognized(head: string, path: string): FormatName {
  const byName = FORMAT_NAMES.find((name) =>
    FORMATS[name].extensions.some((each) => path.replace(/\.gz$/, '').endsWith(each)),
  );
  if (head.trim() === '') return byName ?? 'jsonl';
  if (!isText(head)) throw notRecognized(`${path} is not text${binaryKind(head, path)}`);
  const name = formatOf(head) ?? byName;
  if (name !== undefined) return name;
  const formats = `${FORMAT_NAMES.join(', ')}; --format says which it is`;
  throw notRecognized(`${path} looks like none of the formats that are read: ${formats}`);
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
