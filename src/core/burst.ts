/** A burst is the seed without faults with which a guided soak of a server begins. */
import type { Scenario } from './scenario.ts';

/**
 * Many requests for the same keys are in flight at once, which shows races that need no fault. They are more
 * than a connection pool serves at a time. A burst lasts for a number of operations, because most updates
 * must wait for the response to a create. Only a very slow system reaches the time limit.
 */
export const BURST = { rate: 2000, opLimit: 300, timeLimitS: 30, concurrency: 64 } as const;

/** Only shows who calls whom, and when the system begins to serve. A slow worker can afford that. */
export const LIGHT_BURST = { rate: 300, opLimit: 30, concurrency: 16 } as const;

/** Release 0.4.0 ended a burst at this time limit, and had no limit on its operations. */
const FORMER_TIME_LIMIT_S = 0.1;

/** The scenario alone decides, because a stored seed has nothing else. */
export function isBurst({ nemeses, rate, opLimit, timeLimitS }: Scenario): boolean {
  const hasRate = rate === BURST.rate || rate === LIGHT_BURST.rate;
  return nemeses.length === 0 && hasRate && (opLimit !== undefined || timeLimitS === FORMER_TIME_LIMIT_S);
}
