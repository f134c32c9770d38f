/**
 * While two leaders accept updates, each lacks the updates of the other, and a read cannot show which of them
 * will be lost. The recovery period therefore restarts when one of those leaders steps down.
 */
import type { LedRun } from '../core/failover/failovers.ts';
import { type Rivalry, rivalriesAfterFault } from '../core/failover/rivalry.ts';
import { lastHealMs } from '../core/faults/fault-record.ts';

/** The wait counts from the last heal, and ends at the earlier of these two limits. */
const WAIT_MAX = { periods: 3, seconds: 30 };

export interface StepDownWait {
  readonly rivalry: Rivalry;
  /** The load continues at least until then. */
  readonly untilMs: number;
}

/** How long the load may continue after the last heal, if the run has two leaders. */
export function stepDownLimitS(recoveryS: number): number {
  return Math.max(recoveryS, Math.min(WAIT_MAX.periods * recoveryS, WAIT_MAX.seconds));
}

/** The longest wait that two leaders require, or undefined if the final reads may start at `nowMs`. */
export function stepDownWaitOf(run: LedRun, recoveryS: number, nowMs: number): StepDownWait | undefined {
  const limitMs = lastHealMs(run.faults) + 1000 * stepDownLimitS(recoveryS);
  const waits = rivalriesAfterFault(run).map((rivalry) => {
    const periodStartMs = rivalry.isOpen ? nowMs : rivalry.untilMs;
    return { rivalry, untilMs: Math.min(periodStartMs + 1000 * recoveryS, limitMs) };
  });
  return waits.sort((a, b) => b.untilMs - a.untilMs).find(({ untilMs }) => untilMs > nowMs);
}
