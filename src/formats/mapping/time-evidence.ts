/** Tests what a check assumes about the times of a file: that they can be read, and that they order calls. */
import { excerpt } from '../../store/line-error.ts';
import { fieldNamed, quotedNames } from '../field-names.ts';
import { clockHour, isOpenEnd, numericTime } from '../times.ts';
import type { Draft } from './draft.ts';
import type { Column } from './profile.ts';
import { asFlags, ignoring, type Question } from './question.ts';

const HOURS = Array.from({ length: 24 }, (_, hour) => hour);
/** Up to this many calls may all overlap in an example that someone has written by hand. */
const OVERLAPPING_CALLS_MAX = 8;
/** Rounding may leave a run this many different times, which order hardly any of its calls. */
const ROUNDED_TIMES_MAX = 3;
const CALLS_PER_ROUNDED_TIME_MIN = 10;
const HAS_CLOCK = /\d:\d\d[:.]\d/;

/**
 * Finds the day of clock times, which have no date. A run with times in the hours 23, 0 and 1 did not pause
 * from 2:00 to 23:00. It started after that gap, so the hours before 23 belong to the next day.
 */
export function inferFirstHour(draft: Draft): undefined {
  const { mapping, profile } = draft;
  const columns = [...mapping.columns.time, ...mapping.columns.start, ...mapping.columns.end];
  const records = [...profile.sample.keys()];
  const used = new Set(columns.flatMap((column) => records.map((each) => clockHour(column.in(each)))));
  const hours = HOURS.filter((hour) => used.has(hour));
  if (hours.length === 0 || mapping.options.ignoreTimes) return;
  const [longest, next] = hours
    .map((hour, i) => ({ hour, idleHours: (hour - hours.at(i - 1)! + 23) % 24 }))
    .sort((a, b) => b.idleHours - a.idleHours);
  const isOneDay = longest!.hour === hours[0] && longest!.idleHours > 0;
  if (!isOneDay && longest!.idleHours <= 2 * next!.idleHours)
    throw draft.rejection(
      `the clock times in ${quotedNames(columns.map(({ path }) => path))} do not show on which day each call ran; ` +
        'write them with their dates',
    );
  if (isOneDay) return;
  mapping.firstHour = longest!.hour;
  mapping.assumptions.push(`clock times before ${longest!.hour}:00 are taken to be after midnight`);
}

/** Two columns of times in an unknown notation may be the interval, without which overlaps would be lost. */
export function rejectUnreadableTimes(draft: Draft): undefined {
  const { mapping } = draft;
  if (mapping.shape !== 'list' || mapping.options.sequential !== undefined) return;
  // The bounds of a range may have the names of times.
  const hasRanges = draft.calls.some(({ kind }) => kind === 'range');
  const isNamed = ({ name }: Column) => !hasRanges && ['start', 'end'].includes(fieldNamed(name) ?? '');
  const isUnreadable = (column: Column) => (value: unknown) =>
    (isNamed(column) ? /\d/ : HAS_CLOCK).test(String(value)) && numericTime(value) === undefined;
  const columns = draft.spare().filter((column) => draft.share(column, isUnreadable(column)) > 0.5);
  if (columns.length < 2) return;
  const example = excerpt(JSON.stringify(draft.values(columns[0]!).find(isUnreadable(columns[0]!))));
  throw draft.rejection(
    `${quotedNames(columns.map(({ path }) => path))} may hold the times of a call, but ${example} cannot be read; ` +
      `write numbers, ISO 8601 times or clock times such as 10:00:01.250; ` +
      `only if they are not the start and the end of a call, pass ${asFlags(ignoring(columns).options)}`,
  );
}

/**
 * A spreadsheet shows 1772727389000 and 1772727391010 as `1.77273E+12`. If it saves them so, all calls touch,
 * and a stale read passes as concurrent. Such times are no evidence, so only the rows can give an order.
 */
export function askAboutOrderlessTimes(draft: Draft): Question | undefined {
  const { mapping } = draft;
  const { columns, options } = mapping;
  const clocks = [...columns.start, ...columns.end, ...columns.time];
  if (mapping.shape === 'events' || options.sequential === 'no' || !areOrderless(draft)) return undefined;
  if (mapping.shape === 'calls' && options.sequential === undefined)
    return {
      message:
        `the times in ${quotedNames(clocks.map(({ path }) => path))} are too coarse to order the calls of ` +
        'different clients; --sequential no lets each call take any time that they allow, and ' +
        '--sequential yes is right only if the rows are in order and no two calls overlapped',
      answers: [{ options: { sequential: 'no' }, isLiteral: true }, { options: { sequential: 'yes' } }],
      needsConfirmation: true,
    };
  mapping.shape = 'list';
  for (const field of ['start', 'end', 'time', 'duration'] as const) columns[field] = [];
  mapping.assumptions.push('the times are too coarse to order the calls');
  return undefined;
}

export function areOrderless({ mapping, records }: Draft): boolean {
  const calls = records.flatMap((record) => {
    const [first, last, time] = (['start', 'end', 'time'] as const).map((field) =>
      numericTime(mapping.get(field, record)),
    );
    const start = first ?? time ?? last;
    const end = mapping.has('start') && mapping.has('end') ? last : start;
    return start === undefined || end === undefined || isOpenEnd(end, start) ? [] : [{ start, end }];
  });
  const clients = mapping.has('process')
    ? new Set(records.map((record) => mapping.get('process', record))).size
    : calls.length;
  if (clients < 2 || calls.length < (mapping.has('duration') ? 3 : 2)) return false;
  const times = new Set(calls.flatMap(({ start, end }) => [start, end])).size;
  const areInstants = calls.filter(({ start, end }) => start === end).length > calls.length / 2;
  const allTouch = Math.max(...calls.map(({ start }) => start)) <= Math.min(...calls.map(({ end }) => end));
  if (allTouch) return areInstants || calls.length > Math.max(clients, OVERLAPPING_CALLS_MAX);
  return areInstants && times <= ROUNDED_TIMES_MAX && calls.length >= times * CALLS_PER_ROUNDED_TIME_MIN;
}
