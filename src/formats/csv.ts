/**
 * CSV (RFC 4180), separated by commas, semicolons or tabs. Rows are split here because the
 * libraries for it neither stream synchronously nor report lines.
 */

import { counted } from '../core/wording.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import type { TextWindow } from '../store/text-window.ts';
import { fieldNamed } from './field-names.ts';
import { type HistoryFormat, isComment, UNENDED } from './format.ts';
import { usualFunction } from './vocabulary.ts';

const DELIMITERS = [',', ';', '\t', '|'] as const;
/** A row is the header if it names this many fields of an operation. */
const KNOWN_COLUMNS_MIN = 2;
const TITLE_LINES_MAX = 10;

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
    if (/^\s*[[({]/.test(head)) return false;
    if (knownHeader(head) !== undefined) return true;
    const cells = firstHeader(head)?.names ?? [];
    // A comment in EDN starts with a semicolon, and so with an empty cell.
    if (cells[0] === '' || !isData(cells)) return false;
    return cells.some(usualFunction) || cells.every((cell) => !/[\s{]/.test(cell));
  },

  read(window, sink) {
    while (window.text.split('\n', TITLE_LINES_MAX + 1).length <= TITLE_LINES_MAX && window.more());
    const known = knownHeader(window.text);
    const header = known ?? firstHeader(window.text);
    if (header === undefined) return;
    const { delimiter } = header;
    const hasHeader = !isData(header.names) || (known !== undefined && !known.names.some(usualFunction));
    const names = hasHeader ? header.names : header.names.map((_, i) => `column${i + 1}`);
    if (hasHeader) for (let line = 0; line <= header.line; line++) nextLine(window);
    else sink.startWithoutHeader();
    const twice = repeatedName(names);
    if (twice !== undefined) throw new LineError(`the header has the column "${excerpt(twice)}" twice`);
    const readers = names.map((name) => sink.cellReader(name, delimiter !== ','));
    const empty: Record<string, unknown> = Object.fromEntries(
      names.filter(Boolean).map((name) => [name, null]),
    );
    for (let row = nextRow(window, delimiter); row !== undefined; row = nextRow(window, delimiter)) {
      if (row.every((cell) => cell === '') || row.every((cell, i) => cell === names[i])) continue;
      if (row.length < names.length || row.slice(names.length).some((cell) => cell !== '')) {
        // A comment has fewer cells than a row whose first cell happens to start with #.
        if (isComment(row[0]!) && row.length < names.length) {
          sink.skipComment();
          continue;
        }
        if (window.isUnended && row.length < names.length) {
          sink.skipCutLine(row.join(delimiter));
          continue;
        }
        const hint = row.length > names.length ? `; quote a cell that contains "${delimiter}"` : '';
        const expected = `the ${hasHeader ? 'header' : 'first row'} ${names.length}`;
        const problem = `the row has ${counted(row.length, 'cell')}, and ${expected}${hint}`;
        const word = row.length === 1 ? /^[a-z]+/i.exec(row[0]!)?.[0] : undefined;
        if (word === undefined) throw new LineError(problem);
        sink.skipText(word, problem);
        continue;
      }
      const record = { ...empty };
      for (let i = 0; i < names.length; i++) if (names[i] !== '') record[names[i]!] = readers[i]!(row[i]!);
      sink.add(record);
    }
    if (hasHeader && header.line > 0) sink.note(`lines above the header were skipped: ${header.line}`);
    if (window.text !== '' && !/[\r\n]$/.test(window.text)) sink.note(UNENDED);
  },
};

/** A header has no numbers, except for the positions 0, 1, 2 with which pandas names columns. */
function isData(cells: readonly string[]): boolean {
  return (
    cells.length > 2 &&
    cells.some((cell) => /^-?\d+(\.\d+)?$/.test(cell)) &&
    cells.some((cell, i) => cell !== String(i))
  );
}

function repeatedName(names: readonly string[]): string | undefined {
  const seen = new Set<string>();
  for (const name of names) {
    if (seen.has(name)) return name;
    if (name !== '') seen.add(name);
  }
  return undefined;
}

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
