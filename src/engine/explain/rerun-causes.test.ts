import { expect, it } from 'vitest';
import { type DescribedRun, RerunCauses } from './rerun-causes.ts';

const described = (stage?: string) => ({ cause: { diagnosis: stage && { stage } } }) as DescribedRun;

it('announces the first rerun that shows the cause, and does not lose it to one that shows none', () => {
  const causes = new RerunCauses(described());
  const reruns = ['unknown', 'retained', 'retained', undefined].map(described);
  expect(reruns.map((each) => causes.add(each))).toEqual([false, true, false, false]);
  expect(causes.best(reruns[3]!)).toBe(reruns[2]);
  expect(causes.best(reruns[1]!)).toBe(reruns[1]);
});

it('announces nothing if the original run has shown the cause', () => {
  expect(new RerunCauses(described('applied')).add(described('applied'))).toBe(false);
});
