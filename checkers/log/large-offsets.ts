/**
 * Offsets from 2^53 on, such as timestamps, which a history holds as `{ "$integer": "DIGITS" }`. The checker
 * needs only their order, so each gets a code above all safe integers.
 */
import type { History } from '../../src/index.ts';

const FIRST_CODE = Number.MAX_SAFE_INTEGER + 1;
/** The distance between adjacent floating-point numbers there. */
const CODE_STEP = 2;

export class LargeOffsets {
  readonly #history: History;
  #sorted: readonly string[] = [];
  /** Collected when the first one occurs. */
  #codes: ReadonlyMap<string, number> | undefined;

  constructor(history: History) {
    this.#history = history;
  }

  /** Undefined for any other value. */
  codeOf(offset: unknown): number | undefined {
    const digits = digitsOf(offset);
    if (digits === undefined) return undefined;
    this.#codes ??= this.#collect();
    return this.#codes.get(digits);
  }

  /** The offset as the history has it. */
  shown(code: number): number | string {
    return code < FIRST_CODE ? code : this.#sorted[(code - FIRST_CODE) / CODE_STEP]!;
  }

  #collect(): Map<string, number> {
    const all = new Set<string>();
    const visit = (value: unknown): void => {
      const digits = digitsOf(value);
      if (digits !== undefined) all.add(digits);
      else if (typeof value === 'object' && value !== null) Object.values(value).forEach(visit);
    };
    for (let i = 0; i < this.#history.length; i++) visit(this.#history.valueAt(i));
    this.#sorted = [...all].sort((a, b) => Number(BigInt(a) - BigInt(b)));
    return new Map(this.#sorted.map((digits, rank) => [digits, FIRST_CODE + CODE_STEP * rank]));
  }
}

/** Accepts large offsets without ranking them. */
export const ANY_LARGE_OFFSET: Pick<LargeOffsets, 'codeOf'> = {
  codeOf: (offset) => (digitsOf(offset) === undefined ? undefined : FIRST_CODE),
};

function digitsOf(value: unknown): string | undefined {
  const digits = (value as { $integer?: unknown } | null | undefined)?.$integer;
  return typeof digits === 'string' && /^[1-9]\d+$/.test(digits) && Number(digits) >= FIRST_CODE
    ? digits
    : undefined;
}
