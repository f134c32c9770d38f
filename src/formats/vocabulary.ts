/** Other tools' spellings of operation types, function names and results. */

import { operationAccess } from '../core/history/access.ts';
import type { OpType } from '../core/history/op.ts';
import { isRecord } from '../core/record.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { wordOf } from './outcome-words.ts';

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

const READS: ReadonlySet<unknown> = new Set(
  [...FUNCTIONS].filter((f) => operationAccess({}, f, () => null) === 'read'),
);

/** For each kind of object, the other names of its functions. A history must fit one kind entirely. */
export const VOCABULARIES: readonly Readonly<Record<string, readonly string[]>>[] = [
  {
    read: ['get', 'r', 'load'],
    write: ['put', 'set', 'w', 'store', 'delete', 'del'],
    cas: ['compareandset', 'compareandswap'],
  },
  { get: ['read'], put: ['write', 'set'], append: [], delete: ['del', 'remove'] },
  {
    read: ['get', 'finalread'],
    add: [],
    'add-and-get': ['addandget'],
    increment: ['inc', 'incr', 'incrby'],
    decrement: ['dec', 'decr', 'decrby'],
  },
  { read: ['get', 'finalread', 'readall'], add: ['insert'] },
  { enqueue: ['enq', 'offer'], dequeue: ['deq', 'poll'], drain: [] },
  { acquire: ['lock'], release: ['unlock'] },
  { transfer: [], read: ['readall'] },
];

/** A name that several vocabularies have means what the first says, unless it is a usual name itself. */
const USUAL_NAMES: ReadonlyMap<string, string> = new Map([
  ...VOCABULARIES.toReversed()
    .flatMap((vocabulary) => Object.entries(vocabulary))
    .flatMap(([usual, others]) => [usual, ...others].map((name) => [name, usual] as const))
    // These have an argument in other workloads: a set's element, or a log's keys.
    .filter(([name]) => name !== 'remove' && name !== 'poll'),
  ...[...FUNCTIONS, 'range'].map((name) => [name, name] as const),
  ['del', 'delete'],
]);

/** Functions for which `false` cannot be a result, only a way to say that they failed. */
const UPDATES: ReadonlySet<string> = new Set([
  ...['cas', 'write', 'put', 'append', 'txn', 'transfer'],
  ...['enqueue', 'push', 'acquire', 'release'],
]);

/** The error of a failed cas that has none. `failObserves` counts it as a mismatch, as Porcupine does. */
export const NO_REASON = 'no-reason';

/** The remark on a delete that reports having removed its key, as `not-found` is on one that has not. */
export const KEY_FOUND = 'found';

/** The operation of the models that deletes a key, and returns whether it had a value. */
export const TEST_AND_DELETE = 'test-and-delete';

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

/** Programs write 0, -1, "" or "nil" for no value, much as they do for no error. */
export function isPlaceholder(value: unknown): boolean {
  return value === -1 || value === '0' || !isError(value);
}

export function functionOf(f: unknown): unknown {
  if (f === 'txn' || typeof f !== 'string' || FUNCTIONS.has(f)) return f;
  const plain = f.toLowerCase().replace(/^:/, '');
  return FUNCTIONS.has(plain) ? plain : f;
}

/** `read-operation` and `ReadOp` mean `read`. */
export function stemOf(f: string): string {
  return wordOf(f).replace(/(?<=.{3})(operation|op|request)$/, '');
}

/** The usual name of the function that a word stands for; undefined if it is no known function. */
export function usualFunction(word: unknown): string | undefined {
  return typeof word === 'string' ? (USUAL_NAMES.get(word) ?? USUAL_NAMES.get(stemOf(word))) : undefined;
}

export function isOpType(type: unknown): type is OpType {
  return type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info';
}

export function isNemesis(name: unknown): boolean {
  return typeof name === 'string' && /nemesis/i.test(name);
}

export function isKnownFunction(f: unknown): boolean {
  return FUNCTIONS.has(functionOf(f) as string);
}

/** Only known functions count, because the reader must keep the arguments of other reads, such as a poll. */
export function isRead(f: unknown): boolean {
  return READS.has(f);
}

export function isOverwrite(f: unknown): boolean {
  return f === 'write' || f === 'put';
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
  const rule = 'record an operation that did not take effect with type fail';
  throw new LineError(
    `${excerpt(f)} completes with type ok, but its result is ${excerpt(JSON.stringify(result))}; ${rule}`,
  );
}

/** What the invocation of a completion had as its value. */
export function argumentOf(f: unknown, value: unknown): unknown {
  if (!Array.isArray(value) || !value.every(Array.isArray)) return isRead(f) ? null : value;
  return value.map((micro) => (micro[0] === 'r' ? ['r', micro[1], null] : micro));
}
