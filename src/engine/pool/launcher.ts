/** How a `WorkerPool` starts its workers. Commands fork them, and tests run them inline. */
import { fork } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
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
/** These workers have the lowest CPU priority, and print nothing. */
export const BACKGROUND_PROCESSES: WorkerLauncher = childProcesses('own', true);

function childProcesses(loader: 'own' | 'node', isBackground = false): WorkerLauncher {
  return {
    workersMax: Number.POSITIVE_INFINITY,
    start(module, { onMessage, onExit }) {
      // What a user's module prints goes to standard error, and stays out of the result.
      const output = isBackground ? 'ignore' : 2;
      const child = fork(MAIN, [module, loader], {
        stdio: ['ignore', output, output, 'ipc'],
        execArgv: workerExecArgv(),
      });
      if (isBackground && child.pid !== undefined) lowerPriority(child.pid);
      child.on('message', onMessage);
      child.on('error', (error) => onExit(error.message));
      child.on('exit', (code, signal) => onExit(signal ?? `exit code ${code}`));
      return { send: (message) => child.send(message), kill: () => killWorker(child) };
    },
  };
}

/** On Linux each thread has a priority of its own, which a new thread inherits. */
function lowerPriority(pid: number): void {
  try {
    setPriority(pid, constants.priority.PRIORITY_LOW);
    const threads = existsSync(`/proc/${pid}/task`) ? readdirSync(`/proc/${pid}/task`) : [];
    for (const thread of threads) setPriority(Number(thread), constants.priority.PRIORITY_LOW);
  } catch {
    // The worker has exited already, which its listener reports.
  }
}
