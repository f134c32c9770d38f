/** The worker's side of a `WorkerPool`: handles one job at a time. */
import { type SerializedError, serializeError } from './serialized-error.ts';

export type PoolMessage<Job> = { readonly kind: 'job'; readonly job: Job } | { readonly kind: 'cancel' };

export type WorkerMessage<Result> =
  | { readonly kind: 'ready' }
  | { readonly kind: 'heartbeat' }
  | { readonly kind: 'interim'; readonly result: Result }
  | { readonly kind: 'result'; readonly result: Result }
  | { readonly kind: 'error'; readonly error: SerializedError };

/** `sendInterim` reports what the job has found so far, in case the pool does not wait for its end. */
export type JobHandler<Job, Result> = (
  job: Job,
  cancelled: AbortSignal,
  sendInterim: (result: Result) => void,
) => Promise<Result>;

/** The exports of the module that a pool's workers load. */
export interface WorkerModule<Job, Result> {
  /** Called once for each worker. */
  createHandler(): JobHandler<Job, Result>;
  /** If true, the pool's timeout limits how long the event loop is blocked, not how long a job takes. */
  readonly sendsHeartbeats?: boolean;
}

/** Returns the function that receives the pool's messages. Its promise resolves when the response is sent. */
export function serveJobs<Job, Result>(
  handle: JobHandler<Job, Result>,
  send: (message: WorkerMessage<Result>) => void,
): (message: PoolMessage<Job>) => Promise<void> {
  let current = new AbortController();
  const sendInterim = (result: Result): void => send({ kind: 'interim', result });
  return async (message) => {
    if (message.kind === 'cancel') return current.abort();
    current = new AbortController();
    try {
      send({ kind: 'result', result: await handle(message.job, current.signal, sendInterim) });
    } catch (thrown) {
      send({ kind: 'error', error: serializeError(thrown) });
    }
  };
}
