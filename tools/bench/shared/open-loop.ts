/**
 * An open-loop load: a fixed rate, whether or not earlier operations have completed. Latency counts from when
 * an operation was due. Counting from its start would let a stall hide everything that waited for it
 * (coordinated omission).
 */
import { createHistogram } from 'node:perf_hooks';
import type { Drive, Pace } from './closed-loop.ts';

export interface Steady extends Omit<Drive, 'window'> {
  readonly perS: number;
  /** The most operations in flight. Further ones wait, and are late. */
  readonly inFlightMax: number;
  /** `begun`: for latencies below the timer resolution, which would otherwise dominate. */
  readonly since?: 'due' | 'begun';
}

const TICK_MS = 1;
const WARM_UP_SHARE = 0.3;

export async function steady(load: Steady): Promise<Pace> {
  await run(load, load.seconds * WARM_UP_SHARE, 0);
  return run(load, load.seconds, Math.ceil(load.perS * load.seconds * WARM_UP_SHARE));
}

/** `first`: the number of the first operation. */
async function run(
  { issue, perS, inFlightMax, cpuMs, since }: Steady,
  seconds: number,
  first: number,
): Promise<Pace> {
  /** Microseconds. */
  const latencies = createHistogram();
  const startMs = performance.now();
  const startCpuMs = cpuMs();
  const count = Math.floor(perS * seconds);
  let issued = 0;
  let done = 0;
  const begin = (number: number): void => {
    const dueMs = since === 'begun' ? performance.now() : startMs + (number * 1000) / perS;
    issue(first + number, () => {
      done++;
      latencies.record(Math.max(1, Math.round((performance.now() - dueMs) * 1000)));
    });
  };
  while (done < count) {
    await new Promise((resolve) => setTimeout(resolve, TICK_MS));
    const due = Math.min(count, ((performance.now() - startMs) * perS) / 1000);
    while (issued < due && issued - done < inFlightMax) begin(issued++);
  }
  return {
    opsPerS: (done * 1000) / (performance.now() - startMs),
    p50Ms: latencies.percentile(50) / 1000,
    p99Ms: latencies.percentile(99) / 1000,
    maxMs: latencies.max / 1000,
    opsPerCpuS: (done * 1000) / (cpuMs() - startCpuMs),
  };
}
