/** Describes how collections differ, so that no reader has to compare two lists by eye. */
import { canonicalText } from './canonical.ts';
import { formatValue } from './findings.ts';
import { abridged } from './wording.ts';

/** What one replica or process returned. */
export interface Holding {
  readonly holder: string;
  readonly elements: readonly unknown[];
}

/** `89, 113 and 250`, in ascending order. Further values are only counted. */
export function someValues(values: readonly unknown[]): string {
  const texts = [...new Set(values.map(formatValue))];
  return abridged(texts.sort((a, b) => a.length - b.length || (a < b ? -1 : 1)));
}

export function without(elements: readonly unknown[], others: readonly unknown[]): unknown[] {
  const excluded = new Set(others.map(canonicalText));
  return elements.filter((element) => !excluded.has(canonicalText(element)));
}

/** `only n3 has 89 and 113, and only n6 has 174`. The text is empty if both have the same elements. */
export function describeDifference(a: Holding, b: Holding): string {
  const surplus = (own: Holding, other: Holding): string[] => {
    const elements = without(own.elements, other.elements);
    return elements.length === 0 ? [] : [`only ${own.holder} has ${someValues(elements)}`];
  };
  return [...surplus(a, b), ...surplus(b, a)].join(', and ');
}
