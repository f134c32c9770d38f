/**
 * Converts the cells of a CSV file, so that no two different ones become the same value. That depends on how
 * the whole file spells its values, which the profile records before any operation is parsed.
 */
import { exactJson } from '../store/exact-json.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { TextWindow } from '../store/text-window.ts';
import { EdnReader, NOTHING } from './edn-reader.ts';
import { fieldNamed } from './field-names.ts';
import type { Question } from './mapping/question.ts';
import type { TimePointsOption } from './read-options.ts';

const CONSTANTS: ReadonlyMap<string, unknown> = new Map([
  ...['nil', 'null', 'NULL', 'None', '<nil>', '(nil)', 'undefined'].map((word) => [word, null] as const),
  ...['true', 'True', 'TRUE'].map((word) => [word, true] as const),
  ...['false', 'False', 'FALSE'].map((word) => [word, false] as const),
] as [string, unknown][]);
const WHOLE_FLOAT = /^-?(?:0|[1-9]\d{0,14})\.0$/;
const GROUPED = /^[1-9]\d{0,2}(?:\.\d{3})+$/;

/** The ways in which one column has spelled its values. */
class ColumnSpellings {
  hasIntegers = false;
  hasWholeFloats = false;
  hasJsonStrings = false;
  hasBareText = false;
  readonly constants = new Set<string>();
  /** Numbers such as `1.100`, `1.100.000`, `900`, and those that no spreadsheet would have grouped so. */
  grouped: string | undefined;
  hasSeveralPoints = false;
  hasSmallIntegers = false;
  hasUngrouped = false;

