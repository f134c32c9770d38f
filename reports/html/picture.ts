/**
 * The diagrams of anomaly views: small tables that highlight the contradicting cell, and transaction cycles.
 * They use text, marks and bars and no free drawing, so that they work on a phone, in print and in a screen
 * reader.
 */

/**
 * `wrong` is red, and marks only what the history rules out. `disputed` marks the sides of a contradiction
 * if either of them may be right. `faint` marks what matters less.
 */
export type Tone = 'plain' | 'wrong' | 'disputed' | 'faint';

/** An interval on the table's time axis, in percent. */
export interface Bar {
  readonly x: number;
  readonly width: number;
}

export interface Cell {
  readonly text: string;
  readonly tone: Tone;
  readonly bar: Bar | null;
}

export interface CycleStep {
  /** `T1` */
  readonly name: string;
  /** What it did, `r 1 [], append 2 20`. */
  readonly text: string;
  /** Who and when. */
  readonly note: string;
  /** Why it precedes the next: the kind of dependency, its meaning, and the explanation. */
  readonly edge: string;
  readonly meaning: string;
  readonly why: string;
}

export interface Picture {
  readonly title: string;
  /** Collapsed by default. */
  readonly folded: boolean;
  readonly note: string | null;
  readonly columns: readonly string[];
  /** Too many to stand side by side on a phone, where each row becomes a list. */
  readonly hasManyColumns: boolean;
  readonly rows: readonly (readonly Cell[])[];
  readonly cycle: readonly CycleStep[];
}

/** Columns that fit the width of a phone. */
const COLUMNS_ON_PHONE = 3;

export function cell(text: string | number, tone: Tone = 'plain'): Cell {
  return { text: String(text), tone, bar: null };
}

export function barCell(bar: Bar, tone: Tone = 'plain'): Cell {
  return { text: '', tone, bar };
}

interface Table {
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly Cell[])[];
  readonly note?: string;
  readonly folded?: boolean;
}

export function table({ note, folded = false, ...parts }: Table): Picture {
  const hasManyColumns =
    parts.columns.length > COLUMNS_ON_PHONE || parts.rows.flat().some(({ bar }) => bar !== null);
  return { ...parts, hasManyColumns, folded, note: note ?? null, cycle: [] };
}

export function cycle(title: string, steps: readonly CycleStep[]): Picture {
  return { title, folded: false, note: null, columns: [], hasManyColumns: false, rows: [], cycle: steps };
}

/** Places moments on an axis from the first to the last of them. */
export function axisOf(timesMs: readonly number[]): (fromMs: number, untilMs: number) => Bar {
  const from = timesMs.reduce((a, b) => Math.min(a, b), Infinity);
  const length = timesMs.reduce((a, b) => Math.max(a, b), -Infinity) - from || 1;
  const percentOf = (ms: number) => Math.round(((ms - from) / length) * 1000) / 10;
  return (begin, end) => ({ x: percentOf(begin), width: Math.max(0.4, percentOf(end) - percentOf(begin)) });
}
