/**
 * The engine's workers and clock for a deterministic test. A job runs in the test's process, and time passes
 * only when a job starts. For a call of the engine: `{ ...quietContext(), ...inlineWorkers() }`.
 */
import { createRequire } from 'node:module';
import { setImmediate } from 'node:timers/promises';
import type { WorkerHandle, WorkerLauncher, WorkerListener } from '../src/engine/pool/launcher.ts';
import { serveJobs, type WorkerModule } from '../src/engine/pool/worker.ts';
import type { BudgetClock } from '../src/engine/time-budget.ts';

const load = createRequire(import.meta.url);

/** Each job takes `jobMs`, so a budget ends with a job in flight. By default no budget ever ends. */
export function inlineWorkers({ jobMs = 0 } = {}) {
  const clock = new ManualClock();
  return { clock, launcher: new InlineLauncher(() => clock.advance(jobMs)) };
}

export class ManualClock implements BudgetClock {
  #nowMs = 0;
  #timers: { readonly dueMs: number; readonly controller: AbortController }[] = [];

  nowMs(): number {
    return this.#nowMs;
  }

  timeout(delayMs: number): AbortSignal {
    if (delayMs <= 0) return AbortSignal.abort();
    const controller = new AbortController();
    this.#timers.push({ dueMs: this.#nowMs + delayMs, controller });
    return controller.signal;
  }

  advance(ms: number): void {
    this.#nowMs += ms;
    const due = this.#timers.filter(({ dueMs }) => dueMs <= this.#nowMs);
    this.#timers = this.#timers.filter(({ dueMs }) => dueMs > this.#nowMs);
    for (const { controller } of due) controller.abort();
  }
}

/** A message is copied as Node's IPC channel would copy it. */
const copied = <T>(message: T): T => JSON.parse(JSON.stringify(message));

class InlineLauncher implements WorkerLauncher {
  /** A second worker would only compete for this thread. */
  readonly workersMax = 1;
  readonly #onJobStart: () => void;
  #lastJob: Promise<void> = Promise.resolve();

  constructor(onJobStart: () => void) {
    this.#onJobStart = onJobStart;
  }

  /** Resolves when no job is running. A killed worker is only asked to cancel its job. */
  settled(): Promise<void> {
    return this.#lastJob;
  }

  start<Job, Result>(module: string, { onMessage }: WorkerListener<Result>): WorkerHandle<Job> {
    const { createHandler }: WorkerModule<Job, Result> = load(module);
    const receive = serveJobs(createHandler(), (message) => onMessage(copied(message)));
    let isCancelled = false;
    const cancel = () => {
      isCancelled = true;
      void receive({ kind: 'cancel' });
    };
    const run = async (job: Job) => {
      // The pool gets its turn before the job starts, as it would with a worker in another process.
      await setImmediate();
      const responded = receive({ kind: 'job', job });
      if (isCancelled) cancel();
      this.#onJobStart();
      await responded;
    };
    queueMicrotask(() => onMessage({ kind: 'ready' }));
    return {
      send: (message) => {
        if (message.kind === 'cancel') return cancel();
        isCancelled = false;
        this.#lastJob = this.#lastJob.then(() => run(copied(message.job)));
      },
      kill: cancel,
    };
  }
}
