/**
 * The usual forms of `Anomaly.mismatch`. An expected side says what the other operations and the model allow.
 * If a checker does not know those values exactly, the side is a phrase that states a necessary condition.
 */
import type { History, Key, Mismatch, MismatchSide } from '../../src/index.ts';
import { describeOp } from './describe-op.ts';
import { without } from './difference.ts';
import { formatValue } from './findings.ts';
import { howOften } from './wording.ts';

export { inWords } from '../../src/index.ts';

/** A result stores every explained anomaly, so a side leaves large values to the history. */
const VALUE_CHARS_MAX = 2000;
const ELEMENTS_MAX = 8;

/** The expected side of a read of a value that no write accounts for. */
export const WRITTEN = 'only values that had been written';

/** The expected sides of an aborted read (G1a) and of an intermediate read (G1b). */
export const NOT_ABORTED = 'a value that no failed transaction wrote';
export const NOT_INTERMEDIATE = 'a value that its own transaction did not overwrite';

/** `the result of process 3's read on n2 (op 12) for key 7` */
export function resultSubject(history: History, op: number, key = history.keyAt(op)): string {
  return `the result of ${describeOp(history, op)}${forKey(key)}`;
}

/** ` for key 7`, or empty if there is no key. */
export function forKey(key: Key | undefined): string {
  return key === undefined ? '' : ` for key ${key}`;
}

export function textSide(text: string): MismatchSide {
  return { kind: 'text', text };
}

export function valueSide(value: unknown, unit?: string): MismatchSide {
  // JSON has no bigint, and a number would round the difference away.
  if (typeof value === 'bigint') return textSide(String(value));
  if (JSON.stringify(value ?? null).length <= VALUE_CHARS_MAX)
    return { kind: 'value', value: value ?? null, ...(unit && { unit }) };
  return textSide(Array.isArray(value) ? `a list of ${value.length} elements` : formatValue(value));
}

/** A string as `expected` is a phrase, and not a value. */
export function wrongValue(subject: string, expected: MismatchSide | string, observed: unknown): Mismatch {
  return {
    subject,
    expected: typeof expected === 'string' ? textSide(expected) : expected,
    observed: valueSide(observed),
  };
}

/** A collection of `size` elements lacks these. */
export function lacking(subject: string, elements: readonly unknown[], size?: number): Mismatch {
  const some = elements.slice(0, ELEMENTS_MAX);
  return {
    subject,
    expected: { kind: 'elements', present: some },
    observed: { kind: 'elements', absent: some, ...(size !== undefined && { size }) },
  };
}

/** A collection of `size` elements must not contain these. */
export function surplus(subject: string, elements: readonly unknown[], size?: number): Mismatch {
  const some = elements.slice(0, ELEMENTS_MAX);
  return {
    subject,
    expected: { kind: 'elements', absent: some },
    observed: { kind: 'elements', present: some, ...(size !== undefined && { size }) },
  };
}

/** A collection has copies of an element. Without `times`, their number is not stated. */
export function repeated(subject: string, element: unknown, times?: number): Mismatch {
  const text = formatValue(element);
  return {
    subject,
    expected: textSide(`contains ${text} at most once`),
    observed: textSide(`contains ${text} ${times === undefined ? 'more than once' : howOften(times)}`),
  };
}

/** `first` had to precede `second`, and followed it. Both are names or formatted values. */
export function misordered(subject: string, first: string, second: string): Mismatch {
  return {
    subject,
    expected: textSide(`${first} before ${second}`),
    observed: textSide(`${second} before ${first}`),
  };
}

/** Two results that must be equal. Two lists are reduced to elements that only one of them has. */
export function unequal(subject: string, expected: unknown, observed: unknown, unit?: string): Mismatch {
  if (Array.isArray(expected) && Array.isArray(observed)) {
    const [missing, extra] = [without(expected, observed), without(observed, expected)];
    if (missing.length > 0) return lacking(subject, missing, observed.length);
    if (extra.length > 0) return surplus(subject, extra, observed.length);
  }
  return { subject, expected: valueSide(expected, unit), observed: valueSide(observed, unit) };
}

export function outOfRange(
  subject: string,
  range: { readonly min?: number; readonly max?: number },
  observed: unknown,
  unit?: string,
): Mismatch {
  const expected = { kind: 'range', ...range, ...(unit && { unit }) } as const;
  return { subject, expected, observed: valueSide(observed, unit) };
}

/** The number of elements that an operation returned; undefined unless it returned a list. */
export function resultSize(history: History, op: number): number | undefined {
  const result = history.valueAt(history.pairOf(op));
  return Array.isArray(result) ? result.length : undefined;
}
