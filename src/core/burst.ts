/** A burst is the seed without faults with which a guided soak of a server begins. */
import type { Scenario } from './scenario.ts';

/**
 * Many requests for the same keys are in flight at once, which shows races that need no fault. They are more
 * than a connection pool serves at a time.
 */
export const BURST = { rate: 2000, timeLimitS: 0.1, concurrency: 64 } as const;

/** Only shows who calls whom, and when the system begins to serve. A slow worker can afford that. */
export const LIGHT_BURST = { rate: 300, concurrency: 16 } as const;

/** The scenario alone decides, because a stored seed has nothing else. */
export function isBurst({ nemeses, rate, timeLimitS }: Scenario): boolean {
  const hasRate = rate === BURST.rate || rate === LIGHT_BURST.rate;
  return nemeses.length === 0 && hasRate && timeLimitS === BURST.timeLimitS;
}
