/** Checks rows with values and timestamps: each read on its own, and the last read against all adds. */

import type { Anomaly, History, Key, Mismatch } from '../../src/index.ts';
import { onNode } from '../lib/describe-op.ts';
import { type Findings, formatValue, malformed } from '../lib/findings.ts';
import type { Skipped } from '../lib/malformed-responses.ts';
import { lacking, misordered, repeated, resultSubject } from '../lib/mismatch.ts';

interface Row {
  readonly value: number;
  readonly timestamp: Stamp;
}

interface TableRead {
  /** Invocation index. */
  readonly index: number;
  readonly rows: readonly Row[];
}

/** The rows of one key. */
interface Table {
  /** By value: invocation of the add that returned it. */
  readonly adds: Map<number, number>;
  last: TableRead | undefined;
}

export interface TablesInput {
  readonly history: History;
  readonly findings: Findings;
  readonly realtime: boolean;
}

export class Tables {
  reads = 0;
  /** Number of rows in the last reads. */
  rows = 0;
  readonly #input: TablesInput;
  readonly #tables = new Map<Key | undefined, Table>();

  constructor(input: TablesInput) {
    this.#input = input;
  }

  /** Records a row that an add returned. Returns an error message if it is malformed. */
  added(index: number, value: unknown): string | undefined {
    const row = rowOf(value);
    if (row === undefined)
      return malformed({ index, f: 'add' }, `returned ${formatValue(value)}, not {value, timestamp}`);
    this.#tableOf(index).adds.set(row.value, index);
    return undefined;
  }

  /** Records a read. Returns an error message if it is malformed. */
  read(read: { readonly index: number; readonly list: readonly unknown[] }): string | undefined {
    const { index, list } = read;
    const rows: Row[] = [];
    for (const item of list) {
      const row = rowOf(item);
      if (row === undefined) {
        return malformed(
          { index, f: 'read' },
          `returned the row ${formatValue(item)}, which is not {value, timestamp}`,
        );
      }
      rows.push(row);
    }
    this.reads++;
    const table = this.#tableOf(index);
    this.#checkOrder(index, rows);
    this.#checkDuplicates(index, rows);
    if (table.last === undefined || table.last.index < index) table.last = { index, rows };
    return undefined;
  }

  /** Final check, for lost rows. */
  check(skipped: Skipped): void {
    for (const { adds, last } of this.#tables.values()) {
      if (last === undefined || skipped.follows(last.index)) continue;
      this.rows += last.rows.length;
      const there = new Set(last.rows.map((row) => row.value));
      for (const [value, add] of adds) {
        if (there.has(value) || !this.#precedes(add, last.index)) continue;
        this.#add(
          'lost-row',
          { read: last.index, adds: [add] },
          `lacks the row with value ${value}, which operation ${add} had added before`,
          (result) => lacking(`the values in ${result}`, [value], last.rows.length),
        );
      }
    }
  }

  #tableOf(index: number): Table {
    const key = this.#input.history.keyAt(index);
    let table = this.#tables.get(key);
    if (table === undefined) {
      table = { adds: new Map(), last: undefined };
      this.#tables.set(key, table);
    }
    return table;
  }

  #precedes(add: number, read: number): boolean {
    const { history, realtime } = this.#input;
    return history.pairOf(add) < read && (realtime || history.processAt(add) === history.processAt(read));
  }

  /**
   * Compares each row with the largest value at an earlier timestamp. Reports at most one finding per read.
   */
  #checkOrder(read: number, rows: readonly Row[]): void {
    const sorted = [...rows].sort((a, b) => compareStamps(a.timestamp, b.timestamp));
    let largest: Row | undefined;
    let candidate: Row | undefined;
    for (const [i, row] of sorted.entries()) {
      // Rows with equal timestamps are unordered.
      if (i > 0 && compareStamps(sorted[i - 1]!.timestamp, row.timestamp) !== 0) largest = candidate;
      if (largest !== undefined && largest.value > row.value) {
        this.#inverted(read, largest, row);
        return;
      }
      if (candidate === undefined || candidate.value < row.value) candidate = row;
    }
  }

  #inverted(read: number, earlier: Row, later: Row): void {
    const text =
      `shows value ${earlier.value} with timestamp ${earlier.timestamp}, and the smaller value ${later.value} with ` +
      `the later timestamp ${later.timestamp}`;
    this.#add(
      'timestamp-inversion',
      { read, adds: this.#addsOf(read, [earlier.value, later.value]) },
      text,
      (result) =>
        misordered(`the values by timestamp in ${result}`, String(later.value), String(earlier.value)),
    );
  }

  #checkDuplicates(read: number, rows: readonly Row[]): void {
    const seen = new Set<number>();
    for (const { value } of rows) {
      if (seen.has(value)) {
        this.#add(
          'duplicate-row',
          { read, adds: this.#addsOf(read, [value]) },
          `shows the value ${value} twice`,
          (result) => repeated(`the values in ${result}`, value),
        );
        return;
      }
      seen.add(value);
    }
  }

  #addsOf(read: number, values: readonly number[]): number[] {
    const { adds } = this.#tableOf(read);
    return values.flatMap((value) => adds.get(value) ?? []);
  }

  #add(
    type: string,
    { read, adds }: { read: number; adds: readonly number[] },
    text: string,
    mismatch: (result: string) => Mismatch,
  ): void {
    const { history, findings } = this.#input;
    const key = history.keyAt(read);
    const where = key === undefined ? '' : `key ${key}: `;
    findings.add(
      type,
      (): Omit<Anomaly, 'type'> => ({
        message: `${where}process ${history.processAt(read)}'s read${onNode(history, read)} (op ${read}) ${text}`,
        mismatch: mismatch(resultSubject(history, read)),
        ops: [...adds, read].sort((a, b) => a - b),
        ...(key === undefined ? {} : { key }),
      }),
    );
  }
}

/** `{value, timestamp}` or `[value, timestamp]`. */
export function isRow(item: unknown): boolean {
  return rowOf(item) !== undefined;
}

function rowOf(item: unknown): Row | undefined {
  if (typeof item !== 'object' || item === null) return undefined;
  const { value, timestamp } = Array.isArray(item)
    ? { value: item[0], timestamp: item[1] }
    : (item as Record<string, unknown>);
  return typeof value === 'number' && Number.isFinite(value) && isStamp(timestamp)
    ? { value, timestamp }
    : undefined;
}

/** Timestamps are numbers, or digit strings with an optional fraction for greater precision. */
export type Stamp = number | string;

const DIGITS = /^\d+(\.\d+)?$/;

export function isStamp(value: unknown): value is Stamp {
  return (
    (typeof value === 'number' && Number.isFinite(value)) || (typeof value === 'string' && DIGITS.test(value))
  );
}

/** Negative if `a` is earlier, positive if it is later. */
export function compareStamps(a: Stamp, b: Stamp): number {
  if (typeof a === 'number' || typeof b === 'number') return Number(a) - Number(b);
  const [wholeA, fractionA] = partsOf(a);
  const [wholeB, fractionB] = partsOf(b);
  if (wholeA !== wholeB) return wholeA < wholeB ? -1 : 1;
  if (fractionA === fractionB) return 0;
  return fractionA < fractionB ? -1 : 1;
}

/** Without trailing zeros, fractions compare lexicographically. */
function partsOf(stamp: string): [bigint, string] {
  const [whole, fraction = ''] = stamp.split('.');
  return [BigInt(whole!), fraction.replace(/0+$/, '')];
}
