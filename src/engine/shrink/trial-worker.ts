/** A worker process that replays candidate reproductions. */
import { Catalog } from '../../catalog.ts';
import type { Trial } from '../../core/reproduction.ts';
import { tryOut } from '../../run/trial.ts';
import { recordReplay } from '../explain/record-replay.ts';
import { type Measurement, measureBaseline } from '../fix/baseline.ts';
import type { JobHandler } from '../pool/worker.ts';
import { encodeReplay } from './replay-transfer.ts';
import type { BaselineJob, RecordingJob, TrialJob } from './trial-pool.ts';

type Job = TrialJob | BaselineJob | RecordingJob;

export function createHandler(): JobHandler<Job, Trial | Measurement | string | null> {
  const catalog = new Catalog();
  return async (job, signal) => {
    if ('shrunk' in job) return measureBaseline(job.shrunk, { catalog, signal }, { isQuick: true });
    if ('reproduction' in job) return tryOut(job.reproduction, catalog, signal);
    return encodeReplay(await recordReplay(job.recorded, catalog, { hasActions: true, signal }));
  };
}
