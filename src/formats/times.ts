/**
 * Timestamps as other tools write them, and their unit. Most checkers need only the order of times, so a unit
 * that cannot be inferred is not an error here; it is reported to the checkers that measure durations.
 */
import type { History } from '../core/history/history.ts';
import { excerpt, LineError } from '../store/line-error.ts';

const UNITS = {
  ns: { ns: 1, name: 'nanoseconds' },
  us: { ns: 1e3, name: 'microseconds' },
  ms: { ns: 1e6, name: 'milliseconds' },
  s: { ns: 1e9, name: 'seconds' },
} as const;

export type TimeUnit = keyof typeof UNITS;
export const TIME_UNITS = Object.keys(UNITS) as readonly TimeUnit[];

/** Whether the durations in a history are real: the file has times, and their unit is known. */
export type Durations = 'known' | 'unit-unknown' | 'absent';

const DECIMAL = /^\d+(?:\.\d+)?(?:[eE][-+]?\d+)?$/;
const ISO = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d+))? ?(Z|UTC|[-+]\d\d:?\d\d)?$/;
const CLOCK = /^([01]?\d|2[0-3]):([0-5]\d):([0-5]\d)(?:[.,](\d+))?$/;
/** Spreadsheets write `3:45:16 PM`, `1/4/2027 15:45`, `04.01.2027 15:45`, and `45:16.1` without an hour. */
const TWELVE_HOURS = /(?<![\d:])(0?[1-9]|1[0-2])(:[\d:.,]+)\s?([AP])M$/i;
const LOCAL_DATE = /^(\d{1,4})([/.])(\d\d?)\2(\d{1,4}),? (\d\d?)(:\d\d)(:[\d.,]+)?$/;
const MINUTES = /^[0-5]\d:[0-5]\d[.,]\d+$/;
/** Within these spans, it does not matter that a time leaves its hour open, or the order of day and month. */
const MINUTES_SPAN_NS = 1800e9;
const LOCAL_DATE_SPAN_NS = 7 * 86_400e9;
const SPAN_PART = /(\d+(?:\.\d+)?) ?(ns|[uµμ]s|ms|s|m|h)/g;
const DAY_NS = 86_400e9;
const INTEGER = /^\d+$/;
/** Times are exact within this distance of the first one: 52 days in nanoseconds. */
const EXACT_SPAN = 2n ** 52n;
/** Unix times from 2014 to 2039, in seconds. */
const EPOCH_S = { min: 1.4e9, max: 2.2e9 } as const;
/** Read as nanoseconds, a history that is both this short and this dense is probably in a larger unit. */
const DOUBTFUL = { spanNs: 1e8, gapNs: 1e6 } as const;

export interface TimeScale {
  readonly unit: TimeUnit;
  readonly durations: Durations;
  /** The times count from 1970. */
  readonly isEpoch: boolean;
  /** They were too large for a number, and count from an origin of the reader's choice. */
  readonly isShifted?: boolean;
}

function in24Hours(text: string): string {
  if (!text.endsWith('M') && !text.endsWith('m')) return text;
  return text.replace(
    TWELVE_HOURS,
    (_, hour, rest, half) => `${(hour % 12) + (/p/i.test(half) ? 12 : 0)}${rest}`,
  );
}

/** A spreadsheet's time as an ISO 8601 time or a clock time. Any other text is returned as it is. */
function standardTime(written: string): string {
  const text = in24Hours(written);
  if (MINUTES.test(text)) return `00:${text}`;
  const [, a, separator, b, c, hour, minutes, seconds = ':00'] = LOCAL_DATE.exec(text) ?? [];
  if (a === undefined) return text;
  const isDayFirst = separator === '.' || Number(a) > 12;
  const [year, month, day] = a.length === 4 ? [a, b, c] : isDayFirst ? [c, b, a] : [c, a, b];
  const [mm, dd, hh] = [month, day, hour].map((each) => each!.padStart(2, '0'));
  return `${year!.padStart(4, '20')}-${mm}-${dd}T${hh}${minutes}${seconds}`;
}

/** Nanoseconds for a span with its unit, such as `2.5ms` or `1m3s`; undefined for any other value. */
export function spanNs(value: unknown): number | undefined {
  if (typeof value !== 'string' || value === '' || value.replace(SPAN_PART, '') !== '') return undefined;
  const nsOf = (unit: string) => ({ m: 60e9, h: 3600e9 })[unit] ?? (UNITS[unit as TimeUnit] ?? UNITS.us).ns;
  return [...value.matchAll(SPAN_PART)].reduce(
    (sum, [, count, unit]) => sum + Number(count) * nsOf(unit!),
    0,
  );
}

