/** A register that does not start as null makes a correct history look invalid, so that case gets a hint. */
import type { CheckContext } from '../../core/checker.ts';
import type { History } from '../../core/history.ts';
import { quoted } from '../../core/shell-word.ts';
import type { CheckResult } from '../../core/verdict.ts';
import { checkSafely } from '../../run/analysis.ts';
import type { Choice } from './checker-selection.ts';

const REGISTER_MODELS: readonly unknown[] = ['register', 'cas-register'];

/** Names the initial value with which an invalid history is linearizable, if there is one. */
export function initialValueHint(
  { checker, options }: Choice,
  { valid }: CheckResult,
  history: History,
  context: CheckContext,
): string | undefined {
  if (valid !== false || !REGISTER_MODELS.includes(options.model) || 'init' in options) return undefined;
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
function firstUnwritten(history: History): unknown {
  const written = new Map<unknown, Set<unknown>>();
  for (const { type, f, key, value } of history) {
    const [observed, next] = f === 'cas' && Array.isArray(value) ? value : [value, value];
    if (type === 'invoke' && f !== 'read') written.set(key, (written.get(key) ?? new Set()).add(next));
    if (type === 'ok' && f !== 'write' && observed !== null && !written.get(key)?.has(observed))
      return observed;
  }
  return undefined;
}
