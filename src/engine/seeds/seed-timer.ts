/**
 * Fits real seeds into the budget of a soak. Besides its time limit, a seed has an *overhead*: the start, the
 * recovery, the final reads and the checks. That ranges from 5 s to over a minute, depending on the system,
 * the workload and the machine, so the timer measures it.
 */
import type { Scenario } from '../../core/scenario.ts';
import type { ScenarioRound } from '../../core/scenario-rounds.ts';
import { OVERHEAD_S, TIME_LIMIT_S_MIN } from '../search/real-deployment.ts';
import type { TimeBudget } from '../time-budget.ts';

/** A shortened seed still has room for this many nemesis intervals. */
const INTERVALS_MIN = 3;
/** The time for the last heal, a short recovery and the final reads of a seed with rounds. */
const ENDING_S = 4;
/** A seed whose overhead exceeds that of all others by this much may be stuck. */
const OVERDUE_S = 30;

export class SeedTimer {
  readonly #budget: TimeBudget;
  /** Of the finished seeds, in ascending order. */
  #overheadsS: number[] = [];
  /** Unlike `#overheadsS`, this includes the whole start of the first seed. */
  #overheadSMax = 0;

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

  /** Whether a seed in flight may begin this round. */
  hasRoomFor({ timeLimitS }: ScenarioRound): boolean {
    return this.#budget.leftMs / 1000 >= timeLimitS + ENDING_S;
  }

  /** For a seed that starts now, and whose time limit is open. */
  timeLimitS({ timeLimitS, nemesisIntervalS }: Scenario): number {
    if (this.#overheadsS.length === 0) return timeLimitS;
    const roomS = this.#roomS;
    const shortestS = Math.min(timeLimitS, Math.max(TIME_LIMIT_S_MIN, INTERVALS_MIN * nemesisIntervalS));
    return Math.max(shortestS, Math.min(timeLimitS, Math.floor(roomS)));
  }

  /** Aborts one recovery period after the budget, so that an outage can show. Not for the first seed. */
  cutOff({ recoveryS }: Scenario): AbortSignal | undefined {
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
