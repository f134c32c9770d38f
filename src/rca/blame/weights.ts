/**
 * What each clue counts for. Fitted to the planted bugs by `npm run bench -- root-cause`, which prints them.
 */
import type { Clues } from './clues.ts';

export const WEIGHTS: Clues = {
  // Where it is, and what it is.
  /** In the target's own folder. */
  own: 3.4,
  entry: 1.7,
  step: -1,
  test: -1.5,
  /** It only hands on another function's result. */
  echo: -0.6,
  /** It ran often in the run before shrinking. */
  common: -1.1,
  /** It ran in few turns of the failing run. */
  seldom: -0.2,
  /** The function was asked often, and never gave another answer. */
  stuck: 2.5,
  /** And that answer is nothing; or it is yes or no. */
  stuckNothing: -0.6,
  stuckVerdict: 0.2,

  // The failing run against its neighbours.
  /** Only failing runs take this way: at all, and in some phase. */
  onlyFailing: -0.1,
  onlyFailingThen: 0.4,
  /** That is not so of the step before. */
  parts: -0.1,
  /** Passing runs take it less often; so do the one without any operation, and the one without faults. */
  oftener: 1.3,
  needsClients: 1.3,
  needsFaults: -0.4,
  /** Share of its turns that belong to each `Scene`. */
  witness: -0.2,
  pivot: 0.2,
  unsynced: 0.4,
  /** It reads the wall clock, and with true clocks the run passes. */
  wrongClock: 3.2,

  // With the patch, the failing run …
  /** … is invalid still; is so in another way; passes; is rid of its failure by a function that is stuck; */
  inVain: -0.4,
  averts: 0.2,
  saves: 1,
  avertsStuck: -0.4,
  /** … keeps its answers, keeps its turns, leaves parts of the program idle, or puts others to work. */
  answers: -0.4,
  gentle: -0.2,
  loses: -1,
  gains: 0.3,
  /** A busy run without faults passes with its answers, or stays just as it was. */
  curesBusy: 0,
  sparesBusy: 1.3,
  /** How much of the program stays at work there and in the run before shrinking, and how much does not. */
  keepsFeatures: 1,
  dropsFeatures: -0.2,
  /** Neighbours, and the run before shrinking, pass with their answers, or stay just as they were. */
  curesNearby: 1,
  sparesNearby: 2,
  curesOriginal: 2.6,
  failsOriginal: 0.2,
};

/** The logarithm of the odds that this is the mistake, but for a constant. */
export function scoreOf(clues: Clues, weights: Clues = WEIGHTS): number {
  let score = 0;
  for (const name in weights) score += weights[name as keyof Clues] * clues[name as keyof Clues];
  return score;
}
