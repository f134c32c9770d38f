/**
 * What each clue counts for. Fitted to the planted bugs by `npm run bench -- root-cause`, which prints them.
 */
import type { Clues } from './clues.ts';

export const WEIGHTS: Clues = {
  // Where it is, and what it is.
  /** In the target's own folder. */
  own: 3.4,
  entry: 2.2,
  step: -1.4,
  test: -1.7,
  /** It only hands on another function's result. */
  echo: -0.9,
  /** It ran often in the run before shrinking. */
  common: -0.8,
  /** The function was asked often, and never gave another answer. */
  stuck: 0.9,

  // The failing run against its neighbours.
  /** Only failing runs take this way: at all, and in some phase. */
  onlyFailing: -0.1,
  onlyFailingThen: 0.4,
  /** That is not so of the step before. */
  parts: -0.1,
  /** Passing runs take it less often; so do the one without any operation, and the one without faults. */
  oftener: 1,
  needsClients: 1,
  needsFaults: -0.1,
  /** Share of its turns that belong to each `Scene`. */
  witness: 0,
  pivot: -0.2,
  unsynced: -0.3,
  /** It reads the wall clock, and with true clocks the run passes. */
  wrongClock: 4.4,

  // With the patch, the failing run …
  inVain: 0,
  saves: 1.9,
  /** … keeps its answers, keeps its turns, or uses less of the program. */
  answers: 0.5,
  gentle: 1,
  narrows: -0.6,
  /** Other runs pass with their answers, or stay just as they were. */
  curesNearby: 1.1,
  sparesNearby: 2.6,
  curesOriginal: 0.8,
  failsOriginal: -1.1,
};

/** The logarithm of the odds that this is the mistake, but for a constant. */
export function scoreOf(clues: Clues, weights: Clues = WEIGHTS): number {
  let score = 0;
  for (const name in weights) score += weights[name as keyof Clues] * clues[name as keyof Clues];
  return score;
}
