/** Joins the odd and the even amounts that are added to a counter at nearly the same time. */
import type { Job } from '../api/job.ts';
import { join } from '../api/operators.ts';
import { counter } from './counter.ts';
import type { Half } from './effects.ts';

/** Event time counts these steps, so that many events lie exactly on the edge of an interval. */
const STEP_MS = 50;
export const WITHIN_STEPS = 2;

const amounts = counter.sources[0]!;

export const coincidences: Job = {
  name: 'coincidences',
  isOnDemand: true,
  sources: [
    {
      ...amounts,
      read: (record) =>
        amounts.read(record).map(({ key, value, timeMs }) => ({
          key,
          value: { id: Number(value), isLeft: Boolean(Number(value) % 2) } satisfies Half,
          timeMs: Math.floor(timeMs / STEP_MS),
        })),
    },
  ],
  stages: [join((value) => (value as Half).isLeft, WITHIN_STEPS)],
  output: 'latest',
};
