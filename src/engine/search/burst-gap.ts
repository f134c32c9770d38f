/**
 * Says whether a valid burst could have found a race. Take a server that completes two requests a second:
 * its burst ends at the time limit with little more than creates, and is valid although no two writes have
 * conflicted.
 */
import { isBurst } from '../../core/burst.ts';
import { singleRunWarnings } from '../../core/warnings/of-results.ts';
import type { RunOutcome } from '../../run.ts';

/** A burst that the time limit ends before this share of its operations has tested too little. */
const COMPLETED_RATIO_MIN = 0.5;

/** Undefined if the run is no burst, or if it has done what a burst is for. */
export function burstGapOf({
  scenario,
  results,
  counts,
}: Pick<RunOutcome, 'scenario' | 'results' | 'counts'>): string | undefined {
  const { opLimit, timeLimitS } = scenario;
  if (opLimit === undefined || !isBurst(scenario)) return undefined;
  // Only a checker knows which operations must succeed and overlap.
  const [untested] = singleRunWarnings(results);
  if (untested !== undefined) return untested.message;
  const completed = counts.ok + counts.fail;
  if (completed >= COMPLETED_RATIO_MIN * opLimit) return undefined;
  return `only ${completed} of ${opLimit} operations had a definite outcome within ${timeLimitS} s`;
}
