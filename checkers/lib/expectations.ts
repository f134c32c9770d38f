/** The common forms of a mismatch. Each takes its subject, then the expected side, then the observed one. */
import type { Mismatch } from '../../src/index.ts';

export function unequal(subject: string, expected: unknown, observed: unknown, unit?: string): Mismatch {
  return {
    subject,
    expected: { kind: 'value', value: expected, ...(unit && { unit }) },
    observed: { kind: 'value', value: observed, ...(unit && { unit }) },
  };
}

export function outOfRange(
  subject: string,
  range: { readonly min?: number; readonly max?: number },
  observed: unknown,
  unit?: string,
): Mismatch {
  return {
    ...unequal(subject, null, observed, unit),
    expected: { kind: 'range', ...range, ...(unit && { unit }) },
  };
}

/** For behaviour that has no value, such as a missing response. */
export function inWords(subject: string, expected: string, observed: string): Mismatch {
  return { subject, expected: { kind: 'text', text: expected }, observed: { kind: 'text', text: observed } };
}

export function missingFrom(subject: string, element: unknown): Mismatch {
  return {
    subject,
    expected: { kind: 'elements', present: [element] },
    observed: { kind: 'elements', absent: [element] },
  };
}

export function unexpectedIn(subject: string, element: unknown): Mismatch {
  const { expected, observed } = missingFrom(subject, element);
  return { subject, expected: observed, observed: expected };
}
