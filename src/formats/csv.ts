/**
 * CSV (RFC 4180) with a header row, separated by commas, semicolons or tabs. A cell is text, unless it is a
 * list, a map, or a number that prints the same again. Rows are split here because the libraries for it
 * neither stream synchronously nor report lines.
 */
import { exactJson } from '../store/exact-json.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { TextWindow } from '../store/text-window.ts';
import { EdnReader, NOTHING } from './edn-reader.ts';
import { fieldNamed } from './field-names.ts';
import { type HistoryFormat, UNENDED } from './format.ts';
import type { Lessons } from './lessons.ts';
import { TimePoints } from './time-points.ts';

const DELIMITERS = [',', ';', '\t', '|'] as const;
/** A row is the header if it names this many fields of an operation. */
const KNOWN_COLUMNS_MIN = 2;
const TITLE_LINES_MAX = 10;
const WORDS: ReadonlyMap<string, unknown> = new Map([
  ...['nil', 'null', 'NULL', 'None', '<nil>', '(nil)', 'undefined'].map((word) => [word, null] as const),
  ...['true', 'True', 'TRUE'].map((word) => [word, true] as const),
  ...['false', 'False', 'FALSE'].map((word) => [word, false] as const),
] as [string, unknown][]);
const WHOLE_FLOAT = /^-?(?:0|[1-9]\d{0,14})\.0$/;

interface Header {
  readonly delimiter: string;
  readonly names: readonly string[];
  /** The number of lines above it. */
  readonly line: number;
}

