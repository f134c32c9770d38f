/** The jobs that a cluster can run. */
import type { Job } from '../api/job.ts';
import { bank } from './bank.ts';
import { coincidences } from './coincidences.ts';
import { counter } from './counter.ts';
import { effects, joinedEffects, sessionEffects, slidingEffects, windowedEffects } from './effects.ts';

const WORKLOAD_JOBS: readonly Job[] = [
  effects,
  windowedEffects,
  counter,
  bank,
  joinedEffects,
  slidingEffects,
  sessionEffects,
];

/** A job that continues from the savepoint "copy" of this one. */
export function copyOf(job: Job): Job {
  return { ...job, name: `${job.name}-copy`, from: { job: job.name, name: 'copy' }, isOnDemand: true };
}

export const JOBS: readonly Job[] = [...WORKLOAD_JOBS, coincidences, ...WORKLOAD_JOBS.map(copyOf)];
