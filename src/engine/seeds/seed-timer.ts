/**
 * Fits real seeds into the budget of a soak. Besides its time limit, a seed has an *overhead*: the start, the
 * recovery, the final reads and the checks. That ranges from 5 s to over a minute, depending on the system,
 * the workload and the machine, so the timer measures it.
 */
import type { Scenario } from '../../core/scenario.ts';
import { TIME_LIMIT_S_MIN } from '../search/real-deployment.ts';
import type { TimeBudget } from '../time-budget.ts';

/** A stretched seed has faults for this multiple of its overhead, which is 60% of its time. */
const STRETCH = { overheadRatio: 1.5, timeLimitSMax: 60 } as const;
/** The overhead may grow by this share of an added time limit, as when final reads wait for a backlog. */
const OVERHEAD_GROWTH_RATIO = 0.5;
/** A shortened seed still has room for this many nemesis intervals. */
const INTERVALS_MIN = 3;
/** A seed whose overhead exceeds that of all others by this much may be stuck. */
const OVERDUE_S = 30;

export class SeedTimer {
  readonly #budget: TimeBudget;
  readonly #stretches: boolean;
  /** Of the finished seeds, in ascending order. */
  #overheadsS: number[] = [];
  /** The longest time limit among them. */
  #measuredS = 0;
  /** Unlike `#overheadsS`, this includes the whole start of the first seed. */
  #overheadSMax = 0;

  /** `stretches` allows time limits above those of the recipes. */
  constructor(budget: TimeBudget, stretches: boolean) {
    this.#budget = budget;
    this.#stretches = stretches;
  }

  /** Whether another seed may start. The first one always does, because a soak needs a result. */
  get hasRoom(): boolean {
    return this.#overheadsS.length === 0 || this.#roomS >= TIME_LIMIT_S_MIN;
  }

  /** For a seed that starts now, and whose time limit is open. */
  timeLimitS({ timeLimitS, nemesisIntervalS }: Scenario): number {
    if (this.#overheadsS.length === 0) return timeLimitS;
    const roomS = this.#roomS;
    const shortestS = Math.min(timeLimitS, Math.max(TIME_LIMIT_S_MIN, INTERVALS_MIN * nemesisIntervalS));
    const measuredS = Math.max(this.#measuredS, timeLimitS);
    const longestS = Math.min(roomS, measuredS + (roomS - measuredS) / (1 + OVERHEAD_GROWTH_RATIO));
    const fitted = (wantedS: number): number => Math.max(shortestS, Math.min(wantedS, Math.floor(longestS)));
    if (!this.#stretches) return fitted(timeLimitS);
    const stretchedS = Math.min(STRETCH.overheadRatio * this.#quantileS(0.5), STRETCH.timeLimitSMax);
    const wantedS = Math.max(timeLimitS, Math.round(stretchedS));
    const roomForTwoS = roomS - this.#quantileS(0.75);
    if (roomForTwoS - wantedS >= TIME_LIMIT_S_MIN) return fitted(wantedS);
    // Two seeds report a failure sooner than a long one. The last seed gets all the time that is left.
    return fitted(roomForTwoS >= 2 * timeLimitS ? Math.floor(roomForTwoS / 2) : Infinity);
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
    this.#measuredS = Math.max(this.#measuredS, timeLimitS);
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
