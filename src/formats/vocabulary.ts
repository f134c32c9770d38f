/** Other tools' spellings of operation types, function names and results. */
import type { OpType } from '../core/history/op.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { isRecord } from '../store/op-parser.ts';

/** `return` says only that the call ended, not how. */
export type EventType = OpType | 'return';

const TYPES: ReadonlyMap<string, EventType> = new Map([
  ...(['invoke', 'ok', 'fail', 'info'] as const).map((type) => [type, type] as const),
  ...['call', 'invocation', 'invoked', 'request', 'start', 'begin'].map((word) => [word, 'invoke'] as const),
  ...['return', 'response', 'reply', 'end', 'complete', 'completion'].map(
    (word) => [word, 'return'] as const,
  ),
]);

/** Functions that checkers know, and that are recognized in any case. */
const FUNCTIONS: ReadonlySet<string> = new Set([
  ...['read', 'write', 'cas', 'get', 'put', 'append', 'delete', 'add', 'txn'],
  ...['enqueue', 'dequeue', 'push', 'pop', 'acquire', 'release'],
]);

/** Functions for which `false` cannot be a result, only a way to say that they failed. */
const UPDATES: ReadonlySet<string> = new Set([
  ...['cas', 'write', 'put', 'append', 'txn', 'transfer'],
  ...['enqueue', 'push', 'acquire', 'release'],
]);

/** The error of a failed cas that has none. `failObserves` counts it as a mismatch, as Porcupine does. */
export const NO_REASON = 'no-reason';

const NO_ERROR = /^(ok|<?nil>?|null|none|no_?error|success|-)$/i;
const SUCCESS_FLAG = /^(ok|success|succeeded|swapped|applied)\??$/i;

/** Undefined for an unknown word. `InvokeOperation` and `CallEvent` mean what their first word does. */
export function typeNamed(word: unknown): EventType | undefined {
  if (typeof word !== 'string') return undefined;
  return TYPES.get(word) ?? TYPES.get(word.toLowerCase().replace(/^:|[-_]?(?:operation|op|event)$/g, ''));
}

/** Go writes an empty string, `<nil>` or `OK` where there is no error, and C a zero. */
export function isError(error: unknown): boolean {
  return Boolean(error) && !(typeof error === 'string' && NO_ERROR.test(error));
}

export function functionOf(f: unknown): unknown {
  if (f === 'txn' || typeof f !== 'string' || FUNCTIONS.has(f)) return f;
  const plain = f.toLowerCase().replace(/^:/, '');
  return FUNCTIONS.has(plain) ? plain : f;
}

export function isKnownFunction(f: unknown): boolean {
  return FUNCTIONS.has(functionOf(f) as string);
}

export function isRead(f: unknown): boolean {
  return f === 'read' || f === 'get';
}

/** The name of a field such as `success` that is false; undefined if there is none. */
function falseFlagOf(record: unknown): string | undefined {
  if (!isRecord(record)) return undefined;
  for (const name in record) if (record[name] === false && SUCCESS_FLAG.test(name)) return name;
  return undefined;
}

/** Rejects an `ok` whose result says that the update failed: checkers would take it as applied. */
export function checkSuccess(f: string, argument: unknown, result: unknown): void {
  if (!UPDATES.has(f) || (result !== false && falseFlagOf(result) === undefined)) return;
  if (JSON.stringify(argument) === JSON.stringify(result)) return;
  throw notApplied(f, `its result is ${excerpt(JSON.stringify(result))}`);
}

export function notApplied(f: unknown, sign: string): LineError {
  const rule = 'record an operation that did not take effect with type fail';
  return new LineError(`${excerpt(String(f))} completes with type ok, but ${sign}; ${rule}`);
}

/** What the invocation of a completion had as its value. */
export function argumentOf(f: unknown, value: unknown): unknown {
  if (!Array.isArray(value) || !value.every(Array.isArray)) return isRead(f) ? null : value;
  return value.map((micro) => (micro[0] === 'r' ? ['r', micro[1], null] : micro));
}
