/** A worker process that replays candidate reproductions. */
import { Catalog } from '../../catalog.ts';
import { tryOut } from '../../run/trial.ts';
import { measureBaseline } from '../fix/baseline.ts';
import { serveJobs } from '../pool/worker.ts';
import type { BaselineJob, TrialJob } from './trial-pool.ts';

const catalog = new Catalog();

serveJobs(async (job: TrialJob | BaselineJob, signal) =>
  'shrunk' in job
    ? measureBaseline(job.shrunk, { catalog, signal }, { isQuick: true })
    : tryOut(job.reproduction, catalog),
);
