/** Validates and normalizes the arguments of `node:fs` functions, as Node does before any system call. */
import { constants } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { types } from 'node:util';
import { invalidType, invalidValue, outOfRange } from './errors.ts';

const { O_APPEND, O_CREAT, O_EXCL, O_RDONLY, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = constants;
const INT32_MAX = 0x7fff_ffff;

const FLAGS: ReadonlyMap<string, number> = new Map(
  (
    [
      ['r', O_RDONLY],
      ['rs sr', O_RDONLY | O_SYNC],
      ['r+', O_RDWR],
      ['rs+ sr+', O_RDWR | O_SYNC],
      ['w', O_TRUNC | O_CREAT | O_WRONLY],
      ['wx xw', O_TRUNC | O_CREAT | O_WRONLY | O_EXCL],
      ['w+', O_TRUNC | O_CREAT | O_RDWR],
      ['wx+ xw+', O_TRUNC | O_CREAT | O_RDWR | O_EXCL],
      ['a', O_APPEND | O_CREAT | O_WRONLY],
      ['ax xa', O_APPEND | O_CREAT | O_WRONLY | O_EXCL],
      ['as sa', O_APPEND | O_CREAT | O_WRONLY | O_SYNC],
      ['a+', O_APPEND | O_CREAT | O_RDWR],
      ['ax+ xa+', O_APPEND | O_CREAT | O_RDWR | O_EXCL],
      ['as+ sa+', O_APPEND | O_CREAT | O_RDWR | O_SYNC],
    ] as const
  ).flatMap(([names, flags]) => names.split(' ').map((name) => [name, flags] as const)),
);

/** The options of all functions. Each reads its own. */
export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null | undefined;
  readonly flag?: unknown;
  readonly mode?: unknown;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
  readonly bigint?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
}

/** A string stands for the encoding. */
export function toOptions(value: unknown): Options {
  if (value === null || value === undefined || typeof value === 'function') return {};
  if (typeof value !== 'string' && typeof value !== 'object')
    throw invalidType('options', 'one of type string or object', value);
  const options = (typeof value === 'string' ? { encoding: value } : value) as Options;
  const { encoding } = options;
  if (encoding && encoding !== 'buffer' && !Buffer.isEncoding(encoding))
    throw invalidValue('encoding', encoding, 'is invalid encoding');
  return options;
}

export function toPath(value: unknown, name = 'path'): string {
  const path = pathText(value);
  if (path === undefined) throw invalidType(name, 'of type string or an instance of Buffer or URL', value);
  if (path.includes('\0'))
    throw invalidValue(name, value, 'must be a string, Uint8Array, or URL without null bytes');
  return path;
}

function pathText(value: unknown): string | undefined {
  if (typeof value === 'string') return value;
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  return value instanceof URL ? fileURLToPath(value) : undefined;
}

export function toInteger(value: unknown, name: string, min = 0, max = Number.MAX_SAFE_INTEGER): number {
  if (typeof value !== 'number') throw invalidType(name, 'of type number', value);
  if (!Number.isInteger(value)) throw outOfRange(name, 'an integer', value);
  if (value < min || value > max) throw outOfRange(name, `>= ${min} && <= ${max}`, value);
  return value;
}

export function toFd(value: unknown): number {
  return toInteger(value, 'fd', 0, INT32_MAX);
}

export function toFlags(value: unknown, fallback: string): number {
  if (typeof value === 'number') return toInteger(value, 'flags', -INT32_MAX - 1, INT32_MAX);
  const flags = FLAGS.get((value ?? fallback) as string);
  if (flags === undefined) throw invalidValue('flags', value);
  return flags;
}

export function toMode(value: unknown, fallback?: number): number {
  if (typeof value !== 'string') return toInteger(value ?? fallback, 'mode', 0, 0xffff_ffff);
  if (/^[0-7]+$/.test(value)) return Number.parseInt(value, 8);
  throw invalidValue('mode', value, 'must be a 32-bit unsigned integer or an octal string');
}

/** Numbers and numeric strings are seconds, and a negative number means now. */
export function toTimeMs(value: unknown, nowMs: number): number {
  if (types.isDate(value)) return value.getTime();
  if (typeof value === 'string' && !Number.isNaN(Number(value))) return Number(value) * 1000;
  if (typeof value === 'number' && Number.isFinite(value)) return value < 0 ? nowMs : value * 1000;
  throw invalidType('time', 'an instance of Date or an Time in seconds', value);
}

/** Null is the descriptor's current position. */
export function toPosition(value: unknown): number | null {
  const position = typeof value === 'bigint' ? Number(value) : value;
  return Number.isSafeInteger(position) && (position as number) >= 0 ? (position as number) : null;
}

export function toView(value: unknown, name = 'buffer'): Uint8Array {
  if (!ArrayBuffer.isView(value))
    throw invalidType(name, 'an instance of Buffer, TypedArray, or DataView', value);
  return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
}

export function toViews(value: unknown): Uint8Array[] {
  if (!Array.isArray(value) || !value.every(ArrayBuffer.isView))
    throw invalidType('buffers', 'an ArrayBufferView[]', value);
  return value.map((each) => toView(each));
}

export function toBytes(value: unknown, encoding: unknown, name = 'data'): Uint8Array {
  if (ArrayBuffer.isView(value)) return toView(value);
  if (typeof value !== 'string')
    throw invalidType(name, 'of type string or an instance of Buffer, TypedArray, or DataView', value);
  const isEncoding = typeof encoding === 'string' && Buffer.isEncoding(encoding);
  return Buffer.from(value, isEncoding ? encoding : 'utf8');
}

/** The part of a buffer that one read or write transfers, and where in the file. */
export interface Transfer {
  readonly bytes: Uint8Array;
  readonly position: number | null;
}

/** `rest` is `offset, length, position`, or an object with these fields. */
export function toTransfer(buffer: unknown, rest: readonly unknown[]): Transfer {
  const view = toView(buffer);
  const fields = rest[0] as { offset?: unknown; length?: unknown; position?: unknown } | null | undefined;
  const [offset, length, position] =
    typeof fields === 'object' && fields !== null ? [fields.offset, fields.length, fields.position] : rest;
  const start = toInteger(offset ?? 0, 'offset', 0, view.length);
  const room = view.length - start;
  const count = toInteger(typeof length === 'number' ? length : room, 'length', 0, room);
  return { bytes: view.subarray(start, start + count), position: toPosition(position) };
}

/** A file name or path in the encoding that the caller asked for. */
export function encodeName(name: string, { encoding }: Options): string | Buffer {
  if (!encoding || encoding === 'utf8') return name;
  return encoding === 'buffer' ? Buffer.from(name) : Buffer.from(name).toString(encoding);
}
