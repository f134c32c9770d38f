/**
 * What each clue counts for. Fitted to the planted bugs by `npm run bench -- root-cause`, which prints them.
 */
import type { Clues } from './clues.ts';

export const WEIGHTS: Clues = {
  // Where it is, and what it is.
  /** In the target's own folder. */
  own: 2.8,
  entry: 2,
  step: -0.6,
  test: -1.5,
  /** It only hands on another function's result. */
  echo: -1,
  /** It ran often in the run before shrinking. */
  common: -1.3,
  /** The function was asked often, and never gave another answer. */
  stuck: 4.2,
  stuckNothing: -1,
  seldom: -0.4,
  /** And that answer is yes or no. */
  stuckVerdict: 0,

  // The failing run against its neighbours.
  /** Only failing runs take this way: at all, and in some phase. */
  onlyFailing: -0.2,
  onlyFailingThen: 0.5,
  /** That is not so of the step before. */
  parts: -1.2,
  /** Passing runs take it less often; so do the one without any operation, and the one without faults. */
  oftener: 1.4,
  needsClients: 1.5,
  needsFaults: 0,
  /** Share of its turns that belong to each `Scene`. */
  witness: -0.5,
  pivot: -0.3,
  unsynced: -0.3,
  /** It reads the wall clock, and with true clocks the run passes. */
  wrongClock: 4.9,

  // With the patch, the failing run …
  inVain: 0.2,
  averts: 0.4,
  saves: 2.2,
  avertsStuck: 0.5,
  /** … keeps its answers, keeps its turns, or uses less of the program. */
  answers: 0.6,
  gentle: 0.1,
  loses: -2.3,
  gains: 0.2,
  curesBusy: 1,
  sparesBusy: 0.9,
  keepsFeatures: 0.8,
  dropsFeatures: -0.2,
  /** Other runs pass with their answers, or stay just as they were. */
  curesNearby: -0.1,
  sparesNearby: 1.9,
  curesOriginal: 2,
  failsOriginal: -0.8,
};

/** The logarithm of the odds that this is the mistake, but for a constant. */
export function scoreOf(clues: Clues, weights: Clues = WEIGHTS): number {
  let score = 0;
  for (const name in weights) score += weights[name as keyof Clues] * clues[name as keyof Clues];
  return score;
}
