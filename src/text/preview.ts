/** The first operations of a history as they were understood, so that a misread file is easy to spot. */
import { type History, NONE } from '../core/history/history.ts';
import type { CompletionType, Key, ProcessId } from '../core/history/op.ts';
import { clipped } from '../core/wording.ts';

const VALUE_CHARS_MAX = 60;

export interface PreviewedOp {
  readonly process: ProcessId;
  readonly f: string;
  readonly key: Key | null;
  readonly value: unknown;
  readonly outcome: CompletionType;
  /** Null unless the outcome is `ok`. */
  readonly result: unknown;
  readonly error: string | null;
  /** The positions of its invocation and completion among all events. */
  readonly invoked: number;
  readonly completed: number | null;
}

export function previewOf(history: History, count: number): PreviewedOp[] {
  const ops: PreviewedOp[] = [];
  for (let i = 0; i < history.length && ops.length < count; i++) {
    if (history.typeAt(i) !== 'invoke') continue;
    const { process, f, key = null, value } = history.op(i);
    const end = history.pairOf(i) === NONE ? undefined : history.op(history.pairOf(i));
    const outcome = history.outcomeOf(i);
    const response = { outcome, result: outcome === 'ok' ? end!.value : null, error: end?.error ?? null };
    ops.push({ process, f, key, value, ...response, invoked: i, completed: end?.index ?? null });
  }
  return ops;
}

/** Keys and values are shown as JSON, so that `1` and `"1"` differ. */
export function previewLines(ops: readonly PreviewedOp[]): string[] {
  const rows = [
    ['events', 'process', 'f', 'key', 'value', 'outcome', 'result or error'],
    ...ops.map(({ process, f, key, value, outcome, result, error, invoked, completed }) => [
      `${invoked}-${completed ?? ''}`,
      String(process),
      f,
      key === null ? '' : shown(key),
      shown(value),
      outcome,
      outcome === 'ok' ? shown(result) : error === null ? '' : shown(error),
    ]),
  ];
  const widths = rows[0]!.map((_, column) =>
    rows.reduce((max, row) => Math.max(max, row[column]!.length), 0),
  );
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column]!))
      .join('  ')
      .trimEnd(),
  );
}

function shown(value: unknown): string {
  const text = JSON.stringify(value ?? null);
  return clipped(text, VALUE_CHARS_MAX);
}
