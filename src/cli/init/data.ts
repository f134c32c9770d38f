/** Reads the parts of a document whose structure nothing has validated. A part of the wrong type is empty. */
import { isRecord } from '../../core/record.ts';

export type Data = Readonly<Record<string, unknown>>;

export function objectOf(value: unknown): Data {
  return isRecord(value) ? (value as Data) : {};
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function isScalar(value: unknown): value is string | number | boolean {
  return ['string', 'number', 'boolean'].includes(typeof value);
}

/** `String` would expand the YAML aliases in a list, which can take exponential time. */
export function scalarText(value: unknown): string {
  return isScalar(value) ? String(value) : '';
}

/** The item with the highest score, and the first of several such items. */
export function highest<T>(items: readonly T[], score: (item: T) => number): T | undefined {
  const scores = items.map(score);
  return items[scores.indexOf(scores.reduce((a, b) => Math.max(a, b), -Infinity))];
}
