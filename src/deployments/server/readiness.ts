/** Polls a readiness check, such as a target's `ready` or `setUp`, until it passes. */
import { describeError } from '../linux/server/client.ts';
import { type ControlClock, NoResponseError, sleep, withTimeout } from './timeout.ts';

const POLL_MS = 200;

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

/** Resolves to undefined once the check has passed, and otherwise to its last problem. */
export async function poll({
  check,
  silence,
  timeoutS,
  clock,
  isAbandoned,
  excusedMs = () => 0,
}: Polling): Promise<string | undefined> {
  const nowMs = (): number => clock.monotonicMs() - excusedMs();
  const deadlineMs = nowMs() + timeoutS * 1000;
  let problem: string | undefined = silence;
  while (nowMs() < deadlineMs && !isAbandoned()) {
    try {
      problem = await withTimeout(deadlineMs - nowMs(), check, clock);
      if (problem === undefined) break;
    } catch (error) {
      // The last attempt is usually cut short by the deadline; an earlier problem says more.
      if (!(error instanceof NoResponseError)) throw error;
    }
    await sleep(POLL_MS, clock);
  }
  return problem;
}
