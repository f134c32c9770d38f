/** The entry point of a worker process. Its argument is the path of a `WorkerModule`. */
import { pathToFileURL } from 'node:url';
import { serveJobs, type WorkerMessage, type WorkerModule } from './worker.ts';

const HEARTBEAT_MS = 5000;

/** A message fails if the pool's process is gone, and `disconnect` then ends this one. */
const ignoreError = (): void => {};

function send(message: WorkerMessage<unknown>): void {
  process.send?.(message, ignoreError);
}

// Ctrl-C reaches every process of the terminal; the pool decides when its workers end.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});

const module: WorkerModule<unknown, unknown> = await import(pathToFileURL(process.argv[2]!).href);
process.on('message', serveJobs(module.createHandler(), send));
process.on('disconnect', () => process.exit());
if (module.sendsHeartbeats === true) setInterval(() => send({ kind: 'heartbeat' }), HEARTBEAT_MS).unref();
send({ kind: 'ready' });
