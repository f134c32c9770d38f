/**
 * Fits real seeds into the budget of a soak. Besides its time limit, a seed has an *overhead*: the start, the
 * recovery, the final reads and the checks. That ranges from 5 s to over a minute, depending on the system,
 * the workload and the machine, so the timer measures it.
 *
 * A short soak has only one or two seeds, so it cannot wait for that measurement. Each seed reserves
 * the time for its *ending*, from its last heal to its verdict, by what its scenario and workload declare.
 */
import type { Scenario } from '../../core/scenario.ts';
import { OVERHEAD_S, TIME_LIMIT_S_MIN } from '../search/real-deployment.ts';
import type { TimeBudget } from '../time-budget.ts';

/** A shortened seed still has room for this many nemesis intervals. */
const INTERVALS_MIN = 3;
/** An ending also has the last heal, the removal of the cluster and the checks. */
const CLOSING_S = 4;
/** The assumed time from the start of a further seed to its load. */
const BOOT_S = 5;
/** Fewer seconds of faults are not worth a boot. */
const FAULTS_S_MIN = 6;
/** A seed that ends this soon after the budget needs no explanation. */
const GRACE_S = 5;
/** A seed whose overhead exceeds that of all others by this much may be stuck. */
const OVERDUE_S = 30;

export class SeedTimer {
  readonly #budget: TimeBudget;
  /** Of the finished seeds, in ascending order. */
  #overheadsS: number[] = [];
  /** Unlike `#overheadsS`, this includes the whole start of the first seed. */
  #overheadSMax = 0;
  /** By how much the latest endings have exceeded what their seeds declared. */
  #excessesS: number[] = [];
  #hasStarted = false;

  constructor(budget: TimeBudget) {
    this.#budget = budget;
  }

  /** Whether another seed may start. The first one always does, because a soak needs a result. */
  get hasRoom(): boolean {
    return this.#overheadsS.length === 0 || this.#roomS >= TIME_LIMIT_S_MIN;
  }

  /** Whether a seed may start beside others. Until one of them has finished, its overhead is assumed. */
  get hasRoomBeside(): boolean {
    if (this.#overheadsS.length > 0) return this.hasRoom;
    return this.#budget.leftMs / 1000 >= OVERHEAD_S + TIME_LIMIT_S_MIN;
  }

  /** Whether a seed that starts now would have some seconds of faults before the budget stops it. */
  get hasRoomForFaults(): boolean {
    return this.#budget.leftMs / 1000 >= BOOT_S + FAULTS_S_MIN + CLOSING_S;
  }

  /**
   * Takes each seed that starts. `waitS` is what its recovery period and its final reads take at least.
   * Returns whether it is *late*: it is not the first, and has time for faults, but not for its ending.
   * Such a seed can still find a failure, so it runs until the budget stops it.
   */
  start({ rounds, timeLimitS }: Scenario, waitS: number, isLead = false): boolean {
    const isBesideFirst = this.#hasStarted && this.#overheadsS.length === 0;
    this.#hasStarted = true;
    if (!this.hasRoom) return true;
    if (!isBesideFirst && !isLead) return false;
    return !this.hasRoomFor(BOOT_S + (rounds?.[0]?.timeLimitS ?? timeLimitS), waitS);
  }

  /** Whether a seed in flight may have this many more seconds of faults. */
  hasRoomFor(faultsS: number, waitS: number): boolean {
    // One slow recovery says little about the next ending, so this takes the smaller of two excesses.
    const excessS = this.#excessesS.length === 0 ? 0 : Math.min(...this.#excessesS);
    return this.#budget.leftMs / 1000 >= faultsS + waitS + Math.max(CLOSING_S, excessS);
  }

  /** Takes the ending of each seed with faults that has run to its end. */
  addEnding(endingS: number, waitS: number): void {
    this.#excessesS = [...this.#excessesS.slice(-1), endingS - waitS];
  }

  /** Aborts when a seed that is still running has overrun the budget. */
  overrun(): AbortSignal {
    return this.#budget.less(-1000 * GRACE_S).signal();
  }

  /** For a seed that starts now, and whose time limit is open. */
  timeLimitS({ timeLimitS, nemesisIntervalS }: Scenario): number {
    if (this.#overheadsS.length === 0) return timeLimitS;
    const roomS = this.#roomS;
    const shortestS = Math.min(timeLimitS, Math.max(TIME_LIMIT_S_MIN, INTERVALS_MIN * nemesisIntervalS));
    return Math.max(shortestS, Math.min(timeLimitS, Math.floor(roomS)));
  }

  /**
   * Aborts one recovery period after the budget, so that an outage can show. Not for the first seed. A late
   * seed is stopped in time to end with the budget.
   */
  cutOff({ recoveryS }: Scenario, isLate: boolean): AbortSignal | undefined {
    if (isLate) return this.#budget.less(1000 * CLOSING_S).signal();
    return this.#overheadsS.length === 0 ? undefined : this.#budget.less(-1000 * recoveryS).signal();
  }

  isOverdue({ timeLimitS }: Scenario, wallMs: number): boolean {
    return wallMs / 1000 - timeLimitS > this.#overheadSMax + OVERDUE_S;
  }

  /**
   * Takes each seed that has run to its end. `setUpMs` is the time until its cluster existed. The first seed
   * spends most of that on work that does not recur, such as building images and checking the client.
   */
  add({ timeLimitS }: Scenario, wallMs: number, setUpMs = 0): void {
    const overheadS = wallMs / 1000 - timeLimitS;
    const recurringS = overheadS - (this.#overheadsS.length === 0 ? setUpMs / 1000 : 0);
    this.#overheadSMax = Math.max(this.#overheadSMax, overheadS);
    this.#overheadsS = [...this.#overheadsS, Math.max(0, recurringS)].sort((a, b) => a - b);
  }

  /** The longest time limit with which most seeds would end within the budget. */
  get #roomS(): number {
    return this.#budget.leftMs / 1000 - this.#quantileS(0.75);
  }

  #quantileS(ratio: number): number {
    return this.#overheadsS[Math.round(ratio * (this.#overheadsS.length - 1))]!;
  }
}
