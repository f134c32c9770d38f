/**
 * Child processes for simulated work. Jobs are dispatched one at a time and their results are emitted in
 * submission order, so the outcome does not depend on the number or speed of the workers. Workers stay
 * alive between batches, because a warm one is several times faster.
 */
import { FaultlineError } from '../../core/errors.ts';
import type { MaybePromise } from '../../core/maybe-promise.ts';
import { Batch, type BatchOptions, type Task } from './batch.ts';
import { CHILD_PROCESSES, type WorkerHandle, type WorkerLauncher } from './launcher.ts';
import { deserializeError } from './serialized-error.ts';
import type { WorkerMessage } from './worker.ts';

export interface PoolOptions<Job, Result, Wire> {
  /** The path of a `WorkerModule`. */
  readonly module: string;
  /** Default: child processes, which a module needs if it changes its process. */
  readonly launcher?: WorkerLauncher | undefined;
  readonly size: number;
  /** Completes "a worker that …" in error messages. */
  readonly purpose: string;
  /** A worker that sends nothing for this long is killed. `isCold`: this is its first job. */
  timeoutMs?(job: Job, isCold: boolean): number;
  /** Returns what the worker gets in place of the job. The other callbacks get the job itself. */
  prepare?(job: Job): Promise<Job>;
  /** The result of a job whose worker died. Without it, a death fails the batch. */
  onCrash?(job: Job, cause: string): MaybePromise<Result>;
  /** Receives what a job reports before its result. */
  onInterim?(wire: Wire, job: Job): void;
  /** Converts what a worker sends into a result; by default they are the same. */
  decode?(wire: Wire, job: Job): MaybePromise<Result>;
}

interface Assignment<Job, Result> {
  readonly batch: Batch<Job, Result>;
  readonly task: Task<Job>;
  timeout?: NodeJS.Timeout;
  isCancelled?: true;
}

interface Worker<Job, Result> {
  readonly handle: WorkerHandle<Job>;
  state: 'starting' | 'cold' | 'warm';
  assignment: Assignment<Job, Result> | null;
  /** Set if the pool killed it. */
  cause?: string;
}

export class WorkerPool<Job extends object, Result, Wire = Result> {
  readonly #options: PoolOptions<Job, Result, Wire>;
  readonly #launcher: WorkerLauncher;
  readonly #workers = new Set<Worker<Job, Result>>();
  #batch: Batch<Job, Result> | null = null;

  constructor(options: PoolOptions<Job, Result, Wire>) {
    this.#options = options;
    this.#launcher = options.launcher ?? CHILD_PROCESSES;
  }

  /** Resolves when the jobs are done or the batch is ended. Rejects with what a job or a callback threw. */
  async run(options: BatchOptions<Job, Result>): Promise<void> {
    const { deadline } = options;
    if (deadline?.aborted) return;
    const batch = new Batch(options);
    this.#batch = batch;
    const cancel = () => {
      batch.drain();
      for (const worker of this.#workers) {
        if (worker.assignment?.batch !== batch) continue;
        worker.assignment.isCancelled = true;
        worker.handle.send({ kind: 'cancel' });
      }
    };
    deadline?.addEventListener('abort', cancel);
    this.growTo(this.#options.size);
    this.#dispatchAll();
    await batch.finished.finally(() => deadline?.removeEventListener('abort', cancel));
  }

  /** Starts workers until there are this many. They join the current batch when they are ready. */
  growTo(size: number): void {
    while (this.#workers.size < Math.min(size, this.#launcher.workersMax)) this.#spawn();
  }

  /** Simulated work leaves nothing behind, so the workers are simply killed. */
  close(): void {
    for (const { handle, assignment } of this.#workers) {
      clearTimeout(assignment?.timeout);
      handle.kill();
    }
    this.#workers.clear();
  }

  #spawn(): void {
    const handle = this.#launcher.start<Job, Wire>(this.#options.module, {
      onMessage: (message) => this.#guard(this.#receive(worker, message)),
      onExit: (cause) => this.#guard(this.#lose(worker, cause)),
    });
    const worker: Worker<Job, Result> = { handle, state: 'starting', assignment: null };
    this.#workers.add(worker);
  }

  #guard(handling: Promise<void>): void {
    handling.catch((thrown) => this.#batch?.fail(thrown));
  }

  /** A result may release jobs for several idle workers. */
  #dispatchAll(): void {
    for (const worker of this.#workers) this.#dispatch(worker);
  }

  #dispatch(worker: Worker<Job, Result>): void {
    const batch = this.#batch;
    if (batch === null || worker.state === 'starting' || worker.assignment !== null) return;
    const task = this.#workers.has(worker) ? batch.next() : null;
    if (task === null) return;
    const assignment = { batch, task };
    worker.assignment = assignment;
    const { prepare } = this.#options;
    if (prepare === undefined) this.#send(worker, assignment, task.job);
    else this.#guard(prepare(task.job).then((job) => this.#send(worker, assignment, job)));
  }

  #send(worker: Worker<Job, Result>, assignment: Assignment<Job, Result>, job: Job): void {
    // While a job is prepared, its worker may die, and its batch may be cancelled.
    if (!this.#workers.has(worker)) return;
    const timeoutMs = this.#options.timeoutMs?.(assignment.task.job, worker.state === 'cold');
    const kill = (ms: number) => {
      worker.cause = `killed after ${Math.round(ms / 1000)} s without a response`;
      worker.handle.kill();
    };
    if (timeoutMs !== undefined) assignment.timeout = setTimeout(kill, timeoutMs, timeoutMs);
    worker.handle.send({ kind: 'job', job });
    if (assignment.isCancelled) worker.handle.send({ kind: 'cancel' });
  }

  async #receive(worker: Worker<Job, Result>, message: WorkerMessage<Wire>): Promise<void> {
    if (!this.#workers.has(worker)) return;
    if (message.kind === 'heartbeat') {
      worker.assignment?.timeout?.refresh();
      return;
    }
    if (message.kind === 'interim')
      return this.#options.onInterim?.(message.result, worker.assignment!.task.job);
    worker.state = message.kind === 'ready' ? 'cold' : 'warm';
    if (message.kind !== 'ready') {
      const { batch, task } = this.#release(worker)!;
      const { decode = (wire: Wire) => wire as unknown as Result } = this.#options;
      if (message.kind === 'error') batch.fail(deserializeError(message.error));
      else batch.complete(task, await decode(message.result, task.job));
    }
    this.#dispatchAll();
  }

  async #lose(worker: Worker<Job, Result>, exit: string): Promise<void> {
    if (!this.#workers.delete(worker)) return;
    const assignment = this.#release(worker);
    const { onCrash, purpose } = this.#options;
    const cause = worker.cause ?? exit;
    if (assignment !== null && onCrash !== undefined) {
      this.#spawn();
      assignment.batch.complete(assignment.task, await onCrash(assignment.task.job, cause));
      return;
    }
    const when = worker.state === 'starting' ? ' at startup' : '';
    const error = new FaultlineError('worker-died', `a worker that ${purpose} died${when} (${cause})`);
    (assignment?.batch ?? this.#batch)?.fail(error);
  }

  #release(worker: Worker<Job, Result>): Assignment<Job, Result> | null {
    const { assignment } = worker;
    clearTimeout(assignment?.timeout);
    worker.assignment = null;
    return assignment;
  }
}
