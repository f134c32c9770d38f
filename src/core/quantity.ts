/** Quantities as people write them: `2s`, `30%`, `256MiB`, `1MB/s`. */

const BYTES = { B: 1, kB: 1e3, KB: 1e3, MB: 1e6, GB: 1e9, KiB: 1 << 10, MiB: 1 << 20, GiB: 1 << 30 } as const;
const BITS_PER_SECOND = { bit: 1 / 8, kbit: 125, Mbit: 125e3, Gbit: 125e6 } as const;

/** For each base unit, its multiples. */
const MULTIPLES = {
  ms: { us: 1e-3, ms: 1, s: 1e3, m: 6e4, min: 6e4, h: 36e5, d: 864e5 },
  ratio: { '%': 0.01 },
  bytes: BYTES,
  'bytes/s': Object.fromEntries(
    Object.entries({ ...BYTES, ...BITS_PER_SECOND }).map(([unit, size]) => [`${unit}/s`, size]),
  ),
  integer: {},
  number: {},
} as const satisfies Record<string, Readonly<Record<string, number>>>;

export type BaseUnit = keyof typeof MULTIPLES;

export const QUANTITY_EXAMPLES: Readonly<Record<BaseUnit, string>> = {
  ms: 'a duration such as 250ms or 2s',
  ratio: 'a fraction such as 0.3 or 30%',
  bytes: 'a size such as 256MiB',
  'bytes/s': 'a rate such as 100kB/s or 8Mbit/s',
  integer: 'an integer',
  number: 'a number',
};

const QUANTITY = /^([-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?) ?(.*)$/;
/** Fewer than a double has, so that 7 % is 0.07. */
const DIGITS = 12;

/** The quantity in its base unit, which a bare number has. Undefined if it is not such a quantity. */
export function parseQuantity(given: string | number, base: BaseUnit): number | undefined {
  const [, digits, unit = ''] = QUANTITY.exec(String(given).trim()) ?? [];
  const multiples: Readonly<Record<string, number>> = MULTIPLES[base];
  if (unit !== '' && !Object.hasOwn(multiples, unit)) return undefined;
  const value =
    unit === '' ? Number(digits) : Number((Number(digits) * multiples[unit]!).toPrecision(DIGITS));
  return Number.isFinite(value) && (base !== 'integer' || Number.isInteger(value)) ? value : undefined;
}