export const csv: HistoryFormat = {
  title: 'CSV',
  about: 'CSV with a header row, such as type,process,f,value,time',
  extensions: ['.csv', '.tsv'],
  realtime: true,

  detect(head) {
    return !/^\s*[[({]/.test(head) && knownHeader(head) !== undefined;
  },

  read(window, sink) {
    while (window.text.split('\n', TITLE_LINES_MAX + 1).length <= TITLE_LINES_MAX && window.more());
    const header = knownHeader(window.text) ?? firstHeader(window.text);
    if (header === undefined) return;
    const { delimiter, names } = header;
    for (let line = 0; line <= header.line; line++) nextLine(window);
    const twice = names.find((name, i) => name !== '' && names.indexOf(name) < i);
    if (twice !== undefined) throw new LineError(`the header has the column "${excerpt(twice)}" twice`);
    const points = new TimePoints(sink.timePoints ?? (delimiter === ',' ? 'decimal' : undefined));
    const columns = names.map(
      (name) => new Column(name, sink.lessons, sink.isTime?.(name) ? points : undefined),
    );
    for (let row = nextRow(window, delimiter); row !== undefined; row = nextRow(window, delimiter)) {
      if (row.every((cell) => cell === '') || row.every((cell, i) => cell === names[i])) continue;
      if (row.length < names.length || row.slice(names.length).some((cell) => cell !== '')) {
        const hint = row.length > names.length ? `; quote a cell that contains "${delimiter}"` : '';
        throw new LineError(
          `the row has ${row.length} cell${row.length === 1 ? '' : 's'}, and the header ${names.length}${hint}`,
        );
      }
      sink.add(
        Object.fromEntries(
          names.flatMap((name, i) => (name === '' ? [] : [[name, columns[i]!.valueOf(row[i]!)]])),
        ),
      );
    }
    if (header.line > 0) sink.note(`lines above the header were skipped: ${header.line}`);
    if (window.text !== '' && !/[\r\n]$/.test(window.text)) sink.note(UNENDED);
  },
};

function headersIn(text: string): Header[] {
  return text.split('\n', TITLE_LINES_MAX).flatMap((row, line) =>
    row.trim() === ''
      ? []
      : DELIMITERS.map((delimiter) => ({
          delimiter,
          line,
          names: cellsOf(row, delimiter)?.map((name) => name.trim()) ?? [],
        })),
  );
}

function knownHeader(text: string): Header | undefined {
  const knownIn = ({ names }: Header) => new Set(names.flatMap((name) => fieldNamed(name) ?? [])).size;
  return headersIn(text).find((header) => knownIn(header) >= KNOWN_COLUMNS_MIN);
}

/** For columns that only `--fields` identifies: the first line, split into as many cells as possible. */
function firstHeader(text: string): Header | undefined {
  const [widest] = headersIn(text)
    .slice(0, DELIMITERS.length)
    .sort((a, b) => b.names.length - a.names.length);
  return widest;
}

function nextLine(window: TextWindow): string | undefined {
  const end = window.lineEnd();
  if (window.isWhole && window.at >= window.text.length) return undefined;
  const line = window.text.slice(window.at, end);
  window.mark = window.at;
  window.at = Math.min(end + 1, window.text.length);
  return line;
}

/** A quoted cell may span lines. */
function nextRow(window: TextWindow, delimiter: string): string[] | undefined {
  let text = nextLine(window);
  if (text === undefined) return undefined;
  let cells = cellsOf(text, delimiter);
  while (cells === undefined) {
    let line: string | undefined;
    do {
      line = nextLine(window);
      if (line === undefined) throw new LineError('the text ends inside a quoted cell');
      text += `\n${line}`;
    } while (!line.replaceAll('""', '').includes('"'));
    cells = cellsOf(text, delimiter);
  }
  return cells;
}

/** Undefined if the text ends inside quotes. */
function cellsOf(row: string, delimiter: string): string[] | undefined {
  const cells: string[] = [];
  for (let at = 0; ; at++) {
    while (row[at] === ' ') at++;
    let quoted = '';
    if (row[at] === '"') {
      let close = row.indexOf('"', at + 1);
      while (close >= 0 && row[close + 1] === '"') close = row.indexOf('"', close + 2);
      if (close < 0) return undefined;
      quoted = row.slice(at + 1, close).replaceAll('""', '"');
      at = close + 1;
    }
    const end = row.indexOf(delimiter, at);
    cells.push(quoted + row.slice(at, end < 0 ? row.length : end).trim());
    if (end < 0) return cells;
    at = end;
  }
}

/** Converts the cells of one column, so that no two different ones become the same value. */
class Column {
  readonly #name: string;
  readonly #lessons: Lessons;
  /** Times and indices are quantities, however they are written. */
  readonly #isNumeric: boolean;
  /** Set for a column of times. */
  readonly #points: TimePoints | undefined;
  #hasIntegers = false;
  #hasWholeFloats = false;
  #hasJsonStrings = false;
  #hasBareText = false;
  /** The first spelling of null, true and false. */
  readonly #spellings = new Map<unknown, string>();

  constructor(name: string, lessons: Lessons, points: TimePoints | undefined) {
    this.#points = points;
    this.#name = name;
    this.#lessons = lessons;
    this.#isNumeric = ['time', 'start', 'end', 'index'].includes(fieldNamed(name) ?? '');
  }

  valueOf(cell: string): unknown {
    if (cell === '') return null;
    if (WORDS.has(cell)) return this.#wordOf(cell);
    if (/^[-\d]/.test(cell)) return this.#numberOf(this.#points?.ungrouped(cell) ?? cell);
    if (!/^[[{(]/.test(cell)) return this.#textOf(cell);
    try {
      return exactJson(cell);
    } catch (thrown) {
      if (thrown instanceof LineError) throw thrown;
      return /^[[(]/.test(cell) ? listOf(cell) : cell;
    }
  }

  /** Some programs write every value as JSON. Beside bare text, quotation marks are part of the value. */
  #textOf(cell: string): unknown {
    const isJson = cell.length > 1 && cell.startsWith('"') && cell.endsWith('"');
    this.#hasJsonStrings ||= isJson;
    this.#hasBareText ||= !isJson;
    if (this.#hasJsonStrings && this.#hasBareText) this.#lessons.learn('quotes-are-text');
    if (!isJson || this.#lessons.has('quotes-are-text')) return cell;
    try {
      return JSON.parse(cell);
    } catch {
      return cell;
    }
  }

  /** A program spells each constant in one way, so a column with two spellings holds text. */
  #wordOf(cell: string): unknown {
    const value = WORDS.get(cell);
    if (this.#lessons.has('words-are-text', String(value))) return cell;
    if (!this.#spellings.has(value)) this.#spellings.set(value, cell);
    const isData = ['value', 'output', 'key'].includes(fieldNamed(this.#name) ?? 'value');
    if (isData && this.#spellings.get(value) !== cell) this.#lessons.learn('words-are-text', String(value));
    return value;
  }

  /** pandas writes `1.0` for 1 in a column that has empty cells. Beside a `1`, it is another value. */
  #numberOf(cell: string): unknown {
    const number = Number(cell);
    const isExact = Math.abs(number) <= Number.MAX_SAFE_INTEGER;
    if (this.#isNumeric) return isExact ? number : cell;
    const isCanonical = isExact && String(number) === cell;
    const isWholeFloat = WHOLE_FLOAT.test(cell) && cell !== '-0.0';
    this.#hasIntegers ||= isCanonical && Number.isInteger(number);
    this.#hasWholeFloats ||= isWholeFloat;
    if (this.#hasIntegers && this.#hasWholeFloats) this.#lessons.learn('floats-are-text');
    return isCanonical || (isWholeFloat && !this.#lessons.has('floats-are-text')) ? number : cell;
  }
}

/** A list as Clojure or Go prints it: `[1 2]`. */
function listOf(cell: string): unknown {
  const reader = new EdnReader(new TextWindow([cell]));
  const list = reader.next();
  if (reader.next() === NOTHING && !/\b(?:None|null)\b/.test(cell)) return list;
  throw new LineError(`a cell is neither JSON nor EDN: ${excerpt(cell)}`);
}
