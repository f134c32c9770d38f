/**
 * The profile of a file: its columns, and a sample of its records from which a mapping is derived. The sample
 * has the first records, and each later one that shows a new kind of value for its function in some column.
 * So the only timeout in a million records is in the sample, which stays small. Patterns that span several
 * records, such as transactions, are also sought in stretches from all parts of the file.
 */

import { isRecord } from '../../core/record.ts';
import type { OpFields } from '../../store/op-parser.ts';
import { fieldNamed } from '../field-names.ts';
import { looksLikeError, meaningOfWord, wordOf } from '../outcome-words.ts';
import { clockHour } from '../times.ts';
import { usualFunction } from '../vocabulary.ts';

const HEAD_RECORDS = 1000;
const STRETCH_RECORDS = 250;
const STRETCHES_MAX = 32;
const NESTING_MAX = 3;
/** A file may use data as the names of fields or functions; the profile must not grow with it. */
const COLUMNS_MAX = 1000;
const NESTED_COLUMNS_MAX = 64;
const FUNCTIONS_MAX = 64;
const SAMPLE_MAX = 20_000;
/** In a column with few values, such as a status, each value is a kind of its own. */
const VALUES_MAX = 24;

export class Column {
  readonly name: string;
  /** As in `Output.Err`. */
  readonly path: string;
  readonly parent: Column | undefined;
  readonly children = new Map<string, Column>();
  /** The column may be a position in a list, as `interval.0` is. */
  readonly isElement: boolean;
  readonly #isInherited: boolean;
  readonly #kindsByFunction = new Map<unknown, Set<unknown>>();

  constructor(name: string, parent?: Column) {
    this.name = name;
    this.parent = parent;
    this.path = parent === undefined ? name : `${parent.path}.${name}`;
    this.isElement = parent !== undefined && /^\d+$/.test(name);
    this.#isInherited = name in Object.prototype;
  }

  /** The column's value in a record; undefined if the record lacks it. */
  in(record: OpFields): unknown {
    const holder = this.parent === undefined ? record : this.parent.in(record);
    if (this.isElement && Array.isArray(holder)) return holder[Number(this.name)];
    if (!isRecord(holder) || (this.#isInherited && !Object.hasOwn(holder, this.name))) return undefined;
    return holder[this.name];
  }

  /** The two elements of a column of pairs. */
  halves(): Column[] {
    return [new Column('0', this), new Column('1', this)];
  }

  /** Registers a value, and returns whether it is the first of its kind for the function. */
  isNew(f: unknown, value: unknown): boolean {
    let kinds = this.#kindsByFunction.get(f);
    if (kinds === undefined) {
      if (f !== undefined && this.#kindsByFunction.size >= FUNCTIONS_MAX) return this.isNew(undefined, value);
      kinds = new Set();
      this.#kindsByFunction.set(f, kinds);
    }
    const { size } = kinds;
    if (typeof value !== 'object' && kinds.has(value)) return false;
    return kinds.add(size < VALUES_MAX && typeof value !== 'object' ? value : valueKind(value)).size > size;
  }
}

/** A value that may state an outcome is its own kind, and so is each hour of a clock. */
function valueKind(value: unknown): unknown {
  if (!value || value === true || value === 1) return value;
  if (typeof value !== 'string') return Array.isArray(value) ? Array : typeof value;
  if (clockHour(value) !== undefined) return value.slice(0, 3);
  if (!/\d/.test(value) && meaningOfWord(wordOf(value)) !== undefined) return value;
  return looksLikeError(value) ? Error : String;
}

export class Profile {
  readonly columns: Column[] = [];
  readonly topLevel = new Map<string, Column>();
  /** The sampled records in the order of the file, with their lines. */
  readonly sample = new Map<OpFields, number>();
  /** The first records, between which none is missing. */
  readonly head = new Set<OpFields>();
  /** False if the file may have columns that the profile has not seen. */
  isComplete = true;
  /** False for a table without a header, whose columns have only positions. */
  hasNames = true;
  /** In a table, a null may be a cell that the recorder has left empty. */
  isTable = false;
  readonly #functionColumns: Column[] = [];
  /** The records after the head, in stretches. Of the earlier ones, every `#stride`th is kept. */
  #stretches: { readonly number: number; readonly records: OpFields[] }[] = [];
  #stride = 1;
  #laterCount = 0;

  /** Consecutive records after the head: evenly spaced stretches, and the end of the file. */
  get stretches(): OpFields[][] {
    const joined: OpFields[][] = [];
    for (const [i, { number, records }] of this.#stretches.entries())
      if (this.#stretches[i - 1]?.number === number - 1) joined.at(-1)!.push(...records);
      else joined.push([...records]);
    return joined;
  }

  add(record: OpFields, line: () => number): void {
    const f = this.#functionColumns.find((column) => typeof column.in(record) === 'string')?.in(record);
    const isNew = this.#addFields(record, f, undefined, 1);
    const isHead = this.head.size < HEAD_RECORDS;
    if (isHead) this.head.add(record);
    else this.#addToStretch(record);
    if (isHead || (isNew && this.sample.size < SAMPLE_MAX)) this.sample.set(record, line());
  }

  #addToStretch(record: OpFields): void {
    const number = this.#laterCount++ / STRETCH_RECORDS;
    if (Number.isInteger(number)) {
      if (this.#stretches.length >= STRETCHES_MAX) this.#stride *= 2;
      this.#stretches = this.#stretches.filter(
        (each) => each.number % this.#stride === 0 || each.number === number - 1,
      );
      this.#stretches.push({ number, records: [] });
    }
    this.#stretches.at(-1)!.records.push(record);
  }

  #addFields(fields: OpFields, f: unknown, parent: Column | undefined, depth: number): boolean {
    const siblings = parent?.children ?? this.topLevel;
    let isNew = false;
    for (const name in fields) {
      const value = fields[name];
      if (value === undefined) continue;
      let column = siblings.get(name);
      if (column === undefined) {
        const isFull = parent
          ? siblings.size >= NESTED_COLUMNS_MAX || this.columns.length >= COLUMNS_MAX
          : siblings.size >= COLUMNS_MAX;
        if (isFull) continue;
        column = new Column(name, parent);
        siblings.set(name, column);
        this.columns.push(column);
        if (usualFunction(value) !== undefined || fieldNamed(name) === 'f')
          this.#functionColumns.push(column);
      }
      if (column.isNew(f, value)) isNew = true;
      if (depth < NESTING_MAX && isRecord(value) && this.#addFields(value, f, column, depth + 1))
        isNew = true;
    }
    return isNew;
  }

  /** The column with this path, whether or not the profile has seen it. */
  column(path: string): Column {
    const known = this.topLevel.get(path) ?? this.columns.find((each) => each.path === path);
    if (known !== undefined) return known;
    const dot = path.lastIndexOf('.');
    return new Column(path.slice(dot + 1), dot < 0 ? undefined : this.column(path.slice(0, dot)));
  }
}

export function isBlank(value: unknown): boolean {
  return value === undefined || value === null || value === '';
}
