/**
 * Finds when each call started and ended: from two times, or from one time and a duration. The evidence is
 * that no call ends before it starts, and that a client makes one call at a time.
 */
import { excerpt } from '../../store/line-error.ts';
import type { OpFields } from '../../store/op-parser.ts';
import { fieldNamed, nameWords, quotedNames, unitInName } from '../field-names.ts';
import { roleOfName } from '../outcome-words.ts';
import type { MappingOptions } from '../read-options.ts';
import {
  endTime,
  epochUnitOf,
  isOpenEnd,
  isoTimeNs,
  isWallTime,
  numericTime,
  spanNs,
  TIME_UNITS,
  type TimeUnit,
  unitNs,
} from '../times.ts';
import { typeNamed } from '../vocabulary.ts';
import type { Draft } from './draft.ts';
import { GIVEN_UNIT } from './named-columns.ts';
import { type Column, isBlank } from './profile.ts';
import { type Answer, asFlags, ignoring, type Question } from './question.ts';
import { areOrderless } from './time-evidence.ts';

type Interval = readonly [start: number, end: number];
type Bounds = readonly [start: Column, end: Column];

/** Two unrelated columns hardly ever put this many calls of the same client one after another. */
const SUCCESSIONS_MIN = 12;
/** The search for a pair of columns is quadratic. */
const TIME_COLUMNS_MAX = 32;
/** A message shows the first reading with each verdict, so the most common unit comes first. */
const LIKELY_UNITS = [...new Set<TimeUnit>(['ms', ...TIME_UNITS])];

/** How often a call follows the previous one of its client, and how often it overlaps that call. */
export function successions(
  draft: Draft,
  intervalIn: (record: OpFields, i: number) => Interval | undefined,
  { isPerKey = false } = {},
): { count: number; overlaps: number } {
  const calls = draft.records.flatMap((record, i) => {
    const [interval, process] = [intervalIn(record, i), draft.mapping.get('process', record)];
    if (interval === undefined || isBlank(process)) return [];
    const scope = [draft.mapping.get('run', record), isPerKey && draft.mapping.get('key', record)];
    return [
      {
        interval,
        process: isPerKey || draft.mapping.has('run') ? JSON.stringify([process, scope]) : process,
      },
    ];
  });
  calls.sort((a, b) => a.interval[0] - b.interval[0] || a.interval[1] - b.interval[1]);
  const ends = new Map<unknown, number>();
  let [count, overlaps] = [0, 0];
  for (const { interval, process } of calls) {
    if (interval[0] < (ends.get(process) ?? Number.NEGATIVE_INFINITY)) overlaps++;
    else if (ends.has(process) && interval[1] > interval[0]) count++;
    ends.set(process, interval[1]);
  }
  return { count, overlaps };
}

export function intervalBetween([from, to]: Bounds, record: OpFields): Interval | undefined {
  const start = numericTime(from.in(record));
  const end = endTime(to.in(record), start ?? 0);
  return start === undefined || end === undefined || isOpenEnd(end, start) ? undefined : [start, end];
}

/** Whether some call starts after another has ended. */
export function ordersCalls({ records }: Draft, bounds: Bounds): boolean {
  const intervals = records.map((each) => intervalBetween(bounds, each)).filter((each) => !!each);
  return Math.min(...intervals.map(([, end]) => end)) < Math.max(...intervals.map(([start]) => start));
}

/**
 * Whether the columns may bound the calls of clients that pipeline their requests. Both then advance through
 * the same range, unlike a row number and a byte offset. A deadline follows its start at a fixed distance.
 */
function mayBePipelined({ records }: Draft, bounds: Bounds): boolean {
  const intervals = records.map((each) => intervalBetween(bounds, each)).filter((each) => !!each);
  const [starts, ends] = [intervals.map(([start]) => start), intervals.map(([, end]) => end)];
  const first = Math.min(...starts);
  const lengths = new Set(intervals.map(([start, end]) => (end - start).toPrecision(3)));
  return lengths.size > 1 && Math.max(...starts) - first >= (Math.max(...ends) - first) / 2;
}

function isTimeWord(word: string): boolean {
  return fieldNamed(word) === 'time' || word === 'at' || TIME_UNITS.includes(word as TimeUnit);
}