  add(cell: string, mayGroup: boolean): void {
    if (CONSTANTS.has(cell)) this.constants.add(cell);
    else if (startsAsNumber(cell)) {
      this.hasIntegers ||= /^-?(?:0|[1-9]\d*)$/.test(cell);
      this.hasWholeFloats ||= cell.endsWith('.0') && WHOLE_FLOAT.test(cell);
      if (!mayGroup || this.hasUngrouped || !/^[\d.]+$/.test(cell)) return;
      if (GROUPED.test(cell)) this.grouped ??= cell;
      else if (/^\d{1,3}$/.test(cell)) this.hasSmallIntegers = true;
      else this.hasUngrouped = true;
      this.hasSeveralPoints ||= Number.isNaN(Number(cell));
    } else if (isQuoted(cell)) this.hasJsonStrings = true;
    else this.hasBareText ||= /^[^[{(]/.test(cell);
  }
}

interface CellRules {
  /** pandas writes `1.0` for 1 in a column that has empty cells. Beside a `1`, it is another value. */
  readonly areFloatsText: boolean;
  /** Some programs write every value as JSON. Beside bare text, quotation marks are part of the value. */
  readonly areQuotesText: boolean;
  /** A program spells each constant in one way, so one with two spellings is text. */
  readonly textConstants: ReadonlySet<unknown>;
}

const DEFAULT_RULES: CellRules = { areFloatsText: false, areQuotesText: false, textConstants: new Set() };

export type CellReader = (cell: string) => unknown;

export class Spellings {
  readonly #columns = new Map<string, ColumnSpellings>();

  /** For the profile: records the spellings of a column, and gives each cell its most likely value. */
  recorder(name: string, mayGroup: boolean): CellReader {
    const column = this.#columns.get(name) ?? new ColumnSpellings();
    this.#columns.set(name, column);
    const isGroupedTime = mayGroup && ['time', 'start', 'end'].includes(fieldNamed(name) ?? '');
    return (cell) => {
      column.add(cell, mayGroup);
      return isGroupedTime && GROUPED.test(cell) ? Number(cell.replaceAll('.', '')) : likelyValue(cell);
    };
  }

  /** The reader of columns whose values are compared with each other, such as arguments and results. */
  dataReader(names: readonly string[]): CellReader {
    const columns = names.flatMap((name) => this.#columns.get(name) ?? []);
    const twice = columns.flatMap(({ constants }) =>
      [...constants].map((each) => CONSTANTS.get(each)).filter((value, i, all) => all.indexOf(value) < i),
    );
    const rules = {
      areFloatsText: columns.some((each) => each.hasIntegers && each.hasWholeFloats),
      areQuotesText: columns.some((each) => each.hasJsonStrings && each.hasBareText),
      textConstants: new Set(twice),
    };
    return (cell) => cellValue(cell, rules);
  }

  /**
   * A spreadsheet may write 1100 as `1.100`. Beside a time such as `900`, that decides the order of events.
   */
  pointQuestion(timeNames: readonly string[]): Question | undefined {
    const columns = timeNames.flatMap((name) => this.#columns.get(name) ?? []);
    const example = columns.find(({ grouped }) => grouped)?.grouped;
    if (example === undefined || columns.some((each) => each.hasUngrouped)) return undefined;
    if (!columns.some((each) => each.hasSmallIntegers || each.hasSeveralPoints)) return undefined;
    const choice = 'pass --time-points thousands if it does, or --time-points decimal';
    return {
      message: `a point in the time ${excerpt(example)} may separate thousands; ${choice}`,
      answers: [
        { options: { timePoints: 'decimal' }, isLiteral: true },
        { options: { timePoints: 'thousands' } },
      ],
    };
  }
}

/** Times and indices are quantities, however they are written. */
export function quantityReader(points: TimePointsOption | undefined): CellReader {
  return (cell) => {
    if (!startsAsNumber(cell)) return likelyValue(cell);
    const isGrouped = points === 'thousands' && /^\d+\.[\d.]*$/.test(cell);
    if (isGrouped && !GROUPED.test(cell))
      throw new LineError(`the point in the time ${excerpt(cell)} does not separate thousands`);
    const text = isGrouped ? cell.replaceAll('.', '') : cell;
    return Math.abs(Number(text)) <= Number.MAX_SAFE_INTEGER ? Number(text) : text;
  };
}

/** For a column that may be free text, in which a bracket need not start a list. */
export function likelyValue(cell: string): unknown {
  try {
    return cellValue(cell, DEFAULT_RULES);
  } catch (thrown) {
    if (thrown instanceof LineError) return cell;
    throw thrown;
  }
}

function cellValue(cell: string, rules: CellRules): unknown {
  if (cell === '') return null;
  if (startsAsNumber(cell)) {
    const number = Number(cell);
    if (Math.abs(number) <= Number.MAX_SAFE_INTEGER && String(number) === cell) return number;
    return !rules.areFloatsText && WHOLE_FLOAT.test(cell) && cell !== '-0.0' ? number : cell;
  }
  const constant = CONSTANTS.get(cell);
  if (constant !== undefined) return rules.textConstants.has(constant) ? cell : constant;
  // Words in parentheses, such as `(not found)`, are a remark. A tuple has commas or numbers.
  if (cell[0] === '(') return cell.endsWith(')') && /^\(\)|[,\d":]/.test(cell) ? ednList(cell) : cell;
  if (cell[0] !== '[' && cell[0] !== '{' && (rules.areQuotesText || !isQuoted(cell))) return cell;
  try {
    return exactJson(cell);
  } catch (thrown) {
    if (thrown instanceof LineError) throw thrown;
    return cell[0] === '[' ? ednList(cell) : cell;
  }
}

function startsAsNumber(cell: string): boolean {
  const first = cell[0] ?? '';
  return (first >= '0' && first <= '9') || first === '-';
}

function isQuoted(cell: string): boolean {
  return cell.length > 1 && cell[0] === '"' && cell.endsWith('"');
}

/** A list as Clojure or Go prints it: `[1 2]`. */
function ednList(cell: string): unknown {
  const reader = new EdnReader(new TextWindow([cell]));
  const list = reader.next();
  if (reader.next() === NOTHING && !/\b(?:None|null)\b/.test(cell)) return list;
  throw new LineError(`a cell is neither JSON nor EDN: ${excerpt(cell)}`);
}
