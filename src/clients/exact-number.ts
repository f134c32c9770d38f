/** JSON numbers that a double cannot hold, such as 64-bit ids, which must go back to the server unchanged. */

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

/** Like `JSON.stringify`, but an `ExactNumber` is written as the number that it was. */
export function jsonText(value: unknown): string {
  if (value instanceof ExactNumber) return value.text;
  if (!hasExactNumber(value)) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((each) => jsonText(each ?? null)).join(',')}]`;
  const fields = Object.entries(value as object).filter(([, each]) => each !== undefined);
  return `{${fields.map(([name, each]) => `${JSON.stringify(name)}:${jsonText(each)}`).join(',')}}`;
}

function hasExactNumber(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return value instanceof ExactNumber || Object.values(value).some(hasExactNumber);
}