/** Whether the names differ only as the two events of a call do, as in `invoke_seq` and `response_seq`. */
function areNamedAsPair(bounds: Bounds): boolean {
  const [start, end] = bounds.map(({ path }, i) => {
    const [field, type] = i === 0 ? ['start', 'invoke'] : ['end', 'return'];
    const words = nameWords(path).filter((word) => !isTimeWord(word));
    const rest = words.filter((word) => fieldNamed(word) !== field && typeNamed(word) !== type);
    if (fieldNamed(path) === field || words.length === 0) return '';
    return rest.length < words.length ? rest.join() : undefined;
  });
  return start !== undefined && start === end;
}

/**
 * Whether the second column has Unix times and the first has far smaller numbers. As a start and an end, they
 * would make every call last for decades, and so overlap all others.
 */
function haveDifferentClocks({ records }: Draft, bounds: Bounds): boolean {
  const intervals = records.map((each) => intervalBetween(bounds, each)).filter((each) => !!each);
  const firstEnd = Math.min(...intervals.map(([, end]) => end));
  return (
    intervals.length > 1 &&
    epochUnitOf(firstEnd) !== undefined &&
    intervals.every(([start, end]) => start < firstEnd / 10 && end < firstEnd * 1.01)
  );
}

/** A column such as `call_time` may hold how long a call took, and not when it started. */
function isFalseStart(draft: Draft, bounds: Bounds): boolean {
  if (draft.mapping.isGiven('start')) return false;
  if (haveDifferentClocks(draft, bounds)) return true;
  // Porcupine lets the calls of a client overlap, so overlaps count only against an end that is not named so.
  if (!draft.mapping.columns.time.includes(bounds[1])) return false;
  const { count, overlaps } = successions(draft, (record) => intervalBetween(bounds, record));
  return overlaps > count;
}

export function bindInterval(draft: Draft): Question | undefined {
  const { mapping, records } = draft;
  const { columns } = mapping;
  const clock = columns.end[0] ?? columns.time[0];
  if (clock !== undefined && !mapping.has('duration'))
    columns.start = columns.start.filter((start) => !isFalseStart(draft, [start, clock]));
  if ((mapping.has('start') && mapping.has('end')) || mapping.has('duration')) return undefined;
  if (mapping.options.sequential !== undefined) return undefined;
  const isTime = (value: unknown) => value === -1 || numericTime(value) !== undefined;
  const halves = [...columns.time, ...draft.spare()]
    .filter((column) => draft.share(column, (each) => Array.isArray(each) && each.length === 2) === 1)
    .filter((column) => draft.values(column).length === records.length)
    .flatMap((column) => column.halves());
  const spare = [...draft.spare(), ...halves];
  // A column such as `response` may be a time rather than a result.
  const outputs = mapping.isGiven('output') ? [] : columns.output;
  const free = [...columns.time, ...outputs, ...spare]
    .filter((column) => draft.share(column, isTime) === 1)
    .slice(0, TIME_COLUMNS_MAX);
  const [starts, ends] = (['start', 'end'] as const).map((field) =>
    draft.lacks(field) ? free : columns[field],
  );
  const intervals = (bounds: Bounds) =>
    records.map((each) => intervalBetween(bounds, each)).filter((each) => !!each);
  const ordered = starts!
    .flatMap((start) => ends!.filter((end) => end !== start).map((end): Bounds => [start, end]))
    .filter((bounds) => {
      const all = intervals(bounds);
      return all.length >= records.length / 2 && all.every(([start, end]) => start <= end);
    })
    .filter((bounds) => !isFalseStart(draft, bounds));
  const isClock = (column: Column) =>
    ['start', 'end'].includes(fieldNamed(column.name) ?? '') ||
    nameWords(column.path).some(isTimeWord) ||
    isWallTime(draft.values(column)[0]);
  const evidence = (bounds: Bounds) => successions(draft, (record) => intervalBetween(bounds, record));
  const ordering = ordered.filter(
    (bounds) =>
      bounds.some((each) => spare.includes(each)) &&
      !outputs.includes(bounds[0]) &&
      !draft.timePairs.some(([start]) => start === bounds[1]) &&
      bounds.every((each) => isClock(each) || new Set(draft.values(each)).size > records.length / 2) &&
      ordersCalls(draft, bounds),
  );
  const plausible = ordering.filter(
    (bounds) =>
      evidence(bounds).overlaps === 0 ||
      draft.timePairs.some(([start, end]) => start === bounds[0] && end === bounds[1]),
  );
  const pipelined = ordering.filter((bounds) => mayBePipelined(draft, bounds));
  // A name such as `at` says that a column is a time, but not that it bounds the call.
  const isVague = (column: Column) => spare.includes(column) && nameWords(column.path).every(isTimeWord);
  const named = ordered.filter(
    (bounds) =>
      areNamedAsPair(bounds) &&
      (plausible.includes(bounds) || (bounds.some(isClock) && !bounds.some(isVague))),
  );
  const candidates = [named, plausible, pipelined].find((each) => each.length > 0);
  if (candidates === undefined) return undefined;
  const isCertain =
    named.length > 0 ||
    plausible.some((bounds) => bounds.every(isClock) || evidence(bounds).count >= SUCCESSIONS_MIN) ||
    // Beside a column that is named as the time, a later one may be when a log received the record.
    candidates.every((bounds) => bounds.every((each) => isClock(each) && !columns.time.includes(each)));
  if (isCertain && candidates.length === 1) {
    const [start, end] = candidates[0]!;
    columns.output = columns.output.filter((each) => each !== end);
    [columns.start, columns.end] = [[start], [end]];
    return undefined;
  }
  const answers = candidates.map(
    ([start, end]): Answer => ({ options: { fields: { start: start.path, end: end.path } } }),
  );
  const guessed = candidates.flat().filter((each) => spare.includes(each));
  if (!isCertain) answers.push(ignoring(guessed.map((each) => (each.isElement ? each.parent! : each))));
  const names = quotedNames([...new Set(candidates.flat().map(({ path }) => path))]);
  return {
    message: `${names} may hold the times of a call; name them with --fields start=NAME,end=NAME`,
    answers,
  };
}

