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
/** A duration as Compose and Go write it: `1m30s`. */
const COMPOUND = /^(?:\d{1,9}(?:\.\d+)?(?:us|ms|s|min|m|h|d)){2,}$/;
/** Fewer than a double has, so that 7 % is 0.07. */
const DIGITS = 12;

/** The quantity in its base unit, which a bare number has. Undefined if it is not such a quantity. */
export function parseQuantity(given: string | number, base: BaseUnit): number | undefined {
  const parts = base === 'ms' && COMPOUND.test(String(given)) ? String(given).match(/[\d.]+[a-z]+/g)! : [];
  if (parts.length > 0) return parts.reduce((sum, part) => sum + parseQuantity(part, base)!, 0);
  const [, digits, unit = ''] = QUANTITY.exec(String(given).trim()) ?? [];
  const multiples: Readonly<Record<string, number>> = MULTIPLES[base];
  if (unit !== '' && !Object.hasOwn(multiples, unit)) return undefined;
  const value =
    unit === '' ? Number(digits) : Number((Number(digits) * multiples[unit]!).toPrecision(DIGITS));
  return Number.isFinite(value) && (base !== 'integer' || Number.isInteger(value)) ? value : undefined;
}

export type TimeUnit = 's' | 'ms';

/** What a duration must be, for error messages. */
export const DURATION_EXAMPLES: Readonly<Record<TimeUnit, string>> = {
  s: 'a duration such as 90s or 10m, or a number of seconds',
  ms: 'a duration such as 250ms or 2s, or a number of milliseconds',
};

/** The duration in `unit`, which is also the unit of a bare number. Undefined if it is not a duration. */
export function parseDuration(given: string | number, unit: TimeUnit): number | undefined {
  if (String(given).trim() !== '' && Number.isFinite(Number(given))) return Number(given);
  const ms = parseQuantity(given, 'ms');
  return ms === undefined ? undefined : Number((ms / MULTIPLES.ms[unit]).toPrecision(DIGITS));
}

/** The unit at the end of a name such as `boundMs` or `startTimeoutS`. A name such as `opsPerS` has none. */
export function timeUnitOf(name: string): TimeUnit | undefined {
  return /(?<=[a-z\d])(?<!Per)(?:Ms|S)$/.exec(name)?.[0].toLowerCase() as TimeUnit | undefined;
}
