/** Polls a readiness check, such as a target's `ready` or `setUp`, until it passes. */
import { describeError } from '../linux/server/client.ts';
import { type ControlClock, NoResponseError, sleep, withTimeout } from './timeout.ts';

const POLL_MS = 200;
/** No attempt counts as hung before this time, or before a third of a shorter timeout. */
const HUNG_MS_MIN = 3000;

/** Resolves to what is wrong, or to undefined if the check has passed. */
export type Check = () => Promise<string | undefined>;

export interface Polling {
  readonly check: Check;
  /** The problem if no attempt has returned. */
  readonly silence: string;
  readonly timeoutS: number;
  readonly clock: ControlClock;
  /** A running total of time that does not count towards the timeout. */
  readonly excusedMs?: (() => number) | undefined;
  /**
   * Set if a hung attempt may get another one beside it: how long an attempt is known to need. Infinity if
   * that is not known, or if an attempt may do work that must not run twice at once.
   */
  readonly expectedMs?: number | undefined;
  /** The result no longer matters. */
  isAbandoned(): boolean;
}

/** A function of the target passes unless it throws or returns false. */
export function hookCheck(name: string, hook: () => unknown): Pick<Polling, 'check' | 'silence'> {
  const check = async (): Promise<string | undefined> => {
    try {
      return (await hook()) === false ? `${name}() returned false` : undefined;
    } catch (error) {
      return `${name}() threw: ${describeError(error)}`;
    }
  };
  return { check, silence: `${name}() did not return` };
}

/**
 * Resolves to undefined once the check has passed, and otherwise to its last problem.
 *
 * With `expectedMs`, an attempt that hangs stays pending and may still pass, but another starts beside it.
 * The wait doubles with each pending attempt, so a check that always hangs is called at about 0, 3, 9 and
 * 21 s. An attempt that is still alone at the deadline gets a second one, when the poll would fail anyway.
 */
export async function poll({
  check,
  silence,
  timeoutS,
  clock,
  isAbandoned,
  expectedMs,
  excusedMs = () => 0,
}: Polling): Promise<string | undefined> {
  const nowMs = (): number => clock.monotonicMs() - excusedMs();
  const timeoutMs = timeoutS * 1000;
  const deadlineMs = nowMs() + timeoutMs;
  const hungMsMin = Math.min(HUNG_MS_MIN, timeoutMs / 3);
  const hungMs = Math.max(hungMsMin, 2 * (expectedMs ?? Infinity));
  const attempts = new Attempts(check, silence, clock, nowMs);
  while (!attempts.hasPassed && nowMs() < deadlineMs && !isAbandoned()) {
    await attempts.add(Math.min(deadlineMs - nowMs(), hungMs * 2 ** attempts.pendingCount));
    if (!attempts.hasPassed) await sleep(POLL_MS, clock);
  }
  if (attempts.hasPassed || expectedMs === undefined) return attempts.problem;
  if (attempts.pendingCount === 1 && attempts.silentMs > hungMsMin + POLL_MS && !isAbandoned())
    await attempts.add(hungMsMin);
  // The last attempt is usually cut short by the deadline, so an earlier problem says more, unless it is old.
  return !attempts.hasPassed && attempts.silentMs > timeoutMs / 2 ? silence : attempts.problem;
}

/** The attempts of one poll. The check has passed as soon as any of them has. */
class Attempts {
  /** The result of the attempt that has passed, or else of the one that has returned last. */
  problem: string | undefined;
  pendingCount = 0;
  readonly #check: Check;
  readonly #clock: ControlClock;
  readonly #nowMs: () => number;
  #returnedMs: number;
  #endWait = (): void => {};

  constructor(check: Check, silence: string, clock: ControlClock, nowMs: () => number) {
    this.problem = silence;
    this.#check = check;
    this.#clock = clock;
    this.#nowMs = nowMs;
    this.#returnedMs = nowMs();
  }

  get hasPassed(): boolean {
    return this.problem === undefined;
  }

  /** For how long attempts have been pending without any of them returning. */
  get silentMs(): number {
    return this.pendingCount === 0 ? 0 : this.#nowMs() - this.#returnedMs;
  }

  /** Starts an attempt. Resolves when it returns, when an earlier one passes, or after `waitMs`. */
  async add(waitMs: number): Promise<void> {
    const passed = new Promise<void>((resolve) => {
      this.#endWait = resolve;
    });
    try {
      await withTimeout(waitMs, () => Promise.race([this.#run(), passed]), this.#clock);
    } catch (error) {
      if (!(error instanceof NoResponseError)) throw error;
    }
  }

  async #run(): Promise<void> {
    this.pendingCount++;
    try {
      const problem = await this.#check();
      if (!this.hasPassed) this.problem = problem;
      if (this.hasPassed) this.#endWait();
    } finally {
      this.pendingCount--;
      this.#returnedMs = this.#nowMs();
    }
  }
}
