/** A worker process of the seed loop: runs simulated seeds, one at a time. */

import { Catalog } from '../../catalog.ts';
import { HANG } from '../../core/hang-error.ts';
import { adoptCheck } from '../../run/learned-resources.ts';
import { quietContext } from '../context.ts';
import { runWatched } from '../coverage/watched-seed.ts';
import { serializeError } from '../pool/serialized-error.ts';
import type { JobHandler } from '../pool/worker.ts';
import type { Provisional } from './seed.ts';
import type { SeedJob, StoreJob, StoreOutcome, WorkerOutcome } from './seed-loop.ts';

export const sendsHeartbeats = true;

async function store({ store }: StoreJob, catalog: Catalog, signal: AbortSignal): Promise<StoreOutcome> {
  const notes: string[] = [];
  const context = { ...quietContext(signal, (note) => notes.push(note)), catalog };
  const { storeFailure } = await import('../recorded-run.ts');
  return { stored: await storeFailure(store, context), notes };
}

async function handle(
  job: SeedJob | StoreJob,
  catalog: Catalog,
  signal: AbortSignal,
  onProvisional: (provisional: Provisional) => void,
): Promise<WorkerOutcome> {
  try {
    if ('store' in job) return await store(job, catalog, signal);
    if (job.check !== undefined) await adoptCheck(job.check, catalog);
    const outcome = await runWatched(job, { catalog, deadline: signal, onProvisional });
    const { result } = outcome;
    const isHung = result.anomalies.some(({ checker }) => checker === HANG);
    if (result.causes?.some(({ code }) => code === 'interrupted') && !isHung) return null;
    return outcome;
  } catch (thrown) {
    return { error: serializeError(thrown) };
  }
}

export function createHandler(): JobHandler<SeedJob | StoreJob, WorkerOutcome> {
  const catalog = new Catalog();
  return (job, signal, sendInterim) => handle(job, catalog, signal, sendInterim);
}
