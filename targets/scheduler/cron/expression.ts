/**
 * Cron expressions: `minute hour day month weekday`, with an optional leading seconds field. If both day and
 * weekday are restricted, either may match, as in Vixie cron and its successors. `@hourly`, `@daily`,
 * `@weekly`, `@monthly` and `@yearly` have their standard meanings.
 */
const DAY_S = 86_400;
/** Search horizon. Any eight years include a 29 February, the rarest date that an expression can name. */
const DAYS_MAX = 8 * 366;

interface Field {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** Names for the values, starting at `min`. */
  readonly names?: readonly string[];
}

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'] as const;
const WEEKDAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] as const;

const FIELDS = [
  { name: 'second', min: 0, max: 59 },
  { name: 'minute', min: 0, max: 59 },
  { name: 'hour', min: 0, max: 23 },
  { name: 'day', min: 1, max: 31 },
  { name: 'month', min: 1, max: 12, names: MONTHS },
  // Both 0 and 7 mean Sunday.
  { name: 'weekday', min: 0, max: 7, names: WEEKDAYS },
] as const satisfies readonly Field[];

const NAMED: ReadonlyMap<string, string> = new Map([
  ['@hourly', '0 * * * *'],
  ['@daily', '0 0 * * *'],
  ['@weekly', '0 0 * * 0'],
  ['@monthly', '0 0 1 * *'],
  ['@yearly', '0 0 1 1 *'],
]);

export interface CronExpression {
  readonly seconds: readonly number[];
  readonly minutes: readonly number[];
  readonly hours: readonly number[];
  readonly days: ReadonlySet<number>;
  readonly months: ReadonlySet<number>;
  readonly weekdays: ReadonlySet<number>;
  /** True if it is enough for either the day or the weekday to match. */
  readonly isEither: boolean;
  /** True for a fixed time of day rather than an interval: no wildcard in seconds, minutes or hours. */
  readonly isFixed: boolean;
}

/** Returns an error message if the expression is invalid. */
export function parseExpression(text: string): CronExpression | string {
  const tokens = (NAMED.get(text) ?? text).trim().split(/\s+/);
  const fields = tokens.length === 5 ? ['0', ...tokens] : tokens;
  if (fields.length !== FIELDS.length)
    return `"${text}" has ${tokens.length} fields; expected 5 (minute hour day month weekday), or 6 with leading seconds`;
  const sets: ReadonlySet<number>[] = [];
  for (const [i, field] of FIELDS.entries()) {
    const set = parseField(fields[i]!.toLowerCase(), field);
    if (typeof set === 'string') return `"${text}": ${set}`;
    sets.push(set);
  }
  const [seconds, minutes, hours, days, months, weekdays] = sets as [
    ...[ReadonlySet<number>, ReadonlySet<number>, ReadonlySet<number>],
    ...[ReadonlySet<number>, ReadonlySet<number>, ReadonlySet<number>],
  ];
  const hasStar = (i: number) => fields[i]!.startsWith('*');
  const line: CronExpression = {
    seconds: ascending(seconds),
    minutes: ascending(minutes),
    hours: ascending(hours),
    days,
    months,
    weekdays: new Set([...weekdays].map((day) => day % 7)),
    isEither: !hasStar(3) && !hasStar(5),
    isFixed: !hasStar(0) && !hasStar(1) && !hasStar(2),
  };
  return nextLocal(line, 0) === null ? `"${text}" never matches: there is no such day` : line;
}

function ascending(numbers: ReadonlySet<number>): readonly number[] {
  return [...numbers].sort((a, b) => a - b);
}

/** Parses a comma-separated list of `*`, `4` or `1-5`, each with an optional step as in `10-50/20`. */
function parseField(text: string, field: Field): ReadonlySet<number> | string {
  const found = new Set<number>();
  for (const part of text.split(',')) {
    const [range = '', stepText, ...more] = part.split('/');
    const step = stepText === undefined ? 1 : Number(stepText);
    const bounds = boundsOf(range, field, stepText !== undefined);
    if (bounds === undefined || more.length > 0 || !Number.isInteger(step) || step < 1) {
      const { name, min, max } = field;
      return `"${part}" is not a valid ${name}; use ${min} to ${max}, as in 4, 1-5, */10 or 1,3`;
    }
    for (let value = bounds[0]; value <= bounds[1]; value += step) found.add(value);
  }
  return found;
}

function boundsOf(range: string, field: Field, hasStep: boolean): readonly [number, number] | undefined {
  if (range === '*') return [field.min, field.max];
  const ends = range.split('-').map((token) => numberOf(token, field));
  const [from, to = hasStep ? field.max : from] = ends;
  const isRange = ends.length <= 2 && from !== undefined && to !== undefined && !ends.includes(undefined);
  return isRange && from <= to ? [from, to] : undefined;
}

function numberOf(token: string, { min, max, names = [] }: Field): number | undefined {
  const named = names.indexOf(token);
  if (named >= 0) return min + named;
  const value = Number(token);
  return /^\d+$/.test(token) && value >= min && value <= max ? value : undefined;
}

/** The first match at or after `fromS`, in local seconds since 1970, or null if there is none. */
export function nextLocal(line: CronExpression, fromS: number): number | null {
  const first = Math.floor(fromS / DAY_S);
  for (let day = first; day < first + DAYS_MAX; day++) {
    if (!isDay(line, day)) continue;
    const time = nextTime(line, day === first ? fromS - first * DAY_S : 0);
    if (time !== null) return day * DAY_S + time;
  }
  return null;
}

function isDay({ days, months, weekdays, isEither }: CronExpression, day: number): boolean {
  const date = new Date(day * DAY_S * 1000);
  if (!months.has(date.getUTCMonth() + 1)) return false;
  const isOfMonth = days.has(date.getUTCDate());
  const isOfWeek = weekdays.has(date.getUTCDay());
  return isEither ? isOfMonth || isOfWeek : isOfMonth && isOfWeek;
}

/** The first matching time of day at or after `fromS`, in seconds since midnight. */
function nextTime({ seconds, minutes, hours }: CronExpression, fromS: number): number | null {
  for (const hour of hours) {
    if (3600 * (hour + 1) <= fromS) continue;
    for (const minute of minutes) {
      const beginS = 3600 * hour + 60 * minute;
      if (beginS + 60 <= fromS) continue;
      const second = seconds.find((each) => beginS + each >= fromS);
      if (second !== undefined) return beginS + second;
    }
  }
  return null;
}
