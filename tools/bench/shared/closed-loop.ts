/**
 * A closed-loop load with a fixed number of operations in flight. Rates are reported with the CPU time of all
 * processes, which is more reliable on a shared machine.
 */
import { createHistogram } from 'node:perf_hooks';
import { median } from '../main.ts';

/** Starts operation `number` (0, 1, …) and calls `done` when it is acknowledged. */
export type Issue = (number: number, done: () => void) => void;

export interface Drive {
  readonly issue: Issue;
  /** Operations in flight. */
  readonly window: number;
  readonly seconds: number;
  /** CPU milliseconds that all processes of the system and this one have used so far. */
  readonly cpuMs: () => number;
}

export type Pace = Readonly<Record<'opsPerS' | 'p50Ms' | 'p99Ms' | 'maxMs' | 'opsPerCpuS', number>>;

/** The median of each metric. */
export function medianPace(paces: readonly Pace[]): Pace {
  const names = Object.keys(paces[0]!) as (keyof Pace)[];
  return Object.fromEntries(names.map((name) => [name, median(paces.map((pace) => pace[name]))])) as Pace;
}

/** The first part of the load warms up code and caches, and is not measured. */
const WARM_UP_SHARE = 0.2;

export async function drive(load: Drive): Promise<Pace> {
  const loop = new Loop(load);
  await loop.run(load.seconds * WARM_UP_SHARE);
  const pace = await loop.run(load.seconds);
  await loop.end();
  return pace;
}

/** A fixed number of operations, however long they take. */
export function driveAll(issue: Issue, { count, window }: { count: number; window: number }): Promise<void> {
  return new Promise((resolve) => {
    let begun = 0;
    let done = 0;
    const next = (): void => {
      if (begun < count) issue(begun++, onDone);
    };
    const onDone = (): void => {
      if (++done === count) resolve();
      else next();
    };
    for (let i = 0; i < window; i++) next();
  });
}

class Loop {
  readonly #load: Drive;
  /** Microseconds. */
  readonly #latencies = createHistogram();
  #issued = 0;
  #done = 0;
  #inFlight = 0;
  #isEnding = false;
  #onEmpty: () => void = () => {};

  constructor(load: Drive) {
    this.#load = load;
    for (let i = 0; i < load.window; i++) this.#next(performance.now());
  }

  async run(seconds: number): Promise<Pace> {
    const startMs = performance.now();
    const startCpuMs = this.#load.cpuMs();
    this.#done = 0;
    this.#latencies.reset();
    await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
    const latencyMs = (percentile: number) => this.#latencies.percentile(percentile) / 1000;
    return {
      opsPerS: (this.#done * 1000) / (performance.now() - startMs),
      p50Ms: latencyMs(50),
      p99Ms: latencyMs(99),
      maxMs: this.#latencies.max / 1000,
      opsPerCpuS: (this.#done * 1000) / (this.#load.cpuMs() - startCpuMs),
    };
  }

  end(): Promise<void> {
    this.#isEnding = true;
    return new Promise((resolve) => {
      this.#onEmpty = resolve;
    });
  }

  #next(startMs: number): void {
    this.#inFlight++;
    this.#load.issue(this.#issued++, () => {
      const endMs = performance.now();
      this.#latencies.record(Math.max(1, Math.round((endMs - startMs) * 1000)));
      this.#done++;
      this.#inFlight--;
      if (!this.#isEnding) this.#next(endMs);
      else if (this.#inFlight === 0) this.#onEmpty();
    });
  }
}