function lengthOf(cell: unknown): number {
  return spanNs(cell) ?? Number(cell ?? 0);
}

/** The unit of `lengthOf` for a column that states one, in its cells or in its name. */
function statedUnit(draft: Draft, column: Column): TimeUnit | undefined {
  return draft.share(column, spanNs) > 0 ? 'ns' : unitInName(column.name);
}

/** The spare columns whose values could be durations. */
export function durationCandidates(draft: Draft, columns: readonly Column[] = draft.spare()): Column[] {
  const isDuration = (value: unknown) =>
    typeof value !== 'boolean' && lengthOf(value) >= 0 && lengthOf(value) < 1e12;
  return columns
    .filter(
      (column) =>
        draft.share(column, isDuration) === 1 && draft.values(column).length >= draft.records.length / 2,
    )
    .filter(({ name }) => nameWords(name).every((word) => roleOfName(word) === undefined));
}

export function bindDuration(draft: Draft): Question | undefined {
  const { mapping } = draft;
  const { columns, options } = mapping;
  const anchor = columns.start[0] ?? columns.end[0] ?? columns.time[0];
  const isStated = mapping.isGiven('duration') || (mapping.has('duration') && options.sequential === 'no');
  const isUnwanted = (options.sequential !== undefined && !isStated) || options.ignoreTimes;
  if (anchor === undefined || (mapping.has('start') && mapping.has('end')) || isUnwanted) {
    columns.duration = [];
    return undefined;
  }
  const isInferred = draft.lacks('duration');
  const candidates = isInferred ? durationCandidates(draft).slice(0, TIME_COLUMNS_MAX) : columns.duration;
  const all = candidates.flatMap((column) => durationReadings(draft, anchor, column));
  const fitting = all.filter(({ fits }) => fits);
  const proven = fitting.filter(({ isProven }) => isProven);
  if (isInferred && proven.length === 0) return unprovenDurations(draft, anchor, all);
  // Porcupine lets the calls of a client overlap, so a column that is certainly a duration need not fit.
  const readings = isInferred ? proven : fitting.length > 0 ? fitting : all;
  const [first] = readings;
  if (first === undefined) return undefined;
  if (readings.length > 1) {
    const subject = `"${excerpt(anchor.path)}" and the duration "${excerpt(first.column.path)}"`;
    const choice = `pass ${durationAdvice(draft, anchor, readings)}`;
    return { message: `${subject} give a call's interval in several ways; ${choice}`, answers: readings };
  }
  columns.duration = [first.column];
  columns[first.side] = [anchor];
  mapping.durationScale = first.scale;
  mapping.timeUnit ??= first.timeUnit;
  return undefined;
}

/**
 * A unit in a name shows a span of time, which may as well be a TTL or a lag. So the calls are also read as
 * instants, and with each other column that fits as their duration.
 */
