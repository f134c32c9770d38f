/** How long, and how often, a step with `until` is repeated. */
import { parseDuration } from '../core/quantity.ts';
import type { Step } from './protocol.ts';

const WITHIN_S = 10;
const PAUSE_MS = { min: 20, max: 500 } as const;

/** The longest time for which these steps poll. */
export function pollingMs(steps: readonly Step[]): number {
  return steps
    .filter(({ until }) => until !== undefined)
    .reduce((sum, { within = WITHIN_S }) => sum + 1000 * parseDuration(within, 's')!, 0);
}

/** The pauses grow, so that a quick task is seen soon and a slow one causes few requests. */
export function pauseMsAfter(elapsedMs: number): number {
  return Math.min(Math.max(Math.round(elapsedMs / 2), PAUSE_MS.min), PAUSE_MS.max);
}
