/** Parses the values of Redis's serialization protocol, RESP 2 and 3. */
import { type ByteStream, expectThat, KEPT_BYTES_MAX, NO_BYTES, type Parser } from './byte-stream.ts';
import type { CallError, RedisValue } from './call.ts';

const DEPTH_MAX = 32;
const ITEMS_MAX = 4096;
/** A huge string must not hide the keys and options that follow it. */
const KEPT_BYTES_MIN = 256;
const LENGTH = /^.\d{1,15}$/;
const [CR, LF, DOLLAR, ZERO] = [0x0d, 0x0a, 0x24, 0x30];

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
  expectThat(type !== undefined);
  const keptMax = budget.items-- > 0 ? Math.max(budget.bytes, KEPT_BYTES_MIN) : 0;
  if (type !== '$') budget.bytes -= line.length;
  if (type === '-') return decodedError(Buffer.from(line.slice(1), 'latin1'));
  if ('+:,(#'.includes(type)) return keptMax > 0 ? Buffer.from(line.slice(1, keptMax), 'latin1') : NO_BYTES;
  if (line === '_' || line === '$-1' || line === '*-1') return null;
  expectThat(LENGTH.test(line));
  const length = Number(line.slice(1));
  if ('$=!'.includes(type)) {
    const bytes = yield* stream.take(length, type === '!' ? KEPT_BYTES_MIN : keptMax);
    while (stream.available < 2) yield;
    expectThat(hasLineEnding(stream, 0));
    stream.advance(2);
    budget.bytes -= length;
    return type === '!' ? decodedError(bytes) : bytes;
  }
  expectThat('*~>%|'.includes(type) && depth < DEPTH_MAX);
  const items: RedisValue[] = [];
  for (let left = '%|'.includes(type) ? 2 * length : length; left > 0; left--) {
    const isKept = budget.items > 0;
    const item = takeShortString(stream, budget) ?? (yield* takeValue(stream, budget, depth + 1));
    if (isKept) items.push(item);
  }
  // Attributes precede the value that they describe.
  return type === '|' ? yield* takeValue(stream, budget, depth + 1) : items;
}

/** The fast path for most items: a string of less than 100 bytes that has arrived whole. */
function takeShortString(stream: ByteStream, budget: Budget): Buffer | undefined {
  if (stream.available < 6 || stream.byteAt(0) !== DOLLAR) return undefined;
  const start = stream.byteAt(2) === CR ? 4 : 5;
  const tens = start === 4 ? 0 : stream.byteAt(1) - ZERO;
  const ones = stream.byteAt(start - 3) - ZERO;
  if (tens < 0 || tens > 9 || ones < 0 || ones > 9) return undefined;
  const length = 10 * tens + ones;
  if (!hasLineEnding(stream, start - 2) || !hasLineEnding(stream, start + length)) return undefined;
  stream.advance(start);
  const bytes = stream.peek(budget.items-- > 0 ? length : 0);
  stream.advance(length + 2);
  budget.bytes -= length;
  return bytes;
}

function hasLineEnding(stream: ByteStream, index: number): boolean {
  return stream.available >= index + 2 && stream.byteAt(index) === CR && stream.byteAt(index + 1) === LF;
}

function decodedError(bytes: Buffer): CallError {
  const text = bytes.toString();
  const code = text.split(' ', 1)[0]!;
  return { code, message: text.slice(code.length + 1) };
}
