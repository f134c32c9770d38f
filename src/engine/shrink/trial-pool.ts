/** Replays candidate reproductions in worker processes, within a time budget, and caches the results. */
import { createHash } from 'node:crypto';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { Reproduction, Trial } from '../../core/reproduction.ts';
import type { Failing, Trials } from '../../rca/trials.ts';
import { TrialLog } from '../../store/trial-log.ts';
import type { ReplayRecord } from '../explain/record-replay.ts';
import type { Measurement } from '../fix/baseline.ts';
import { WAIT } from '../pool/batch.ts';
import type { WorkerLauncher } from '../pool/launcher.ts';
import { WorkerPool } from '../pool/worker-pool.ts';
import { decodeReplay } from './replay-transfer.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const MODULE = fileURLToPath(new URL(`./trial-worker${EXTENSION}`, import.meta.url));

/**
 * A new worker takes seconds to warm up, which a short search never recovers. Further workers start when this
 * many candidates in a row have passed, or when more than this many must all be replayed.
 */
const SERIAL_REPLAYS_MAX = 4;

/** Asks a worker whether a reproduction fails in the expected way. */
export interface TrialJob {
  readonly reproduction: Reproduction;
  readonly index: number;
  readonly key: string;
}

/** Asks a worker for the baseline of a shrunk run. */
export interface BaselineJob {
  readonly shrunk: Reproduction;
}

/** Asks a worker to record a run with its actions. */
export interface RecordingJob {
  readonly recorded: Reproduction;
}

export interface TrialPoolOptions {
  readonly jobs: number;
  readonly launcher?: WorkerLauncher | undefined;
  /** Ends all trials: the time is up, or the user interrupted. */
  readonly signal: AbortSignal;
  /** The file that caches trials. */
  readonly log: string;
}

export class TrialPool implements Trials {
  /** Runs made so far. */
  runs = 0;
  readonly #options: TrialPoolOptions;
  readonly #pool: WorkerPool<TrialJob, Trial>;
  #signal: AbortSignal;
  #log: TrialLog | null = null;

