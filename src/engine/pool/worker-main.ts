/** The entry point of a worker process. Its arguments are the path of a `WorkerModule` and its loader. */
import { pathToFileURL } from 'node:url';
import { importWithNode, startLoader } from '#startup';
import { saveCodeCache } from '../../startup/running.ts';
import type * as Worker from './worker.ts';

const HEARTBEAT_MS = 5000;

/** A message fails if the pool's process is gone, and `disconnect` then ends this one. */
const ignoreError = (): void => {};

function send(message: Worker.WorkerMessage<unknown>): void {
  // After any result, the pool may kill this process.
  if (message.kind === 'result') saveCodeCache();
  process.send?.(message, ignoreError);
}

// Ctrl-C reaches every process of the terminal; the pool decides when its workers end.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});

const [file = '', loader] = process.argv.slice(2);
const load = loader === 'node' ? importWithNode : startLoader(file);
const { serveJobs } = await load<typeof Worker>(new URL('./worker.js', import.meta.url));
const module = await load<Worker.WorkerModule<unknown, unknown>>(pathToFileURL(file));
process.on('message', serveJobs(module.createHandler(), send));
process.on('disconnect', () => process.exit());
if (module.sendsHeartbeats === true) setInterval(() => send({ kind: 'heartbeat' }), HEARTBEAT_MS).unref();
send({ kind: 'ready' });