/** The hour of a clock time such as `10:00:01.250`; undefined for any other value. */
export function clockHour(value: unknown): number | undefined {
  const hour = typeof value === 'string' ? CLOCK.exec(in24Hours(value))?.[1] : undefined;
  return hour === undefined ? undefined : Number(hour);
}

/**
 * Nanoseconds since 1970 for an ISO 8601 time, which is UTC if it has no zone, or since midnight for a clock
 * time.
 */
export function isoTimeNs(written: string): bigint | undefined {
  const text = standardTime(written);
  if (CLOCK.test(text)) return isoTimeNs(`1970-01-01T${text[1] === ':' ? '0' : ''}${text}`);
  const [, date, clock, fraction = '', zone = 'Z'] = ISO.exec(text) ?? [];
  const ms = Date.parse(`${date}T${clock}${zone === 'UTC' ? 'Z' : zone}`);
  return ms >= 0 ? BigInt(ms) * 1_000_000n + BigInt(fraction.slice(0, 9).padEnd(9, '0')) : undefined;
}

function timeOf(text: string): number | bigint | undefined {
  if (!DECIMAL.test(text)) return isoTimeNs(text);
  const number = Number(text);
  return number > Number.MAX_SAFE_INTEGER && number < Infinity && INTEGER.test(text) ? BigInt(text) : number;
}

/** A time as a number, which may be rounded; undefined for a value that is no time. */
export function numericTime(value: unknown): number | undefined {
  const time = typeof value === 'string' ? Number(timeOf(value)) : value;
  return typeof time === 'number' && time >= 0 ? time : undefined;
}

/** Like `numericTime`, for the end of a call that may have started before midnight. */
export function endTime(value: unknown, start: number): number | undefined {
  const end = numericTime(value);
  return end !== undefined && start - end > DAY_NS / 2 && clockHour(value) !== undefined ? end + DAY_NS : end;
}

/** Go programs give an operation that never returned the end 0, or the largest int64. */
export function isOpenEnd(end: unknown, start: number): boolean {
  return end === 0 ? start > 0 : Number(end) >= 9e18;
}

export class Times {
  /** Subtracted from every time. As numbers, nanoseconds since 1970 would be rounded to 256. */
  #origin = 0n;
  #kind: 'number' | 'date' | 'clock time' | undefined;
  /** Clock times before this hour belong to the next day. */
  readonly #firstHour: number;
  #hasFractions = false;
  #min = Number.POSITIVE_INFINITY;
  #max = 0;
  #count = 0;
  #hasZones: boolean | undefined;
  #lastTime = 0;
  /** The unit of the earlier files, if their times look like Unix time. */
  #epochUnit: TimeUnit | undefined;

  constructor(firstHour = 0) {
    this.#firstHour = firstHour;
  }

