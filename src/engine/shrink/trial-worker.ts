/** A worker process that replays candidate reproductions. */
import { Catalog } from '../../catalog.ts';
import type { Trial } from '../../core/reproduction.ts';
import { tryOut } from '../../run/trial.ts';
import { type Measurement, measureBaseline } from '../fix/baseline.ts';
import type { JobHandler } from '../pool/worker.ts';
import type { BaselineJob, TrialJob } from './trial-pool.ts';

export function createHandler(): JobHandler<TrialJob | BaselineJob, Trial | Measurement | null> {
  const catalog = new Catalog();
  return async (job, signal) =>
    'shrunk' in job
      ? measureBaseline(job.shrunk, { catalog, signal }, { isQuick: true })
      : tryOut(job.reproduction, catalog);
}
