/**
 * Converts a parsed record into an operation, with a specific error for each field. Unknown fields are
 * ignored. This runs once per line of a history, so it does not go through the schema library.
 */
import { boundedExchanges } from '../core/history/exchanges.ts';
import { type NewOp, OP_TYPES } from '../core/history/history.ts';
import type { Key, OpType, ProcessId } from '../core/history/op.ts';
import { isRecord } from '../core/record.ts';
import { exactJson } from './exact-json.ts';
import { excerpt, LineError, NotJsonError } from './line-error.ts';

export interface ParsedOp extends NewOp {
  readonly index: number | undefined;
}

/** An unvalidated record. */
export type OpFields = Readonly<Record<string, unknown>>;

/** Histories store process numbers in 32 bits. */
export const PROCESS_MAX = 2 ** 31 - 1;

/** One line of JSON Lines. */
export function parseOpLine(text: string): ParsedOp {
  return opOf(objectOf(text));
}

/** Converts a record that has the field names of the JSON Lines format. */
export function opOf(fields: OpFields): ParsedOp {
  const { error, message } = fields;
  const key = keyField(fields.key);
  const node = nodeField(fields.node);
  const exchanges = boundedExchanges(fields.exchanges);
  return {
    index: indexField(fields.index),
    type: typeField(fields.type),
    process: processField(fields.process),
    f: nameField(fields.f),
    value: fields.value ?? null,
    timeNs: timeField(fields.time),
    ...(key === undefined ? {} : { key }),
    ...(error === undefined || error === null ? {} : { error: errorField(error) }),
    ...(typeof message === 'string' ? { message } : {}),
    ...(node === undefined ? {} : { node }),
    ...(exchanges && { exchanges }),
  };
}

/** The object of one line. Throws `LineError`. */
export function objectOf(text: string): OpFields {
  let value: unknown;
  try {
    value = exactJson(text);
  } catch (thrown) {
    if (thrown instanceof LineError) throw thrown;
    throw new NotJsonError(`not JSON: ${excerpt(text)}`);
  }
  if (isRecord(value)) return value;
  throw new LineError(`not an operation but ${excerpt(text)}; a history has one JSON object a line`);
}

export function indexField(index: unknown): number | undefined {
  return index === undefined ? undefined : countField('index', index, Number.MAX_SAFE_INTEGER);
}

export function typeField(type: unknown): OpType {
  if (type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info') return type;
  throw wrong('type', type, `one of ${OP_TYPES.join(', ')}`);
}

export function processField(process: unknown): ProcessId {
  if (typeof process === 'string' && process === 'nemesis') return process;
  return countField('process', process, PROCESS_MAX, ' or "nemesis"');
}

function countField(name: string, value: unknown, max: number, or = ''): number {
  const fits = Number.isSafeInteger(value) && (value as number) >= 0 && (value as number) <= max;
  if (fits) return value as number;
  throw wrong(name, value, `an integer from 0${or}`);
}

export function nameField(f: unknown): string {
  if (typeof f === 'string' && f !== '') return f;
  throw wrong('f', f, 'the name of a function');
}

/** Nanoseconds since 1970 exceed 2^53, so `exactJson` yields them as a string. */
const MANY_DIGITS = /^\d{16,20}$/;

export function timeField(time: unknown): number {
  if (typeof time === 'number' && time >= 0 && Number.isFinite(time)) return time;
  if (typeof time === 'string' && MANY_DIGITS.test(time)) return Number(time);
  throw wrong('time', time, 'nanoseconds since the run began');
}

export function keyField(key: unknown): Key | undefined {
  if (key === undefined || key === null) return undefined;
  if (typeof key === 'string' || typeof key === 'number') return key;
  throw wrong('key', key, 'a string or a number');
}

/** Other tools use this field freely, so anything but a name is ignored. */
export function nodeField(node: unknown): string | undefined {
  return typeof node === 'string' ? node : undefined;
}

function errorField(error: unknown): string {
  if (typeof error === 'string') return error;
  throw wrong('error', error, 'a string');
}

function wrong(field: string, value: unknown, expected: string): LineError {
  if (value === undefined) return new LineError(`"${field}" is missing; it must be ${expected}`);
  return new LineError(`"${field}" is ${excerpt(JSON.stringify(value))}; it must be ${expected}`);
}
