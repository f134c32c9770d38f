/** The worker's side of a `WorkerPool`: handles one job at a time. */
import { type SerializedError, serializeError } from './serialized-error.ts';

const HEARTBEAT_MS = 5000;

/** A message fails if the pool's process is gone, and `disconnect` then ends this one. */
const ignoreError = (): void => {};

export type PoolMessage<Job> = { readonly kind: 'job'; readonly job: Job } | { readonly kind: 'cancel' };

export type WorkerMessage<Result> =
  | { readonly kind: 'ready' }
  | { readonly kind: 'heartbeat' }
  | { readonly kind: 'result'; readonly result: Result }
  | { readonly kind: 'error'; readonly error: SerializedError };

/**
 * Called once by the module that a pool starts. With `heartbeat`, the pool's timeout applies to the time for
 * which the event loop is blocked, not to the length of a job.
 */
export function serveJobs<Job, Result>(
  handle: (job: Job, cancelled: AbortSignal) => Promise<Result>,
  { heartbeat = false } = {},
): void {
  const send = (message: WorkerMessage<Result>) => void process.send?.(message, ignoreError);
  let current = new AbortController();
  const start = async (job: Job) => {
    current = new AbortController();
    try {
      send({ kind: 'result', result: await handle(job, current.signal) });
    } catch (thrown) {
      send({ kind: 'error', error: serializeError(thrown) });
    }
  };
  // Ctrl-C reaches every process of the terminal; the pool decides when its workers end.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
  process.on('message', (message: PoolMessage<Job>) => {
    if (message.kind === 'job') void start(message.job);
    else current.abort();
  });
  process.on('disconnect', () => process.exit());
  if (heartbeat) setInterval(() => send({ kind: 'heartbeat' }), HEARTBEAT_MS).unref();
  send({ kind: 'ready' });
}
