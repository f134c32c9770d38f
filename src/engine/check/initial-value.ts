/** A register that does not start as null makes a correct history look invalid, so that case gets a hint. */

import { quoted } from '../../core/escaping/shell-word.ts';
import type { History } from '../../core/history/history.ts';
import type { CheckContext } from '../../core/verdict/checker.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import { checkSafely } from '../../run/analysis.ts';
import type { Choice } from './checker-selection.ts';

const REGISTER_MODELS: readonly unknown[] = ['register', 'cas-register'];

export function isInvalidRegister({ options }: Choice, { checker, valid }: CheckResult): boolean {
  return (
    valid === false && checker === 'linearizable' && REGISTER_MODELS.includes(options.model ?? 'cas-register')
  );
}

/** Names the initial value with which an invalid history is linearizable, if there is one. */
export function initialValueHint(
  { checker, options }: Choice,
  history: History,
  context: CheckContext,
): string | undefined {
  if ('init' in options || options.anyInit === true) return undefined;
  const init = firstUnwritten(history);
  if (typeof init !== 'number' && typeof init !== 'string') return undefined;
  const other = checker.configuration?.recreate({ ...checker.configuration.options, init });
  if (other === undefined || checkSafely(other, () => other.check(history, context)).valid !== true)
    return undefined;
  const option = `-o ${quoted(`init=${init}`)}`;
  const otherwise = `if they start as ${JSON.stringify(init)}, the history is linearizable`;
  return `registers are taken to start as null; ${otherwise} (${option})`;
}

/** The first value that was observed before any operation had tried to write it. */
export function firstUnwritten(history: History): unknown {
  const written = new Map<unknown, Set<unknown>>();
  for (const { type, f, key, value } of history) {
    const [observed, next] = f === 'cas' && Array.isArray(value) ? value : [value, value];
    if (type === 'invoke' && f !== 'read') written.set(key, (written.get(key) ?? new Set()).add(next));
    if (type === 'ok' && f !== 'write' && observed !== null && !written.get(key)?.has(observed))
      return observed;
  }
  return undefined;
}

/**
 * The results of the reads that began before any update of their key had succeeded, if no operation writes
 * that value to the key in any form. A later write of 0 does not count, since many stores start with 0. Empty
 * if a read returned null, which shows how registers start.
 */
export function unwrittenValues(history: History): unknown[] {
  const textOf = (key: unknown, value: unknown) =>
    JSON.stringify([key, typeof value === 'number' ? String(value) : value]);
  const written = new Set<string>();
  const updatedAt = new Map<unknown, number>();
  const early: { key: unknown; value: unknown }[] = [];
  for (const { index, type, process, f, key, value } of history) {
    if (process === 'nemesis') continue;
    if (f !== 'read') {
      if (type === 'invoke') written.add(textOf(key, f === 'cas' && Array.isArray(value) ? value[1] : value));
      else if (type === 'ok' && !updatedAt.has(key)) updatedAt.set(key, index);
    } else if (type === 'ok') {
      if (value === null) return [];
      const isEarly = history.pairOf(index) < (updatedAt.get(key) ?? index);
      if (isEarly && !written.has(textOf(key, value))) early.push({ key, value });
    }
  }
  const values = early
    .filter(({ key, value }) => value === 0 || !written.has(textOf(key, value)))
    .map(({ value }) => value);
  // A single such value that is written to another key has more likely come from there.
  const isMisplaced =
    values.length === 1 &&
    values[0] !== 0 &&
    history.keys.some((key) => [values[0]].flat().some((part) => written.has(textOf(key, part))));
  return isMisplaced ? [] : values;
}
