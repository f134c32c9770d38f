/**
 * A phrase about a recorded step contains a reference to it, like a footnote. The references of the finished
 * sentences say exactly which steps the conclusion cites.
 */
import type { StepReference } from '../../steps/key-steps.ts';

/** The delimiters are private-use characters. */
const REFERENCE = /\uE000(\d+) ([^\uE001]*)\uE001/g;

export function reference(at: number, resource = ''): string {
  return `\uE000${at} ${resource}\uE001`;
}

export function withoutReferences(sentence: string): string {
  return sentence.replace(REFERENCE, '');
}

export function referencesIn(sentences: readonly string[]): StepReference[] {
  return [...sentences.join('').matchAll(REFERENCE)].map(([, at, resource]) => ({
    at: Number(at),
    resource: resource!,
  }));
}
