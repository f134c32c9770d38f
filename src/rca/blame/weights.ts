/**
 * What each clue counts for. Fitted to the planted bugs by `npm run bench -- root-cause`, which prints them.
 */
import type { Clues } from './clues.ts';

export const WEIGHTS: Clues = {
  // Where it is, and what it is.
  /** In the target's own folder. */
  own: 2.9,
  entry: 1,
  step: -1.3,
  test: -1.7,
  /** It only hands on another function's result. */
  echo: -1.5,
  /** It ran often in the run before shrinking. */
  common: -0.6,
  /** The function was asked often, and never gave another answer. */
  stuck: 2.8,

  // The failing run against its neighbours.
  /** Only failing runs take this way: at all, and in some phase. */
  onlyFailing: -0.4,
  onlyFailingThen: 0.2,
  /** That is not so of the step before. */
  parts: 0.6,
  /** Passing runs take it less often; so do the one without any operation, and the one without faults. */
  oftener: 1.4,
  needsClients: 2,
  needsFaults: 0,
  /** Share of its turns that belong to each `Scene`. */
  witness: -0.8,
  pivot: -0.5,
  unsynced: -0.6,
  /** It reads the wall clock, and with true clocks the run passes. */
  wrongClock: 4.8,

  // With the patch, the failing run …
  inVain: -0.5,
  saves: 2.2,
  /** … keeps its answers, keeps its turns, or uses less of the program. */
  answers: 0.3,
  gentle: 0.5,
  narrows: -0.8,
  /** Other runs pass with their answers, or stay just as they were. */
  curesNearby: 0.7,
  sparesNearby: 2.5,
  curesOriginal: 1.7,
  failsOriginal: -1.6,
};

/** The logarithm of the odds that this is the mistake, but for a constant. */
export function scoreOf(clues: Clues, weights: Clues = WEIGHTS): number {
  let score = 0;
  for (const name in weights) score += weights[name as keyof Clues] * clues[name as keyof Clues];
  return score;
}
