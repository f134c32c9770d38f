/** JSON numbers that a double cannot hold, such as 64-bit ids, which must go back to the server unchanged. */

/** A double holds every number of up to 15 digits, so only a text with a longer one needs a second look. */
const LONG_NUMBER = /(?:^|[:,[])\s*-?(?:[\d.]{16}|[\d.]+[eE][+-]?\d{3})/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|(-?\d[\d.eE+-]*)/g;

export class ExactNumber {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  toString(): string {
    return this.text;
  }

  /** `JSON.stringify` can keep the digits only in a string. `jsonText` writes them as a number. */
  toJSON(): string {
    return this.text;
  }
}

/** Like `JSON.parse`, but a number that a double would change becomes an `ExactNumber`. */
export function parseExactly(text: string): unknown {
  const rounded: unknown = JSON.parse(text);
  if (!LONG_NUMBER.test(text)) return rounded;
  // Before Node 21, a reviver does not get the source of a number.
  const quoted = text.replace(STRING_OR_NUMBER, (token, number?: string) =>
    number === undefined || fitsDouble(number) ? token : `"${number}"`,
  );
  return quoted === text ? rounded : withDigits(rounded, JSON.parse(quoted));
}

function fitsDouble(text: string): boolean {
  const value = Number(text);
  return !LONG_NUMBER.test(text) || (String(value) === text && Math.abs(value) <= Number.MAX_SAFE_INTEGER);
}

/** `quoted` is the same data as `rounded`, with a string in place of each long number. */
function withDigits(rounded: unknown, quoted: unknown): unknown {
  if (typeof rounded === 'number' && typeof quoted === 'string') return new ExactNumber(quoted);
  if (typeof rounded !== 'object' || rounded === null) return rounded;
  const fields = rounded as Record<string, unknown>;
  for (const name of Object.keys(fields))
    fields[name] = withDigits(fields[name], (quoted as typeof fields)[name]);
  return fields;
}

/** Like `JSON.stringify`, but an `ExactNumber` is written as the number that it was. */
export function jsonText(value: unknown): string {
  if (value instanceof ExactNumber) return value.text;
  if (!hasExactNumber(value)) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((each) => jsonText(each ?? null)).join(',')}]`;
  const fields = Object.entries(value as object).filter(([, each]) => each !== undefined);
  return `{${fields.map(([name, each]) => `${JSON.stringify(name)}:${jsonText(each)}`).join(',')}}`;
}

export function hasExactNumber(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return value instanceof ExactNumber || Object.values(value).some(hasExactNumber);
}
