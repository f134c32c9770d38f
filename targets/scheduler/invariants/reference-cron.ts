/**
 * A brute-force reference for `cron/`, with its own parsers. It lists the local times that match an
 * expression, and converts each to the instants at which the zone's clocks show it.
 */
const DAY_S = 86_400;
const HORIZON_DAYS = 8 * 366;
const MACROS: Readonly<Record<string, string>> = {
  '@hourly': '0 0 * * * *',
  '@daily': '0 0 0 * * *',
  '@weekly': '0 0 0 * * sun',
  '@monthly': '0 0 0 1 * *',
  '@yearly': '0 0 0 1 jan *',
};
const FIELDS = [
  { min: 0, max: 59, names: '' },
  { min: 0, max: 59, names: '' },
  { min: 0, max: 23, names: '' },
  { min: 1, max: 31, names: '' },
  { min: 1, max: 12, names: 'jan feb mar apr may jun jul aug sep oct nov dec' },
  { min: 0, max: 7, names: 'sun mon tue wed thu fri sat' },
] as const;

interface ReferenceZone {
  /** The UTC offsets that occur, in seconds. */
  readonly offsets: readonly number[];
  /** The year's transitions, each with the offset from then on. */
  transitionsIn(year: number): readonly { readonly atS: number; readonly offsetS: number }[];
}

interface Expression {
  readonly times: readonly (readonly number[])[];
  readonly isFixed: boolean;
  isDay(date: Date): boolean;
}

/** Returns the first due time after the given one, or 0 if there is none. */
export type Timetable = (afterS: number) => number;

/** Undefined if the expression or the zone is invalid. */
export function timetableOf(line: string, zoneText: string): Timetable | undefined {
  const [expression, zone] = [expressionOf(line), referenceZone(zoneText)];
  if (expression === undefined || zone === undefined) return undefined;
  if (localTimes(expression, 0).next().done) return undefined;
  return (afterS) => {
    const year = new Date(afterS * 1000).getUTCFullYear();
    const transitions: { atS: number; offsetS: number }[] = [];
    let listedYear = year - 2;
    const lastTransition = (atS: number) => {
      while (Date.UTC(listedYear, 0) / 1000 <= atS) transitions.push(...zone.transitionsIn(++listedYear));
      return transitions.findLast((each) => each.atS <= atS) ?? { atS: 0, offsetS: zone.offsets[0]! };
    };
    const [lowS, highS] = [Math.min(...zone.offsets), Math.max(...zone.offsets)];
    const shiftS = highS - lowS;
    const isNearTransition = (atS: number) => lastTransition(atS + shiftS).atS >= atS - shiftS;
    const fromS = afterS + (isNearTransition(afterS) ? lowS : lastTransition(afterS).offsetS);
    let best = Number.POSITIVE_INFINITY;
    for (const localS of localTimes(expression, fromS)) {
      if (localS - highS > best) break;
      const instants = [...new Set([localS - highS, localS - lowS])].filter(
        (atS) => atS + lastTransition(atS).offsetS === localS,
      );
      const due = expression.isFixed ? [instants[0] ?? lastTransition(localS - lowS).atS] : instants;
      for (const atS of due) if (atS > afterS) best = Math.min(best, atS);
      if (Number.isFinite(best) && !isNearTransition(best)) break;
    }
    return Number.isFinite(best) ? best : 0;
  };
}

function* localTimes({ isDay, times }: Expression, fromS: number): Generator<number> {
  const firstS = Math.floor(fromS / DAY_S) * DAY_S;
  const date = new Date(0);
  for (let dayS = firstS; dayS < firstS + HORIZON_DAYS * DAY_S; dayS += DAY_S) {
    date.setTime(dayS * 1000);
    if (!isDay(date)) continue;
    for (const hour of times[2]!)
      for (const minute of times[1]!) {
        const minuteS = dayS + 3600 * hour + 60 * minute;
        if (minuteS + 59 < fromS) continue;
        for (const second of times[0]!) if (minuteS + second >= fromS) yield minuteS + second;
      }
  }
}

