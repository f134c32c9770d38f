/** Formats numbers, times and names. */
import path from 'node:path';
import type { Verdict } from '../core/verdict/verdict.ts';
import { clipped, duration, grouped } from '../core/wording.ts';

export { duration, grouped };

/** `1 fault`, `12 faults` */
export function plural(count: number, noun: string): string {
  return `${grouped(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** A time within a run: `5.143 s`. */
export function moment(ns: number): string {
  return `${(ns / 1e9).toFixed(3)} s`;
}

/** Run time over wall time: `×312`. */
export function speed({ ownMs, wallMs }: { ownMs: number; wallMs: number }): string {
  const ratio = ownMs / Math.max(wallMs, 1);
  return `×${ratio < 10 ? ratio.toFixed(ratio < 0.1 ? 2 : 1) : grouped(ratio)}`;
}

export const VERDICT_WORDS = { true: 'VALID', false: 'INVALID', unknown: 'UNKNOWN' } as const;

export function verdictWord(valid: Verdict): string {
  return VERDICT_WORDS[String(valid) as keyof typeof VERDICT_WORDS];
}

/** A path relative to the working directory, if it is inside it. */
export function displayPath(file: string): string {
  const relative = path.relative('', file);
  return relative === '' ? '.' : relative.startsWith('..') ? path.resolve(file) : relative;
}

/** An untrusted name, truncated to one short line. */
export function displayName(name: string): string {
  const line = name.replace(/\p{Cc}+/gu, ' ');
  return clipped(line, NAME_CHARS_MAX);
}

const NAME_CHARS_MAX = 40;

/** A line with its label in a column of fixed width. */
export function labelled(label: string, text: string): string {
  return `${label.padEnd(LABEL_COLUMNS - 1)} ${text}`;
}

export const LABEL_COLUMNS = 14;
