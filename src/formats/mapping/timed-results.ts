/** Finds a column, such as `ret`, that has the name of a result but holds the time at which a call ended. */
import { numericTime } from '../times.ts';
import { observes, valueId } from './data-columns.ts';
import type { Draft } from './draft.ts';
import { intervalBetween, ordersCalls, successions } from './interval-columns.ts';
import { type Column, isBlank } from './profile.ts';
import { isCounterStep } from './result-conventions.ts';

/**
 * Unbinds an output whose numbers the updates do not explain, and which ends an interval in reads and updates
 * alike. A faulty system may return any number, so another column must also fit the reads better.
 */
export function releaseTimedResults(draft: Draft): void {
  const { mapping, calls, profile } = draft;
  if (mapping.isGiven('output') || !mapping.has('output')) return;
  const updates = calls.filter((call) => !observes(call));
  const written = new Set(updates.map(({ request }) => valueId(mapping.get('value', request))));
  const totalMax = updates
    .filter(({ kind }) => isCounterStep(kind) || kind === 'add')
    .reduce((sum, { request }) => sum + Math.abs(Number(mapping.get('value', request) ?? 1)), 0);
  const isExplained = (value: unknown) =>
    !isBlank(value) && (written.has(valueId(value)) || Math.abs(Number(value)) <= totalMax);
  // Without reads, the totals that a counter's steps return are the only observations.
  const hasReads = calls.some(observes);
  const observers = calls.filter((call) => (hasReads ? observes(call) : isCounterStep(call.kind)));
  const explainedReads = (column: Column) =>
    observers.filter((call) => isExplained(column.in(call.request))).length;
  const isNumeric = (column: Column) => draft.share(column, (each) => numericTime(each) !== undefined) === 1;
  const ignored = (mapping.options.ignoreFields ?? []).map((path) => profile.column(path));
  const clocks = [...mapping.columns.time, ...draft.spare(), ...ignored].filter(isNumeric);
  for (const end of mapping.columns.output.filter(isNumeric)) {
    if (draft.share(end, isExplained) >= 0.5 || !updates.some(({ request }) => end.in(request))) continue;
    const possibleStarts = clocks.filter((start) => boundsCalls(draft, [start, end]));
    // Small results also look like the starts of calls that all overlap, so such a column may be either.
    const starts = possibleStarts.filter((start) => ordersCalls(draft, [start, end]));
    const rivals = [...draft.spare(), ...ignored, ...mapping.columns.value].filter(
      (each) => !starts.includes(each) && possibleStarts.some((start) => start !== each),
    );
    if (!rivals.some((each) => explainedReads(each) > explainedReads(end))) continue;
    mapping.columns.output = mapping.columns.output.filter((each) => each !== end);
    for (const start of starts) draft.timePairs.push([start, end]);
  }
}

function boundsCalls(draft: Draft, bounds: readonly [Column, Column]): boolean {
  const intervals = draft.records.map((each) => intervalBetween(bounds, each));
  const ended = intervals.filter((each) => !!each);
  return (
    ended.length > intervals.length / 2 &&
    ended.every(([start, end]) => start <= end) &&
    // All calls may overlap, but a constant is no clock.
    ended.some(([start]) => start !== ended[0]![0]) &&
    // A recorder may number its clients separately for each key.
    successions(draft, (_, i) => intervals[i], { isPerKey: true }).overlaps === 0
  );
}
