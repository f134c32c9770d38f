/** Infers how the registers of transactions started, if its reads show that they were not empty. */
import type { History } from '../../core/history/history.ts';
import { isRecord } from '../../core/record.ts';
import { type Choice, REGISTER_TXN_CHECKERS } from './checker-selection.ts';

/** A plausible value of `-o init=` for these checkers. Undefined if a read has returned null. */
export function plausibleInit(history: History, chosen: readonly Choice[]): string | undefined {
  const isSearch = chosen.every(({ options }) => options.model === 'multi-register');
  if (!isSearch && !chosen.every(({ checker }) => REGISTER_TXN_CHECKERS.includes(checker.name)))
    return undefined;
  const written = new Map<string, Set<unknown>>();
  const initial = new Map<string, unknown>();
  for (const { type, process, f, value } of history) {
    if (process === 'nemesis') continue;
    for (const [name, register, content = null] of accessesOf(f, value)) {
      const key = String(register);
      if (name === 'w' || name === 'write') written.set(key, (written.get(key) ?? new Set()).add(content));
      else if (type !== 'ok') continue;
      else if (content === null) return undefined;
      else if (typeof content !== 'object' && !initial.has(key) && !written.get(key)?.has(content))
        initial.set(key, content);
    }
  }
  const values = [...new Set(initial.values())];
  const common = values.includes(0) ? 0 : values.length === 1 ? values[0] : undefined;
  const isUnwritten = common !== undefined && ![...written.values()].some((each) => each.has(common));
  if (!isSearch) return isUnwritten ? String(common) : undefined;
  // One early read of a value that is written later is a read from the future, unless the value is 0.
  if (initial.size < 2 && common !== 0 && !isUnwritten) return undefined;
  return JSON.stringify(
    values.length === 1 && typeof values[0] === 'number' ? values[0] : Object.fromEntries(initial),
  );
}

function accessesOf(f: string, value: unknown): unknown[][] {
  if (isRecord(value)) return Object.entries(value).map((entry) => [f, ...entry]);
  return Array.isArray(value) ? value.filter(Array.isArray) : [];
}
