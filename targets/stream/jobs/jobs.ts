/** The jobs that a cluster can run. Each starts when one of its source topics exists. */
import type { Job } from '../api/job.ts';
import { bank } from './bank.ts';
import { counter } from './counter.ts';
import { effects, joinedEffects, sessionEffects, slidingEffects, windowedEffects } from './effects.ts';

export const JOBS: readonly Job[] = [
  effects,
  windowedEffects,
  counter,
  bank,
  joinedEffects,
  slidingEffects,
  sessionEffects,
];
