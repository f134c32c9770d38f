import { expect, it } from 'vitest';
import { bisectCommand, failureSentences, failureTitle } from './suite-failure.ts';
import { cellName, nightName } from './suite-names.ts';

const COMMIT = '0123456789'.repeat(4);
const LONG = `n1 lost ${'a job, '.repeat(20)}`;

it.each([
  [{ checker: 'my jobs', reason: 'my jobs: job 9 is gone' }, 'Job 9 is gone', []],
  [{ reason: 'n1: job 9 is gone' }, 'n1: job 9 is gone', []],
  [{ reason: 'jobs: job 9 is gone' }, 'Job 9 is gone', []],
  [{ reason: `jobs: ${LONG}` }, 'Lost job', [LONG]],
  [
    { reason: 'jobs: job 9 is gone', headline: 'Lost job', conclusion: ['A.', 'B.'] },
    'Job 9 is gone',
    ['B.', 'A.'],
  ],
  [{ reason: 'jobs: job 9 is gone', headline: 'A job vanished' }, 'A job vanished', ['Job 9 is gone']],
])('the title and the sentences of %j', (fields, title, sentences) => {
  const failure = { checker: 'jobs', type: 'lost-job', ...fields };
  expect([failureTitle(failure), failureSentences(failure)]).toEqual([title, sentences]);
});

it('a commit in the path of a bisect command stays whole', () => {
  expect(bisectCommand({ lastGreen: COMMIT, bisect: `bisect ${COMMIT}/run --good ${COMMIT}` })).toBe(
    `bisect ${COMMIT}/run --good 0123456789`,
  );
});

it('a night has a time only if another shares its date, and an id only if it has no date', () => {
  const times = ['', '2026-12-29T07:00:00Z', '2026-12-30T07:19:00Z', '2026-12-30T09:00:00Z'];
  const nights = times.map((startedAt) => ({ night: `${COMMIT}-7`, startedAt }));
  expect(nights.map((each) => nightName(each, nights))).toEqual([
    '0123456789-7',
    '2026-12-29',
    '2026-12-30 07:19',
    '2026-12-30 09:00',
  ]);
});

it.each([
  ['crdt crdt / drawn faults on local', 'crdt / random faults on local'],
  ['log logs / kill', 'log logs / kill'],
])('the cell %s is shown as %s', (id, name) => {
  expect(cellName(id)).toBe(name);
});
