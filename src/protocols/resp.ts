/** Parses the values of Redis's serialization protocol, RESP 2 and 3. */
import { type ByteStream, expectThat, KEPT_BYTES_MAX, NO_BYTES, type Parser } from './byte-stream.ts';
import type { CallError, RedisValue } from './call.ts';

const DEPTH_MAX = 32;
const ITEMS_MAX = 4096;
/** A huge string must not hide the keys and options that follow it. */
const KEPT_BYTES_MIN = 256;
const LENGTH = /^.\d{1,15}$/;

/** How much more of one value may be kept. */
interface Budget {
  items: number;
  bytes: number;
}

/** Unless `isKept`, only an error or a null has its content. */
export function takeRespValue(stream: ByteStream, isKept: boolean): Parser<RedisValue> {
  return takeValue(stream, { items: isKept ? ITEMS_MAX : 0, bytes: KEPT_BYTES_MAX }, 0);
}

export function isRedisError(value: RedisValue): value is CallError {
  return value !== null && 'code' in value;
}

function* takeValue(stream: ByteStream, budget: Budget, depth: number): Parser<RedisValue> {
  const line = yield* stream.line();
  const type = line[0];
  expectThat(type !== undefined && depth <= DEPTH_MAX);
  const keptMax = budget.items-- > 0 ? Math.max(budget.bytes, KEPT_BYTES_MIN) : 0;
  budget.bytes -= line.length;
  if (type === '-') return decodedError(Buffer.from(line.slice(1), 'latin1'));
  if ('+:,(#'.includes(type)) return keptMax > 0 ? Buffer.from(line.slice(1, keptMax), 'latin1') : NO_BYTES;
  if (line === '_' || line === '$-1' || line === '*-1') return null;
  expectThat(LENGTH.test(line));
  const length = Number(line.slice(1));
  if ('$=!'.includes(type)) {
    const bytes = yield* stream.take(length, type === '!' ? KEPT_BYTES_MIN : keptMax);
    while (stream.available < 2) yield;
    expectThat(stream.byteAt(0) === 0x0d && stream.byteAt(1) === 0x0a);
    stream.advance(2);
    budget.bytes -= length;
    return type === '!' ? decodedError(bytes) : bytes;
  }
  expectThat('*~>%|'.includes(type));
  const items: RedisValue[] = [];
  for (let left = '%|'.includes(type) ? 2 * length : length; left > 0; left--) {
    const isKept = budget.items > 0;
    const item = yield* takeValue(stream, budget, depth + 1);
    if (isKept) items.push(item);
  }
  // Attributes precede the value that they describe.
  return type === '|' ? yield* takeValue(stream, budget, depth + 1) : items;
}

function decodedError(bytes: Buffer): CallError {
  const text = bytes.toString();
  const code = text.split(' ', 1)[0]!;
  return { code, message: text.slice(code.length + 1) };
}
