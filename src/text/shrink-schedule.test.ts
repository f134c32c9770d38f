import { expect, it } from 'vitest';
import { type ScheduleShrinking, scheduleSummary } from './shrink-schedule.ts';

const schedule = { faults: [], nodes: 2, timeLimitS: 1, recoveryS: 1, rate: 10 };

it.each([
  [{ runs: 0, isComplete: false, cutoff: 'interrupted' }, /^No rerun finished.*was interrupted\.$/],
  [{}, /^The run has no faults to remove/],
  [{ ineffectiveCount: 21 }, /omits 21 faults that had no effect/],
])('the summary says why a schedule has its size: %j', (fields, sentence) => {
  const usual = { original: schedule, schedule, runs: 5, isComplete: true, ineffectiveCount: 0 };
  expect(scheduleSummary({ ...usual, ...fields } as ScheduleShrinking)).toMatch(sentence);
});
