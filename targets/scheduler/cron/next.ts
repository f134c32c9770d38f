/**
 * Computes when a cron expression is next due. Across a daylight saving transition a fixed-time job runs
 * once, as in Debian's cron: a repeated time runs at its first occurrence, and a skipped time runs at the
 * transition. An interval job follows the local clock, so it runs equally often in every elapsed hour.
 */
import { type CronExpression, nextLocal } from './expression.ts';
import { type Transition, transitionsAround, type Zone } from './zone.ts';

/** Upper bound on the transitions in eight years, the search horizon for an expression. */
const TRANSITIONS_MAX = 20;

/** The first due time after `afterS`, in Unix seconds, or null if there is none. */
export function nextAfter(line: CronExpression, zone: Zone, afterS: number): number | null {
  let fromS = Math.floor(afterS) + 1;
  for (let i = 0; i < TRANSITIONS_MAX; i++) {
    // A transition at the very first second is still ahead, because it may skip a due time.
    const around = transitionsAround(zone, i === 0 ? fromS - 1 : fromS);
    const offsetS = around?.[0].afterS ?? zone.standardS;
    const localS = nextLocal(
      line,
      (around === null ? fromS : skipRepeated(line, around[0], fromS)) + offsetS,
    );
    if (localS === null) return null;
    const foundS = localS - offsetS;
    if (around === null || foundS < around[1].atS) return foundS;
    const next = around[1];
    if (isSkipped(line, next, localS)) return next.atS;
    fromS = next.atS;
  }
  return null;
}

/** For a fixed-time job, skips the local times that repeat after the clock is set back. */
function skipRepeated(
  { isFixed }: CronExpression,
  { atS, beforeS, afterS }: Transition,
  fromS: number,
): number {
  return isFixed ? Math.max(fromS, atS + Math.max(0, beforeS - afterS)) : fromS;
}

/** Whether a forward transition skips this local time. */
function isSkipped(
  { isFixed }: CronExpression,
  { atS, beforeS, afterS }: Transition,
  localS: number,
): boolean {
  return isFixed && localS < atS + afterS && localS >= atS + beforeS;
}
