/**
 * Estimates how much a valid result says. An acknowledged add is excused if indeterminate adds could account
 * for the later reads had that add been lost or repeated.
 */
import { type Excused, excusedAmongAdds } from '../lib/excused.ts';
import { mayBePossible } from './compare-reads.ts';
import { type Add, magnitudeOf, type Read, type Timeline } from './timeline.ts';

/** By whether reads are compared with each other. */
const ADVICE = {
  on: 'a run with a higher --key-count has fewer indeterminate adds per counter',
  off: 'if the counter is linearizable, --checker-option compareReads=true also compares reads with each other',
  inapplicable: 'a shorter run, or one with more keys, has fewer indeterminate adds per counter',
} as const;

export function excusedAdds(timelines: readonly Timeline[], comparison: keyof typeof ADVICE): Excused {
  const observed = timelines.flatMap((timeline) =>
    timeline.acknowledged
      .filter(({ end }) => timeline.readAfter(end) !== undefined)
      .map((add) => ({ timeline, add })),
  );
  return {
    ...excusedAmongAdds(observed, ({ timeline, add }) => isExcused(timeline, add, comparison === 'on')),
    advice: ADVICE[comparison],
    findsLargerErrors: timelines.some(findsErrorInAllAdds),
  };
}

function isExcused(timeline: Timeline, add: Add, compareReads: boolean): boolean {
  const later = timeline.readAfter(add.end)!;
  if (timeline.indeterminateCount(later.end) === 0) return false;
  return [-add.change, add.change].some((error) => {
    if (compareReads && timeline.isExact) {
      const interval = timeline.interval(timeline.readBefore(add.index), later);
      if (!mayBePossible(timeline, { ...interval, remainder: interval.remainder + error })) return false;
    }
    return timeline.reads.every((read) => read.index < add.end || toleratesError(read, error));
  });
}

/** Whether the last read would be out of bounds if all acknowledged adds were lost, or all were repeated. */
function findsErrorInAllAdds({ acknowledged, reads }: Timeline): boolean {
  const last = reads.at(-1);
  const error = magnitudeOf(acknowledged);
  return last !== undefined && !(toleratesError(last, error) && toleratesError(last, -error));
}

function toleratesError({ value, low, high }: Read, error: number): boolean {
  return low <= value + error && value + error <= high;
}
