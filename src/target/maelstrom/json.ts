/**
 * JSON that keeps 64-bit integers exact. Nodes use them as ids and timestamps, and `JSON.parse` would round
 * distinct ones to the same number. Such an integer is represented as `{ "$integer": "DIGITS" }`.
 */
import { isRecord } from '../../core/record.ts';

const MAY_BE_INEXACT = /\d{16}/;
const MAY_BE_FLOAT = /\d[.eE]/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const INTEGER = /^-?[1-9]\d*$/;
const WRAPPED = /\{"\$integer":"(-?\d+)"\}/g;

export type JsonObject = Readonly<Record<string, unknown>>;

/** Throws `SyntaxError`. */
export function parseExact(text: string): unknown {
  if (!MAY_BE_INEXACT.test(text)) return JSON.parse(text);
  const wrap = (token: string) =>
    INTEGER.test(token) && !Number.isSafeInteger(Number(token)) ? `{"$integer":"${token}"}` : token;
  return JSON.parse(text.replace(STRING_OR_NUMBER, wrap));
}

/**
 * Also keeps `12.0` apart from `12`, as `{ "$float": "12.0" }`. They are different values to Maelstrom, and
 * to any client in a typed language.
 */
export function parseTyped(text: string): unknown {
  if (!MAY_BE_FLOAT.test(text)) return parseExact(text);
  const wrap = (token: string) =>
    MAY_BE_FLOAT.test(token) && Number.isSafeInteger(Number(token))
      ? `{"$float":"${Number(token)}.0"}`
      : token;
  return parseExact(text.replace(STRING_OR_NUMBER, wrap));
}

/** Undefined unless the value is an integer, of any size. */
export function integerOf(value: unknown): bigint | undefined {
  if (Number.isSafeInteger(value)) return BigInt(value as number);
  const digits = isRecord(value) ? value.$integer : undefined;
  return typeof digits === 'string' && INTEGER.test(digits) ? BigInt(digits) : undefined;
}

/** The inverse of `integerOf`. */
export function exact(integer: bigint): unknown {
  return Number.isSafeInteger(Number(integer)) ? Number(integer) : { $integer: String(integer) };
}

export function stringifyExact(value: unknown): string {
  return JSON.stringify(value).replace(WRAPPED, '$1');
}

/** Equal for structurally equal values, whatever the order of their fields. */
export function canonical(value: unknown): string {
  return JSON.stringify(value ?? null, (_, each: unknown) =>
    isRecord(each) ? Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1))) : each,
  );
}

/** The source text of a field of a JSON object, which must be valid and have that field. */
export function fieldText(json: string, name: string): string {
  let [depth, valueStart, key, found] = [0, 0, '', ''];
  for (let i = 0; i < json.length; i++) {
    const char = json[i];
    if (char === '"') {
      const start = i;
      for (i++; json[i] !== '"'; i++) if (json[i] === '\\') i++;
      if (depth === 1 && valueStart === 0) key = JSON.parse(json.slice(start, i + 1)) as string;
    } else if (char === '{' || char === '[') depth++;
    else if (depth > 1) depth -= Number(char === '}' || char === ']');
    else if (char === ':') valueStart = i + 1;
    else if (char === ',' || char === '}') {
      if (key === name) found = json.slice(valueStart, i).trim();
      valueStart = 0;
    }
  }
  return found;
}