  /** The time since the origin, in the unit of the file; undefined if there is none. Throws `LineError`. */
  parse(time: unknown, field = 'time'): number | undefined {
    // Jepsen writes -1 for a missing time.
    if (time === undefined || time === null || time === -1) return undefined;
    const isNumber = typeof time !== 'string' || DECIMAL.test(time);
    const hour = isNumber ? undefined : clockHour(time);
    let exact = typeof time === 'string' ? timeOf(time) : time;
    if (hour !== undefined) exact = Number(exact) + (hour < this.#firstHour ? DAY_NS : 0);
    const number = typeof exact === 'bigint' ? Number(exact) : exact;
    const kind = isNumber ? 'number' : hour === undefined ? 'date' : 'clock time';
    if (typeof number !== 'number' || !(number >= 0 && number < Number.POSITIVE_INFINITY))
      throw badTime(field, time, 'a number from 0, an ISO 8601 time or a clock time');
    this.#kind ??= kind;
    if (kind !== this.#kind) throw badTime(field, time, `a ${this.#kind}, like the times above it`);
    if (!isNumber) this.#checkZone(field, time as string);
    this.#lastTime = number;
    if (!Number.isInteger(number)) this.#hasFractions = true;
    const offset = this.#sinceOrigin(typeof exact === 'bigint' ? exact : number);
    this.include(offset);
    if (!isNumber) this.#checkSpan(field, time as string);
    return offset;
  }

  #checkSpan(field: string, time: string): void {
    const span = this.#max - this.#min;
    if (span > MINUTES_SPAN_NS && MINUTES.test(time))
      throw badTime(field, time, 'a time with its hour, because the run may have passed a full hour');
    if (span > LOCAL_DATE_SPAN_NS && /^\d\d?\//.test(time))
      throw badTime(field, time, 'an ISO 8601 time, because its day and its month may be swapped');
  }

  #sinceOrigin(time: number | bigint): number {
    if (typeof time === 'number' && this.#origin === 0n) return time;
    if (this.#count === 0 && time > EXACT_SPAN) this.#origin = BigInt(time) - EXACT_SPAN;
    return typeof time === 'bigint' ? Number(time - this.#origin) : time - Number(this.#origin);
  }

  /** A result of `parse` as the file has it, or as nanoseconds since 1970 if the file has dates. */
  textOf(time: number): string {
    return this.#origin === 0n ? String(time) : String(this.#origin + BigInt(Math.round(time)));
  }

  /** A time without a zone is local, and nothing relates it to one with a zone. */
  #checkZone(field: string, time: string): void {
    const hasZone = /(?:Z|UTC|[-+]\d\d:?\d\d)$/.test(time);
    this.#hasZones ??= hasZone;
    if (hasZone !== this.#hasZones)
      throw badTime(field, time, `a time ${hasZone ? 'without' : 'with'} a zone, like the times above it`);
  }

  /** Throws `LineError` if this file has Unix times in another unit than the earlier ones. */
  endFile(): void {
    const [own, earlier] = [epochUnitOf(this.#lastTime), this.#epochUnit];
    this.#epochUnit ??= own;
    if (own === undefined || earlier === undefined || own === earlier) return;
    const units = `Unix times in ${UNITS[earlier].name} and in ${UNITS[own].name}`;
    throw new LineError(`the files seem to have ${units}; convert them to one unit`);
  }

  get areNumbers(): boolean {
    return this.#kind === 'number' && this.#origin === 0n;
  }

  /** Extends the range of times: all that `parse` does for a natural number, once they `areNumbers`. */
  include(time: number): void {
    if (time < this.#min) this.#min = time;
    if (time > this.#max) this.#max = time;
    this.#count++;
  }

  /** Infers the unit from all times that were parsed, unless it is given. */
  scale(given: TimeUnit | undefined): TimeScale {
    if (this.#count === 0) return { unit: 'ns', durations: 'absent', isEpoch: false };
    if (this.#kind === 'date' || this.#kind === 'clock time')
      return { unit: 'ns', durations: 'known', isEpoch: true };
    if (this.#origin > 0n)
      return { unit: given ?? 'ns', durations: 'known', isEpoch: false, isShifted: true };
    const epochUnit = epochUnitOf(this.#min);
    if (given !== undefined) return { unit: given, durations: 'known', isEpoch: given === epochUnit };
    const span = this.#max - this.#min;
    const isDense = span / Math.max(1, this.#count - 1) < DOUBTFUL.gapNs;
    if (epochUnit === 'ns' || (epochUnit !== undefined && this.#hasFractions && isDense))
      return { unit: epochUnit, durations: 'known', isEpoch: true };
    // A monotonic clock in nanoseconds passes through the same ranges as Unix times in larger units.
    if (epochUnit !== undefined && isDense && (epochUnit !== 's' || span < DOUBTFUL.gapNs))
      return { unit: epochUnit, durations: 'unit-unknown', isEpoch: true };
    const isDoubtful = isDense && span < DOUBTFUL.spanNs;
    // No clock has fractions of a nanosecond.
    if (isDoubtful && this.#hasFractions) return { unit: 's', durations: 'unit-unknown', isEpoch: false };
    return { unit: 'ns', durations: isDoubtful ? 'unit-unknown' : 'known', isEpoch: false };
  }
}

/** Whether the value is a date, a clock time or a Unix time. Any other number may as well be a count. */
export function isWallTime(value: unknown): boolean {
  return isoTimeNs(String(value)) !== undefined || epochUnitOf(numericTime(value) ?? 0) !== undefined;
}

export function epochUnitOf(time: number): TimeUnit | undefined {
  return TIME_UNITS.find((unit) => {
    const seconds = (time * UNITS[unit].ns) / 1e9;
    return seconds >= EPOCH_S.min && seconds <= EPOCH_S.max;
  });
}

function badTime(field: string, time: unknown, expected: string): LineError {
  const hint = field === 'time' ? ' (--ignore-times takes the order of the lines instead)' : '';
  return new LineError(`"${field}" is ${excerpt(JSON.stringify(time))}; it must be ${expected}${hint}`);
}

export function unitNs(unit: TimeUnit): number {
  return UNITS[unit].ns;
}

/** Converts the history's times in place to nanoseconds since its start. Returns what to report. */
export function rescale(history: History, { unit, isEpoch, isShifted }: TimeScale): string[] {
  if (unit === 'ns' && !isEpoch && !isShifted) return [];
  const { timeNs } = history.columns();
  const origin = isEpoch || isShifted ? (timeNs[0] ?? 0) : 0;
  const { ns, name } = UNITS[unit];
  for (let i = 0; i < timeNs.length; i++) timeNs[i] = Math.round((timeNs[i]! - origin) * ns);
  if (unit === 'ns') return ['times are counted from the first operation'];
  return [`times are read as ${name}${isEpoch ? ' since 1970' : ''} (--time-unit ${unit})`];
}
