/**
 * Keeps the scout to the CPU that nothing else wants. A low priority is not enough, because it counts only
 * within a control group, and containers have groups of their own. So the scout rests between its seeds until
 * the machine has been idle for a small share of the time, the scout's own work included.
 */
import { cpus } from 'node:os';
import { setTimeout } from 'node:timers/promises';

const IDLE_RATIO_MIN = 0.05;
const POLL_MS = 50;
/** A machine that is never idle still lets the scout run a seed after this many polls. */
const POLLS_MAX = 40;
/** Idle time of long ago says nothing about the present, and neither does a busy period. */
const BALANCE_MS_MAX = 100;

/** Summed over the cores, since the machine started. */
export interface CpuTimes {
  readonly idleMs: number;
  readonly totalMs: number;
}

function machineTimes(): CpuTimes {
  const cores = cpus().map(({ times }) => times);
  return {
    idleMs: cores.reduce((sum, { idle }) => sum + idle, 0),
    totalMs: cores.flatMap(Object.values).reduce((sum, each) => sum + each, 0),
  };
}

export class IdleCpu {
  readonly #measure: () => CpuTimes;
  readonly #sleep: (ms: number) => Promise<void>;
  #before: CpuTimes;
  /** The idle time beyond the required share. */
  #balanceMs = 0;

  constructor(measure: () => CpuTimes = machineTimes, sleep: (ms: number) => Promise<void> = setTimeout) {
    this.#measure = measure;
    this.#sleep = sleep;
    this.#before = measure();
  }

  async rest(): Promise<void> {
    for (let polls = 0; this.#nextBalanceMs() < 0 && polls < POLLS_MAX; polls++) await this.#sleep(POLL_MS);
  }

  #nextBalanceMs(): number {
    const [before, now] = [this.#before, this.#measure()];
    const gainMs = now.idleMs - before.idleMs - IDLE_RATIO_MIN * (now.totalMs - before.totalMs);
    this.#before = now;
    this.#balanceMs = Math.max(-BALANCE_MS_MAX, Math.min(this.#balanceMs + gainMs, BALANCE_MS_MAX));
    return this.#balanceMs;
  }
}
