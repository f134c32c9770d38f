/** The job queue of one `WorkerPool.run`. Buffers results and emits them in submission order. */

/** In place of a job: the next one depends on a result that is still outstanding. */
export const WAIT = Symbol('wait');

export interface BatchOptions<Job, Result> {
  /** Consumed lazily, when a worker is free. */
  readonly jobs: Iterable<Job | typeof WAIT>;
  /** Ends the batch at once. */
  readonly signal?: AbortSignal | undefined;
  /** No job starts after this signal; jobs in flight are asked to cancel, and their results are awaited. */
  readonly deadline?: AbortSignal | undefined;
  /** Called for each result as it arrives, even after the batch has ended. True ends the batch. */
  onResult?(result: Result, job: Job): boolean | undefined;
  /** Called with the results in submission order. True ends the batch. */
  inOrder?(result: Result, job: Job): boolean;
}

export interface Task<Job> {
  readonly job: Job;
  readonly index: number;
}

export class Batch<Job, Result> {
  readonly finished: Promise<void>;
  readonly #options: BatchOptions<Job, Result>;
  readonly #jobs: Iterator<Job | typeof WAIT>;
  readonly #buffered = new Map<number, readonly [Result, Job]>();
  #submitted = 0;
  #emitted = 0;
  #isExhausted = false;
  #isOver = false;
  #resolve!: () => void;
  #reject!: (thrown: unknown) => void;

  constructor(options: BatchOptions<Job, Result>) {
    this.#options = options;
    this.#jobs = options.jobs[Symbol.iterator]();
    const end = () => this.#end();
    this.finished = new Promise<void>((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    }).finally(() => options.signal?.removeEventListener('abort', end));
    options.signal?.addEventListener('abort', end);
    if (options.signal?.aborted) end();
  }

  next(): Task<Job> | null {
    if (this.#isOver || this.#isExhausted) return null;
    const { done, value } = this.#jobs.next();
    if (value === WAIT) return null;
    if (done !== true) return { job: value, index: this.#submitted++ };
    this.drain();
    return null;
  }

  /** Submits no more jobs, and ends when those in flight have. */
  drain(): void {
    this.#isExhausted = true;
    if (this.#emitted === this.#submitted) this.#end();
  }

  complete({ job, index }: Task<Job>, result: Result): void {
    if (this.#options.onResult?.(result, job) === true) this.#end();
    this.#buffered.set(index, [result, job]);
    while (!this.#isOver && this.#buffered.has(this.#emitted)) {
      const next = this.#buffered.get(this.#emitted)!;
      this.#buffered.delete(this.#emitted++);
      if (this.#options.inOrder?.(...next)) this.#end();
    }
    if (this.#isExhausted) this.drain();
  }

  fail(thrown: unknown): void {
    this.#isOver = true;
    this.#reject(thrown);
  }

  #end(): void {
    this.#isOver = true;
    this.#resolve();
  }
}
