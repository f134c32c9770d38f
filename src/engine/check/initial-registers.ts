/** Infers how the registers of transactions started, if its reads show that they were not empty. */
import type { History } from '../../core/history/history.ts';
import { isRecord } from '../../store/op-parser.ts';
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
  if (!isSearch)
    return values.includes(0) && ![...written.values()].some((each) => each.has(0)) ? '0' : undefined;
  // One read of a value that was never written is a common bug, unless the value is 0.
  if (initial.size < 2 && values[0] !== 0) return undefined;
  return JSON.stringify(
    values.length === 1 && typeof values[0] === 'number' ? values[0] : Object.fromEntries(initial),
  );
}

function accessesOf(f: string, value: unknown): unknown[][] {
  if (isRecord(value)) return Object.entries(value).map((entry) => [f, ...entry]);
  return Array.isArray(value) ? value.filter(Array.isArray) : [];
}
