/**
 * Wraps a console line with a hanging indent. Whatever a user may copy stays whole: a command, a path or a
 * URL. The line has been escaped already, and may contain colour codes.
 */
import { stripVTControlCharacters } from 'node:util';
import { grouped, LABEL_COLUMNS } from './format.ts';

/** No line is wider than this, on any terminal or in a pipe. */
export const COLUMNS_MAX = 200;

/** A longer line would fill many screens, so its end is omitted. */
const LINE_CHARS_MAX = 100_000;
const HANGING_COLUMNS = 2;
/** A label or a list marker that ends a line's prefix, as in `faultline: `, `✗ ` or `12. `. */
const MARKER = /^ *(?:(?:faultline:|[✓✗?↳│-]|\d+\.) )?/;
const UNBREAKABLE = [
  /"(?:npx|faultline) [^"]{1,1000}"/,
  /`[^`]{1,100}`/,
  /npx --no-install .*/,
  // A path that is quoted for a shell. It may contain an escaped quote.
  /(?<!\w)'(?=[^']{0,255}\/)(?:'\\''|[^']){1,1000}'(?!\w)/,
  /\d (?:ms|s|min|%)(?!\w)/,
  // GitHub Actions would read a line that starts with `::` as a command.
  /\s+::/,
];
/** A word is captured with the whitespace before it. */
const WORD = new RegExp(`(\\s*)((?:${UNBREAKABLE.map(({ source }) => source).join('|')}|\\S)+)`, 'g');
const COPYABLE = /npx --no-install |"faultline |^[^{[]*\//;

/** Without `givenIndent`, the line's own layout decides where continuation lines start. */
export function wrapLine(line: string, columns: number, givenIndent?: number): string[] {
  if (line.length <= columns || widthOf(line) <= columns) return [line];
  const indent = givenIndent ?? indentOf(stripVTControlCharacters(line), columns);
  const lines = [''];
  let width = 0;
  for (const [, space = '', word = ''] of truncated(line).trimEnd().matchAll(WORD)) {
    for (const [i, piece] of piecesOf(word, columns, indent).entries()) {
      const text = i === 0 ? space + piece : piece;
      // A label keeps its first word, so that a script finds a command or a path beside its label.
      const followsLabel = i === 0 && lines.length === 1 && width < Math.max(indent, LABEL_COLUMNS);
      const staysOnLine = followsLabel || width + widthOf(text) <= columns;
      if (staysOnLine) lines[lines.length - 1] += text;
      else lines.push(' '.repeat(indent) + piece);
      width = staysOnLine ? width + widthOf(text) : indent + widthOf(piece);
    }
  }
  return lines;
}

function truncated(line: string): string {
  if (line.length <= LINE_CHARS_MAX) return line;
  return `${line.slice(0, LINE_CHARS_MAX)}… (${grouped(line.length)} characters)`;
}

function widthOf(text: string): number {
  return stripVTControlCharacters(text).length;
}

/** Continuation lines start under the last column in the left half, or else under the text after a marker. */
function indentOf(line: string, columns: number): number {
  const left = line.slice(0, Math.floor(columns / 2));
  const column = /^.*\S {2,}(?=\S)/.exec(left)?.[0].length;
  const prefix = MARKER.exec(left)![0];
  return column ?? prefix.length + (prefix.trim() === '' ? HANGING_COLUMNS : 0);
}

/** A word is split only if it would exceed even the widest line, and then after a comma if possible. */
function piecesOf(word: string, columns: number, indent: number): string[] {
  const start = Math.max(indent, LABEL_COLUMNS);
  const plain = stripVTControlCharacters(word);
  if (start + plain.length <= COLUMNS_MAX || COPYABLE.test(plain)) return [word];
  const room = columns - start;
  const piece = `.{1,${room}}$|(?:.{1,${room - 1}},|.{1,${room}})(?!\\s*::)|.+`;
  return plain.match(new RegExp(piece, 'gu'))!;
}
