/**
 * Finds the periods in which other programs starved a run of CPU. A period counts only if both of these hold:
 *
 * - A thread of the run spent most of the period waiting for a core. A dead system waits for none.
 * - Other programs used most of the machine. A system that spins keeps its own threads waiting.
 *
 * The load average shows neither: it includes the run's own threads, and lags by a minute.
 */
import { performance } from 'node:perf_hooks';
import type { TimeSpan } from '../../core/verdict/verdict.ts';
import type { CpuUsage } from './cpu-meter.ts';

const PERIOD_MS = 1000;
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
  #eventLoop = performance.eventLoopUtilization();
  readonly #measure: () => CpuUsage | undefined;
  readonly #nowNs: () => number;
  readonly #timer: NodeJS.Timeout;
  #sinceNs: number;

  /** `measure` returns the usage since its previous call. */
  constructor(measure: () => CpuUsage | undefined, nowNs: () => number) {
    this.#measure = measure;
    this.#nowNs = nowNs;
    this.#sinceNs = nowNs();
    measure();
    this.#timer = setInterval(() => this.#endPeriod(), PERIOD_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#endPeriod();
  }

  /** The clients have one thread, which can be saturated alone. Without /proc, only that is observed. */
  #updateSaturation(usage: CpuUsage | undefined, periodNs: number): void {
    const { utilization } = performance.eventLoopUtilization(this.#eventLoop);
    this.#eventLoop = performance.eventLoopUtilization();
    const areCoresSaturated =
      usage !== undefined &&
      usage.idleRatio < SATURATION.idleRatioMax &&
      usage.longestWaitNs > SATURATION.waitRatioMin * periodNs;
    this.isSaturated = areCoresSaturated || utilization > SATURATION.eventLoopRatioMin;
  }

  #endPeriod(): void {
    const [fromNs, untilNs] = [this.#sinceNs, this.#nowNs()];
    this.#sinceNs = untilNs;
    const usage = this.#measure();
    this.#updateSaturation(usage, untilNs - fromNs);
    if (usage === undefined || usage.foreignRatio < FOREIGN_RATIO_MIN) return;
    // The scheduler does not see the time that a hypervisor takes from a running thread.
    const waitRatio = Math.max(usage.longestWaitNs / (untilNs - fromNs), usage.stolenRatio);
    if (waitRatio < WAIT_RATIO_MIN) return;
    const previous = this.starved.at(-1)?.untilNs === fromNs ? this.starved.pop() : undefined;
    this.starved.push({ fromNs: previous?.fromNs ?? fromNs, untilNs });
  }
}
