import { expect, it } from 'vitest';
import { Sampler } from './sampler.ts';
import { SecondOpinion } from './second-opinion.ts';

/** A revision on which these runs fail. */
const revision = (failing) => async (variants, onOutcome) => {
  for (const each of variants)
    if (onOutcome({ kind: failing.includes(each) ? 'fails' : 'passes' }, each)) return;
};

it.each([
  [['power', 'kill'], ['kill'], 'bad'],
  [['power', 'kill'], ['power'], 'bad'],
  [['power', 'kill'], [], 'good'],
  [['power'], ['kill'], 'good'],
])('if the runs %j fail today, a revision on which %j fail is %s', async (today, earlier, verdict) => {
  const sampler = new SecondOpinion(new Sampler([], ['power']), new Sampler([], ['kill']));
  expect((await sampler.calibrate(revision(today))).verdict).toBe('bad');
  expect((await sampler.test(revision(earlier))).verdict).toBe(verdict);
});