function expressionOf(line: string): Expression | undefined {
  const texts = (MACROS[line] ?? line).toLowerCase().trim().split(/\s+/);
  if (texts.length === 5) texts.unshift('0');
  if (texts.length !== 6) return undefined;
  const values = texts.map((text, i) => valuesOf(text, FIELDS[i]!));
  if (values.some((each) => each.length === 0)) return undefined;
  const [days, months, weekdays] = values.slice(3) as [number[], number[], number[]];
  const isStar = texts.map((text) => text[0] === '*');
  const matchesNeeded = isStar[3] || isStar[5] ? 2 : 1;
  return {
    times: values.slice(0, 3),
    isFixed: !isStar.slice(0, 3).includes(true),
    isDay: (date) =>
      months.includes(date.getUTCMonth() + 1) &&
      Number(days.includes(date.getUTCDate())) +
        Number(weekdays.some((day) => day % 7 === date.getUTCDay())) >=
        matchesNeeded,
  };
}

/** Ascending; empty if the text is invalid. */
function valuesOf(text: string, { min, max, names }: (typeof FIELDS)[number]): number[] {
  const numeric = text.replace(/[a-z]+/g, (name) => {
    const index = names.split(' ').indexOf(name);
    return index < 0 ? name : String(min + index);
  });
  const ranges = numeric.split(',').map((part) => {
    const [, star, first, last, step] = /^(?:(\*)|(\d+)(?:-(\d+))?)(?:\/(\d+))?$/.exec(part) ?? [];
    const from = star ? min : Number(first);
    return { from, to: Number(last ?? (star || step ? max : from)), step: Number(step ?? 1) };
  });
  if (!ranges.every(({ from, to, step }) => min <= from && from <= to && to <= max && step > 0)) return [];
  return Array.from({ length: max - min + 1 }, (_, i) => min + i).filter((value) =>
    ranges.some(({ from, to, step }) => from <= value && value <= to && (value - from) % step === 0),
  );
}

function referenceZone(text: string): ReferenceZone | undefined {
  const [head = '', ...given] = (text === 'UTC' ? 'UTC0' : text).split(',');
  const [prefix, standard = '', dst, ...more] = head.split(/<[^>]+>|[a-z]{3,}/i);
  const standardS = -secondsOf(standard);
  if (prefix !== '' || more.length > 0 || Number.isNaN(standardS)) return undefined;
  if (dst === undefined)
    return given.length > 0 ? undefined : { offsets: [standardS], transitionsIn: () => [] };
  const offsets = [standardS, dst === '' ? standardS + 3600 : -secondsOf(dst)];
  const rules = given.length === 0 ? ['M3.2.0', 'M11.1.0'] : given;
  const transitionsIn = (year: number) =>
    rules
      .map((rule, i) => ({ atS: localTimeOf(rule, year) - offsets[i]!, offsetS: offsets[1 - i]! }))
      .sort((a, b) => a.atS - b.atS);
  const isValid = rules.length === 2 && transitionsIn(2000).every(({ atS }) => !Number.isNaN(atS));
  return isValid ? { offsets, transitionsIn } : undefined;
}

/** NaN if the text is invalid. */
function secondsOf(text: string): number {
  const [, sign, hours, minutes = 0, seconds = 0] = /^([-+]?)(\d+)(?::(\d\d))?(?::(\d\d))?$/.exec(text) ?? [];
  return Number(`${sign}1`) * ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds));
}

function localTimeOf(rule: string, year: number): number {
  const [date = '', time = '2'] = rule.split('/');
  return dateOf(date, year) / 1000 + secondsOf(time);
}

/** Midnight in Unix milliseconds, or NaN if the rule is invalid. */
function dateOf(rule: string, year: number): number {
  if (/^\d+$/.test(rule)) return Date.UTC(year, 0, 1 + Number(rule));
  if (/^J\d+$/.test(rule)) {
    const inCommonYear = new Date(Date.UTC(2001, 0, Number(rule.slice(1))));
    return Date.UTC(year, inCommonYear.getUTCMonth(), inCommonYear.getUTCDate());
  }
  const [, month, week, weekday] = (/^M([1-9]|1[0-2])\.([1-5])\.([0-6])$/.exec(rule) ?? []).map(Number);
  if (month === undefined) return Number.NaN;
  const dates = Array.from({ length: 31 }, (_, day) => new Date(Date.UTC(year, month - 1, 1 + day))).filter(
    (date) => date.getUTCMonth() === month - 1 && date.getUTCDay() === weekday,
  );
  return (dates[week! - 1] ?? dates.at(-1)!).getTime();
}
