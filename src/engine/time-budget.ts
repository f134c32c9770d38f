/** Divides a time budget among steps, so that the first leaves something for the last. */
import type { Cutoff } from '../views/shrinking.ts';

/** A longer timer would fire at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;
/** How long after an interrupt a command may take to record what it has found. */
const GRACE_MS = 5000;

/**
 * What a command reserves for its last report: this share of its budget, and this multiple of the time that
 * an earlier report took. The last report has more content, and workers may compete with it for the CPU.
 */
const REPORT_RESERVE = { share: 0.05, factor: 2 };

/** The clock on which budgets are spent. Tests replace it, to be independent of the machine's speed. */
export interface BudgetClock {
  /** The time since the process started. */
  nowMs(): number;
  /** Returns a signal that is aborted after `delayMs`. The timer does not keep the process alive. */
  timeout(delayMs: number): AbortSignal;
}

export const WALL_CLOCK: BudgetClock = {
  nowMs: () => performance.now(),
  timeout(delayMs) {
    if (delayMs <= 0) return AbortSignal.abort();
    // A signal of AbortSignal.timeout that only AbortSignal.any holds may be collected, and then never fires.
    const timeIsUp = new AbortController();
    if (delayMs <= TIMER_MS_MAX) setTimeout(() => timeIsUp.abort(), delayMs).unref();
    return timeIsUp.signal;
  },
};

/** The parts of the engine's context that a budget needs. */
interface BudgetContext {
  readonly clock: BudgetClock;
  /** The user's interrupt. */
  readonly signal: AbortSignal;
}

export class TimeBudget {
  readonly #endMs: number;
  readonly #context: BudgetContext;

  constructor(ms: number, context: BudgetContext) {
    this.#endMs = context.clock.nowMs() + ms;
    this.#context = context;
  }

  get leftMs(): number {
    return Math.max(0, this.#endMs - this.#context.clock.nowMs());
  }

  /** The time is up, or the user has interrupted. */
  get isOver(): boolean {
    return this.leftMs === 0 || this.#context.signal.aborted;
  }

  /** The time that is left, without a reserve. */
  less(reserveMs: number): TimeBudget {
    return new TimeBudget(this.leftMs - reserveMs, this.#context);
  }

  /** This share of the time that is left. */
  part(share: number): TimeBudget {
    return new TimeBudget(share * this.leftMs, this.#context);
  }

  /** Aborted when the time is up or the user interrupts. */
  signal(): AbortSignal {
    const { clock, signal } = this.#context;
    return AbortSignal.any([signal, clock.timeout(this.leftMs)]);
  }

  /** Aborted when the time is up, or a few seconds after the user interrupts. */
  signalWithGrace(): AbortSignal {
    const { clock, signal } = this.#context;
    const graceIsOver = new AbortController();
    const startGrace = () => clock.timeout(GRACE_MS).addEventListener('abort', () => graceIsOver.abort());
    if (signal.aborted) startGrace();
    else signal.addEventListener('abort', startGrace, { once: true });
    return AbortSignal.any([graceIsOver.signal, clock.timeout(this.leftMs)]);
  }
}

/** The time to reserve of a budget for the last report, given that an earlier one took `reportMs`. */
export function reportReserveMs(budgetMs: number, reportMs: number): number {
  return REPORT_RESERVE.share * budgetMs + REPORT_RESERVE.factor * reportMs;
}

/** Why a step has ended early, given that it has. */
export function cutoffOf({ signal }: BudgetContext): Cutoff {
  return signal.aborted ? 'interrupted' : 'budget';
}
