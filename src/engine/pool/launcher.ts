/** How a `WorkerPool` starts its workers. Commands fork them, and tests run them inline. */
import { fork } from 'node:child_process';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { killWorker } from './killed-workers.ts';
import { workerExecArgv } from './v8-flags.ts';
import type { PoolMessage, WorkerMessage } from './worker.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const MAIN = fileURLToPath(new URL(`./worker-main${EXTENSION}`, import.meta.url));

export interface WorkerListener<Result> {
  onMessage(message: WorkerMessage<Result>): void;
  /** The worker has died or could not start. */
  onExit(cause: string): void;
}

export interface WorkerHandle<Job> {
  send(message: PoolMessage<Job>): void;
  kill(): void;
}

export interface WorkerLauncher {
  /** No pool starts more workers than this. */
  readonly workersMax: number;
  /** `module` is the path of a `WorkerModule`. */
  start<Job, Result>(module: string, listener: WorkerListener<Result>): WorkerHandle<Job>;
}

export const CHILD_PROCESSES: WorkerLauncher = childProcesses('own');
/** These workers start more slowly. Node loads their modules, so its hooks can change a bundled target. */
export const HOOKABLE_PROCESSES: WorkerLauncher = childProcesses('node');

function childProcesses(loader: 'own' | 'node'): WorkerLauncher {
  return {
    workersMax: Number.POSITIVE_INFINITY,
    start(module, { onMessage, onExit }) {
      // What a user's module prints goes to standard error, and stays out of the result.
      const child = fork(MAIN, [module, loader], {
        stdio: ['ignore', 2, 2, 'ipc'],
        execArgv: workerExecArgv(),
      });
      child.on('message', onMessage);
      child.on('error', (error) => onExit(error.message));
      child.on('exit', (code, signal) => onExit(signal ?? `exit code ${code}`));
      return { send: (message) => child.send(message), kill: () => killWorker(child) };
    },
  };
}