  constructor(options: TrialPoolOptions) {
    this.#options = options;
    this.#signal = options.signal;
    this.#pool = new WorkerPool({
      module: MODULE,
      launcher: options.launcher,
      size: 1,
      purpose: 'replays runs',
    });
  }

  /** Further trials may run until this signal. */
  continueUntil(signal: AbortSignal): void {
    this.#signal = signal;
  }

  get isOver(): boolean {
    return this.#signal.aborted;
  }

  /**
   * Replays the candidates one at a time until one is sought, and returns the last that it replayed; null if
   * the time is up. That trace hash identifies the code, and so decides whether the cache is valid.
   */
  async begin(
    candidates: readonly Reproduction[],
    isSought: (trial: Trial) => boolean,
  ): Promise<Omit<Failing, 'index'> | null> {
    const done: (TrialJob & { readonly trial: Trial })[] = [];
    for (const job of candidates.map(jobOf)) {
      await this.#pool.run({
        jobs: [job],
        signal: this.#signal,
        inOrder: (trial) => done.push({ ...job, trial }) > 0,
      });
      if (this.isOver) return null;
      if (isSought(done.at(-1)!.trial)) break;
    }
    const last = done.at(-1)!;
    this.#log = new TrialLog(this.#options.log, last.trial.traceHash);
    for (const each of done) this.#remember(each, each.trial);
    return last;
  }

  async firstFailing(candidates: Iterable<Reproduction>): Promise<Failing | null> {
    // If every trial is cached, nothing else would let timers and signals run.
    await setImmediate();
    const known: Failing[] = [];
    const found: Failing[] = [];
    let passed = 0;
    const signal = this.#signal;
    await this.#pool.run({
      jobs: rampedUp(this.#unknown(candidates, known), () => passed),
      signal,
      // The recording that follows needs the worker. A trial that was cancelled for it proves nothing.
      deadline: signal,
      onResult: (trial, job) => void (signal.aborted || this.#remember(job, trial)),
      inOrder: (trial, job) => {
        if (trial.fails) found.push({ trial, ...job });
        else if (++passed === SERIAL_REPLAYS_MAX) this.#pool.growTo(this.#options.jobs);
        return trial.fails;
      },
    });
    return found[0] ?? (this.isOver ? null : (known[0] ?? null));
  }

  async tryAll(candidates: readonly Reproduction[]): Promise<boolean[]> {
    return (await this.observe(candidates)).map(({ fails }) => fails);
  }

  async observe(candidates: readonly Reproduction[]): Promise<Trial[]> {
    const jobs = candidates.map(jobOf);
    if (jobs.length > SERIAL_REPLAYS_MAX && !this.isOver) this.#pool.growTo(this.#options.jobs);
    const trials = jobs.map(({ key }) => this.#log?.get(key));
    await this.#pool.run({
      jobs: jobs.filter((_, index) => trials[index] === undefined),
      signal: this.#signal,
      onResult: (trial, job) => {
        this.#remember(job, trial);
        trials[job.index] = trial;
        return false;
      },
    });
    const missing = trials.indexOf(undefined);
    return trials.slice(0, missing === -1 ? trials.length : missing).map((trial) => trial!);
  }

  /** Replays a run without the cache of trials. Null if the signal comes first. */
  replay(reproduction: Reproduction, signal: AbortSignal): Promise<Trial | null> {
    return this.#runOne(jobOf(reproduction, 0), signal, signal);
  }

  /** Records a run in a warm worker. Null if the signal comes first, or if the record cannot be sent. */
  async record(recorded: Reproduction, signal: AbortSignal): Promise<ReplayRecord | null> {
    const text = await this.#runOne<string>({ recorded }, signal, signal);
    return text === null ? null : decodeReplay(text);
  }

  /**
   * Runs variants in a worker, because it is warm. At the deadline the worker returns what it has measured;
   * at the signal, it is no longer waited for.
   */
  measure(shrunk: Reproduction, deadline: AbortSignal, signal: AbortSignal): Promise<Measurement | null> {
    return this.#runOne({ shrunk }, deadline, signal);
  }

  async #runOne<Result>(
    job: TrialJob | BaselineJob | RecordingJob,
    deadline: AbortSignal,
    signal: AbortSignal,
  ): Promise<Result | null> {
    const results: Result[] = [];
    const pool = this.#pool as unknown as WorkerPool<typeof job, Result>;
    await pool.run({ jobs: [job], deadline, signal, inOrder: (result) => results.push(result) > 0 });
    return results[0] ?? null;
  }

  close(): void {
    this.#pool.close();
    this.#log?.close();
  }

  /** The candidates that are not cached, up to the first that is `known` to fail. */
  *#unknown(candidates: Iterable<Reproduction>, known: Failing[]): Generator<TrialJob> {
    let index = 0;
    for (const reproduction of candidates) {
      const job = jobOf(reproduction, index++);
      const trial = this.#log?.get(job.key);
      if (trial === undefined) yield job;
      else if (trial.fails) {
        known.push({ trial, ...job });
        return;
      }
    }
  }

  #remember({ key }: TrialJob, trial: Trial): void {
    this.runs++;
    this.#log?.add(key, trial);
  }
}

/**
 * The first candidates often fail, and replays that started beside them are then wasted. So the number of
 * parallel replays starts at one, and grows with the number of candidates that have passed.
 */
function* rampedUp(jobs: Iterable<TrialJob>, passed: () => number): Generator<TrialJob | typeof WAIT> {
  let started = 0;
  for (const job of jobs) {
    while (started - passed() >= Math.max(1, passed() - 1)) yield WAIT;
    started++;
    yield job;
  }
}

function jobOf(reproduction: Reproduction, index: number): TrialJob {
  const key = createHash('sha1').update(JSON.stringify(reproduction)).digest('base64url');
  return { reproduction, index, key };
}