function unprovenDurations(
  draft: Draft,
  anchor: Column,
  all: readonly DurationReading[],
): Question | undefined {
  const { mapping } = draft;
  const fitting = all.filter(({ fits }) => fits);
  const spans = (fitting.length > 0 ? fitting : all.filter(({ mayOverlap }) => mayOverlap)).filter(
    ({ column }) =>
      statedUnit(draft, column) ||
      (areNamedAsPair([column, anchor]) && haveDifferentClocks(draft, [column, anchor])),
  );
  if (spans.length === 0) return undefined;
  const others = fitting.filter((each) => !spans.includes(each) && !each.isInWholeSeconds);
  // The verdict under a shorter unit lies between that of instants and that of the longest unit.
  const longest = new Map(
    others
      .sort((a, b) => a.scale.unit - b.scale.unit)
      .map((each) => [`${each.side} ${each.column.path}`, each]),
  );
  const instants: MappingOptions = mapping.columns.time.includes(anchor)
    ? { sequential: 'yes' }
    : { fields: { time: anchor.path }, sequential: 'yes' };
  const names = quotedNames([...new Set([...spans, ...others].map(({ column }) => column.path))]);
  return {
    message:
      `${names} may hold the duration of a call, or another span, such as a TTL or a lag; ` +
      `if no column says how long a call took, pass ${asFlags(instants)} for calls that never overlapped; ` +
      `otherwise pass ${durationAdvice(draft, anchor, [...spans, ...others])}`,
    answers: [
      ...spans.map(({ options }) => ({ options, isLiteral: spans.length === 1 })),
      { options: instants },
      // Coarse times widen the calls of a client until they overlap, but its rows still have an order.
      ...(areOrderless(draft) ? [{ options: { ...instants, sequential: 'no' } as const }] : []),
      ...[...longest.values()].map(({ options }) => ({ options, isRelaxed: true })),
    ],
  };
}

/** For each column, all the options that it takes to select one of its readings. */
function durationAdvice(draft: Draft, anchor: Column, readings: readonly DurationReading[]): string {
  const order: MappingOptions = areOrderless(draft) ? { sequential: 'no' } : {};
  const choices = [...new Set(readings.map(({ column }) => column))].map((column) => {
    const { side, options } = readings.find((each) => each.column === column)!;
    const duration = column.path + (options.fields?.duration === column.path ? '' : ':UNIT');
    const fields = { [side]: anchor.path, duration };
    return asFlags({ fields, ...order }) + (options.timeUnit === undefined ? '' : ' --time-unit UNIT');
  });
  const remarks = choices.some((each) => each.includes('UNIT'))
    ? [`UNIT is one of ${TIME_UNITS.join(', ')}`]
    : [];
  if (new Set(readings.map(({ side }) => side)).size > 1)
    remarks.push('write end= for start= if the time is that of the response');
  return [choices.join(' or '), ...remarks].join('; ');
}

interface DurationReading extends Answer {
  readonly column: Column;
  readonly side: 'start' | 'end';
  readonly timeUnit: TimeUnit | undefined;
  readonly scale: { unit: number; slack: number };
  /** No two calls of a client overlap. */
  readonly fits: boolean;
  /** The column may be a measurement of calls, if their clients pipeline them. */
  readonly mayOverlap: boolean;
  /** The fit is no accident: many calls would overlap if they had the durations of other calls. */
  readonly isProven: boolean;
  /** That is too coarse for a measurement of calls. */
  readonly isInWholeSeconds: boolean;
}

/** The timestamp may be the start or the end, and either column may have an unknown unit. */
function durationReadings(draft: Draft, anchor: Column, column: Column): DurationReading[] {
  const { mapping, records } = draft;
  const stamps = draft.values(anchor);
  const isDate = isoTimeNs(String(stamps[0])) !== undefined;
  const known = isDate
    ? 'ns'
    : (mapping.timeUnit ?? unitInName(anchor.name) ?? epochUnitOf(numericTime(stamps[0]) ?? 0));
  const stated = statedUnit(draft, column);
  const given = GIVEN_UNIT.exec(mapping.options.fields?.duration ?? '')?.[1] as TimeUnit | undefined;
  const own = draft.share(column, spanNs) > 0 ? stated : (given ?? stated);
  // Two columns without any sign of a unit count the same ticks.
  const possible = (unit: TimeUnit | undefined) => (unit || !(known ?? own) ? [unit] : LIKELY_UNITS);
  const tick = (isDate ? 1e9 : 1) * resolution(stamps);
  const named = (['start', 'end'] as const).filter((side) => mapping.has(side));
  const readings: DurationReading[] = [];
  for (const side of named.length > 0 ? named : (['start', 'end'] as const))
    for (const timeUnit of possible(known))
      for (const durationUnit of possible(own)) {
        const unit = unitNs(durationUnit ?? 'ns') / unitNs(timeUnit ?? 'ns');
        const slack = unit * resolution(draft.values(column)) < tick * 0.99 ? tick : 0;
        const overlaps = (shift: number) =>
          successions(draft, (record, i) => {
            const time = numericTime(anchor.in(record));
            const cell = column.in(records[(i + shift) % records.length]!);
            const length = Math.max(0, lengthOf(cell) * unit - tick);
            if (time === undefined) return undefined;
            return side === 'start' ? [time, time + length] : [time - length, time];
          }).overlaps;
        const fits = overlaps(0) === 0;
        const isProven = fits && overlaps(1) >= SUCCESSIONS_MIN;
        const isInWholeSeconds = durationUnit === 's' && draft.values(column).every(Number.isInteger);
        const duration = durationUnit === stated ? column.path : `${column.path}:${durationUnit}`;
        const fields = { [side]: anchor.path, duration };
        const options = timeUnit === known ? { fields } : { fields, timeUnit: timeUnit! };
        readings.push({
          options,
          column,
          side,
          timeUnit,
          scale: { unit, slack },
          fits,
          mayOverlap: known !== undefined && !isInWholeSeconds && new Set(draft.values(column)).size > 1,
          isProven,
          isInWholeSeconds,
        });
      }
  return readings;
}

