/** Tries reproductions out in several processes, within a budget of time, and remembers what came out. */
import { createHash } from 'node:crypto';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { FaultlineError } from '../core/errors.ts';
import type { Reproduction, Trial } from '../core/reproduction.ts';
import type { Failing, Trials } from '../rca/trials.ts';
import { TrialLog } from '../store/trial-log.ts';
import { WorkerPool } from './worker-pool.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const MODULE = fileURLToPath(new URL(`./trial-worker${EXTENSION}`, import.meta.url));

/** What a process is told: does this fail in its way? */
export interface TrialOrder {
  readonly reproduction: Reproduction;
  readonly place: number;
  readonly key: string;
}

export interface LabOptions {
  readonly jobs: number;
  /** Ends all trials: time is up, or the user has had enough. */
  readonly signal: AbortSignal;
  /** Where trials are remembered. */
  readonly log: string;
}

export class TrialLab implements Trials {
  /** Runs made so far. */
  runs = 0;
  readonly #options: LabOptions;
  readonly #pool: WorkerPool<TrialOrder, Trial>;
  #signal: AbortSignal;
  #log: TrialLog | null = null;

  constructor(options: LabOptions) {
    this.#options = options;
    this.#signal = options.signal;
    this.#pool = new WorkerPool({ module: MODULE, size: options.jobs, complain });
  }

  /** Further trials have time until this signal. */
  goOnUntil(signal: AbortSignal): void {
    this.#signal = signal;
  }

  get isOver(): boolean {
    return this.#signal.aborted;
  }

  /** Tries the original, which says what system this is, and whether earlier trials still mean something. */
  async begin(original: Reproduction): Promise<Trial | null> {
    const trials: Trial[] = [];
    const order = orderOf(original, 0);
    await this.#pool.run({
      orders: [order],
      signal: this.#signal,
      take: (trial) => trials.push(trial) > 0,
    });
    const trial = trials[0];
    if (trial === undefined) return null;
    this.#log = new TrialLog(this.#options.log, trial.traceHash);
    this.#remember(order, trial);
    return trial;
  }

  async firstFailing(candidates: Iterable<Reproduction>): Promise<Failing | null> {
    // Where all is known already nothing else lets the clock or the user have a say.
    await setImmediate();
    const known: Failing[] = [];
    const found: Failing[] = [];
    await this.#pool.run({
      orders: this.#unknown(candidates, known),
      signal: this.#signal,
      onAnswer: (trial, order) => this.#remember(order, trial),
      take(trial, order) {
        if (trial.fails) found.push({ trial, ...order });
        return trial.fails;
      },
    });
    return found[0] ?? (this.isOver ? null : (known[0] ?? null));
  }

  async tryAll(candidates: readonly Reproduction[]): Promise<boolean[]> {
    return (await this.observe(candidates)).map(({ fails }) => fails);
  }

  async observe(candidates: readonly Reproduction[]): Promise<Trial[]> {
    const orders = candidates.map(orderOf);
    const trials = orders.map(({ key }) => this.#log?.get(key));
    await this.#pool.run({
      orders: orders.filter((_, place) => trials[place] === undefined),
      signal: this.#signal,
      onAnswer: (trial, order) => {
        this.#remember(order, trial);
        trials[order.place] = trial;
      },
      take: () => false,
    });
    const missing = trials.indexOf(undefined);
    return trials.slice(0, missing === -1 ? trials.length : missing).map((trial) => trial!);
  }

  end(): void {
    this.#pool.end();
    this.#log?.close();
  }

  /** Those that have not been tried, up to the first that is `known` to fail. */
  *#unknown(candidates: Iterable<Reproduction>, known: Failing[]): Generator<TrialOrder> {
    let place = 0;
    for (const reproduction of candidates) {
      const order = orderOf(reproduction, place++);
      const trial = this.#log?.get(order.key);
      if (trial === undefined) yield order;
      else if (trial.fails) {
        known.push({ trial, ...order });
        return;
      }
    }
  }

  #remember({ key }: TrialOrder, trial: Trial): void {
    this.runs++;
    this.#log?.add(key, trial);
  }
}

function orderOf(reproduction: Reproduction, place: number): TrialOrder {
  const key = createHash('sha1').update(JSON.stringify(reproduction)).digest('base64url');
  return { reproduction, place, key };
}

async function complain(_order: TrialOrder | null, how: string): Promise<Error> {
  return new FaultlineError('worker-died', `a process that replays runs died (${how})`);
}
