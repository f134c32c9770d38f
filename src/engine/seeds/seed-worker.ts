/** A worker process of the seed loop: runs simulated seeds, one at a time. */

import { Catalog } from '../../catalog.ts';
import { HANG } from '../../core/hang-error.ts';
import { adoptCheck } from '../../run/learned-resources.ts';
import { quietContext } from '../context.ts';
import { runWatched } from '../coverage/watched-seed.ts';
import { serializeError } from '../pool/serialized-error.ts';
import type { JobHandler } from '../pool/worker.ts';
import type { SeedJob, StoreJob, StoreOutcome, WorkerOutcome } from './seed-loop.ts';
import { SeedMonitor } from './seed-monitor.ts';

export const sendsHeartbeats = true;

/** Most seeds end sooner, and never report their status. */
const STATUS_MS = 1000;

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
  sendInterim: (interim: WorkerOutcome) => void,
): Promise<WorkerOutcome> {
  const monitor = new SeedMonitor();
  const sendStatus = (): void => sendInterim({ status: monitor.status });
  const timer = 'store' in job ? undefined : setInterval(sendStatus, STATUS_MS).unref();
  try {
    if ('store' in job) return await store(job, catalog, signal);
    if (job.check !== undefined) await adoptCheck(job.check, catalog);
    const outcome = await runWatched(job, { catalog, deadline: signal, monitor, onProvisional: sendInterim });
    const { result } = outcome;
    const isHung = result.anomalies.some(({ checker }) => checker === HANG);
    if (isHung || !result.causes?.some(({ code }) => code === 'interrupted')) return outcome;
    sendStatus();
    return null;
  } catch (thrown) {
    return { error: serializeError(thrown) };
  } finally {
    clearInterval(timer);
  }
}

export function createHandler(): JobHandler<SeedJob | StoreJob, WorkerOutcome> {
  const catalog = new Catalog();
  return (job, signal, sendInterim) => handle(job, catalog, signal, sendInterim);
}
