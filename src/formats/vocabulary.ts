/** Other tools' spellings of operation types, function names and results. */
import type { OpType } from '../core/op.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { isRecord, type OpFields, typeField } from '../store/op-parser.ts';

/** `error` is absent on purpose: it does not say whether the operation may have taken effect. */
const TYPES: ReadonlyMap<string, OpType> = new Map([
  ...(['invoke', 'ok', 'fail', 'info'] as const).map((type) => [type, type] as const),
  ...['call', 'invocation'].map((word) => [word, 'invoke'] as const),
  ...['success', 'return', 'response'].map((word) => [word, 'ok'] as const),
  ...['timeout', 'unknown'].map((word) => [word, 'info'] as const),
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

const SUCCESS_FLAG = /^(ok|success|succeeded|swapped|applied)\??$/i;

/** Undefined for an unknown word. */
export function typeNamed(word: unknown): OpType | undefined {
  return typeof word === 'string' ? TYPES.get(word.toLowerCase().replace(/^:/, '')) : undefined;
}

/** Throws `LineError`. */
export function typeOf(word: unknown, error: unknown): OpType {
  if (word === 'invoke' || word === 'ok' || word === 'fail' || word === 'info') return word;
  const type = typeNamed(word) ?? typeField(word);
  // "return" says only that the call ended.
  return type === 'ok' && /^re/i.test(word as string) && isError(error) ? 'info' : type;
}

/** Go writes an empty string, or `OK`, where there is no error. */
export function isError(error: unknown): boolean {
  return error !== undefined && error !== null && error !== false && error !== '' && error !== 'OK';
}

export function functionOf(f: unknown): unknown {
  if (f === 'txn' || typeof f !== 'string' || FUNCTIONS.has(f)) return f;
  const plain = f.toLowerCase().replace(/^:/, '');
  return FUNCTIONS.has(plain) ? plain : f;
}

export function isRead(f: unknown): boolean {
  return f === 'read' || f === 'get';
}

/** The name of a field such as `success` that is false; undefined if there is none. */
export function falseFlagOf(record: unknown): string | undefined {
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

/** The same for an `ok` that says so beside its value, as in `"success": false`. */
export function checkFlags(f: unknown, output: unknown, record: OpFields): void {
  const flag = falseFlagOf(record);
  if (flag !== undefined) throw notApplied(f, `"${excerpt(flag)}" is false`);
  if (typeof f === 'string' && output !== undefined) checkSuccess(f, undefined, output);
}

function notApplied(f: unknown, sign: string): LineError {
  const rule = 'record an operation that did not take effect with type fail';
  return new LineError(`${excerpt(String(f))} completes with type ok, but ${sign}; ${rule}`);
}
