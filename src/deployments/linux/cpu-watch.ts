/**
 * Finds the periods in which other programs starved a run of CPU. A period counts only if both of these hold:
 *
 * - A thread of the run spent most of the period waiting for a core. A dead system waits for none.
 * - Other programs used most of the machine. A system that spins keeps its own threads waiting.
 *
 * The load average shows neither: it includes the run's own threads, and lags by a minute.
 *
 * Overlapping runs share the clients' thread, which the checkers of one run can withhold from the others.
 */
import { performance } from 'node:perf_hooks';
import type { TimeSpan } from '../../core/verdict/verdict.ts';
import type { CpuUsage } from './cpu-meter.ts';

const PERIOD_MS = 1000;
/** A period lasts this long only if the clients' thread was blocked for most of it. */
const BLOCKED_PERIOD_NS = 2e9;
/** A busy thread waits this much when it shares its core with four others. */
const WAIT_RATIO_MIN = 0.8;
const FOREIGN_RATIO_MIN = 2 / 3;
/** Busy cores alone are no saturation, because background work gives way to the run. */
const SATURATION = { idleRatioMax: 0.1, waitRatioMin: 0.25, eventLoopRatioMin: 0.9 } as const;

export class CpuWatch {
  /** In order. Adjacent periods are merged. */
  readonly starved: TimeSpan[] = [];
  /** Whether the run lacked CPU in the latest period, whichever program used it. */
  isSaturated = false;
  /** The share of the cores' time that was in use in the latest period; 0 if that is unknown. */
  busyRatio = 0;
  #eventLoop = performance.eventLoopUtilization();
  readonly #measure: () => CpuUsage | undefined;
  readonly #nowNs: () => number;
  readonly #timer: NodeJS.Timeout;
  readonly #sharesThread: boolean;
  #sinceNs: number;

  /** `measure` returns the usage since its previous call. */
  constructor(measure: () => CpuUsage | undefined, nowNs: () => number, sharesThread = false) {
    this.#sharesThread = sharesThread;
    this.#measure = measure;
    this.#nowNs = nowNs;
    this.#sinceNs = nowNs();
    measure();
    this.#timer = setInterval(() => this.#endPeriod(), PERIOD_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#endPeriod();
    this.isSaturated = false;
  }

  /** The clients have one thread, which can be saturated alone. Without /proc, only that is observed. */
  #updateSaturation(usage: CpuUsage | undefined, periodNs: number): void {
    const { utilization } = performance.eventLoopUtilization(this.#eventLoop);
    this.#eventLoop = performance.eventLoopUtilization();
    const areCoresSaturated =
      usage !== undefined &&
      usage.idleRatio < SATURATION.idleRatioMax &&
      usage.longestWaitNs > SATURATION.waitRatioMin * periodNs;
    this.busyRatio = 1 - (usage?.idleRatio ?? 1);
    this.isSaturated = areCoresSaturated || utilization > SATURATION.eventLoopRatioMin;
  }

  #endPeriod(): void {
    const [fromNs, untilNs] = [this.#sinceNs, this.#nowNs()];
    this.#sinceNs = untilNs;
    const usage = this.#measure();
    this.#updateSaturation(usage, untilNs - fromNs);
    const wasBlocked = this.#sharesThread && untilNs - fromNs > BLOCKED_PERIOD_NS;
    if (!wasBlocked && !isStarved(usage, untilNs - fromNs)) return;
    const previous = this.starved.at(-1)?.untilNs === fromNs ? this.starved.pop() : undefined;
    this.starved.push({ fromNs: previous?.fromNs ?? fromNs, untilNs });
  }
}

function isStarved(usage: CpuUsage | undefined, periodNs: number): boolean {
  if (usage === undefined || usage.foreignRatio < FOREIGN_RATIO_MIN) return false;
  // The scheduler does not see the time that a hypervisor takes from a running thread.
  return Math.max(usage.longestWaitNs / periodNs, usage.stolenRatio) >= WAIT_RATIO_MIN;
}