/** The value of the last decimal place that these numbers or dates use. */
function resolution(values: readonly unknown[]): number {
  return 10 ** -Math.max(0, ...values.map((each) => /[.,](\d+)/.exec(String(each))?.[1]?.length ?? 0));
}

/**
 * Calls without an interval may have run one after another, or in any order between clients. Whatever their
 * durations were, the verdict lies between those two, so no ignored column can change a verdict they share.
 */
export function orderList(draft: Draft): Question | undefined {
  const { mapping, records } = draft;
  const clients = new Set(records.map((record) => mapping.get('process', record)));
  const isBare = !mapping.has('time') && !mapping.has('type') && draft.unbound().length === 0;
  const isPerClient = mapping.has('process') && !mapping.has('f') && clients.size === records.length;
  if (mapping.argumentForm === 'accesses' && isBare && isPerClient && !mapping.isGiven('value')) {
    const choice = `pass ${asFlags({ fields: { value: mapping.path('value') } })} if each is one transaction`;
    throw draft.rejection(
      `each client has one list of operations; ${choice}, or else write one record per operation`,
    );
  }
  const isOneClient = mapping.has('process')
    ? clients.size === 1
    : isBare && mapping.argumentForm !== 'accesses';
  const { sequential = isOneClient ? 'yes' : undefined } = mapping.options;
  mapping.isSequential = sequential === 'yes';
  if (sequential !== undefined) return undefined;
  // The durations of calls vary by a larger factor than their sizes do.
  const spread = (column: Column) => {
    const lengths = draft.values(column).map(lengthOf);
    const max = Math.max(...lengths);
    return max === 0 ? -1 : 1 - Math.min(...lengths) / max;
  };
  const { columns } = draft.profile;
  const clock = mapping.has('time')
    ? undefined
    : draft.spare().find((column) => draft.share(column, isWallTime) === 1);
  // Ids and sizes have no fractions.
  const rank = (column: Column) =>
    spread(column) + Number(!draft.values(column).map(lengthOf).every(Number.isInteger));
  // The answer to another question may have ignored the duration.
  const unused = [
    ...draft.spare(),
    ...columns.filter(({ path }) => mapping.options.ignoreFields?.includes(path)),
  ];
  const durations = (mapping.has('time') || clock ? durationCandidates(draft, unused) : [])
    .filter((column) => column !== clock && spread(column) >= 0)
    .sort((a, b) => rank(b) - rank(a) || columns.indexOf(a) - columns.indexOf(b));
  const [duration] = durations;
  const suggestions = durations.map(({ path }) => ({
    options: { fields: { ...(clock && { time: clock.path }), duration: path } },
  }));
  const advice =
    duration === undefined
      ? 'if two columns hold those times, pass --fields start=NAME,end=NAME'
      : `if a column such as ${quotedNames([duration.path])} holds how long a call took, ` +
        `pass ${asFlags(suggestions[0]!.options)}`;
  return {
    message:
      `the records do not say when each call started and ended; ${advice}; ` +
      (mapping.has('process') ? '' : 'if a column names the clients, pass --fields process=NAME; ') +
      '--sequential yes is right only if no two calls overlapped, and otherwise may make a correct history invalid',
    answers: [
      { options: { sequential: 'yes' } },
      { options: { sequential: 'no' }, isLiteral: true, isRelaxed: true },
    ],
    suggestions,
  };
}
