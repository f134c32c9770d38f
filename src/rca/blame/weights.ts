/**
 * What each clue counts for. Fitted to planted bugs and mechanical mutants by
 * `npm run bench -- root-cause`, which prints them. They also order the patches of that bench, so each pass
 * gives slightly other ones.
 */
import type { Clues } from './clues.ts';

export const WEIGHTS: Clues = {
  // Where it is, and what it is.
  /** In the target's own folder. */
  own: 3.5,
  /** Only clients ran it. */
  client: -1.7,
  entry: 1.9,
  step: -0.6,
  test: -0.4,
  part: 0.2,
  clock: 2.3,
  /** It ran in few turns of the failing run. */
  seldom: -0.5,

  // The failing run against its neighbours.
  /** Only failing runs take this way, at all or in some phase; that is not so of the step before. */
  onlyFailing: 0.5,
  parts: 0.3,
  /** Passing runs take it less often; so does the one without any operation; that one just as often. */
  oftener: 0.9,
  needsClients: 0.1,
  routine: -1.1,
  /** Share of its turns that belong to each `Scene`. */
  witness: -0.1,
  pivot: 0.9,
  unsynced: 0.2,
  /** It reads the wall clock, and with true clocks the run passes. */
  wrongClock: 2.1,

  // In all runs of the survey.
  /** It has a large share of all steps; it is taken few times in a run. */
  hot: -1,
  rare: 1.5,
  /** The function was asked often, and never gave another answer; that is an object; clients made it ask. */
  stuck: 2.2,
  stuckThing: -1.1,
  stuckForClients: 0.9,
  /** It was called often, and never did anything; and in the failing run seldom. */
  idle: 1.1,
  idleSeldom: 0.8,
  /** It is stuck or idle, though it was given different things. */
  deaf: 1.5,

  // The patch takes a result away; it is on one node only.
  nulled: -0.9,
  narrowed: 0,

  // With the patch, the failing run …
  /** … fails as it did, as with all patches of this function; cannot be made; is invalid in another way; */
  inVain: -0.5,
  bystander: -0.9,
  breaks: 0.6,
  averts: -0.7,
  /** … passes; keeps its answers; leaves parts of the program idle, or puts others to work. */
  saves: 0.6,
  answers: 0.7,
  loses: -1.6,
  gains: 1.6,
  /** The function is stuck, and with its other answer the failure is gone; and yet no answer is missed. */
  stuckAverts: 1.4,
  stuckAnswers: -1.5,

  // With the patch, other runs …
  /** A busy one without faults, and neighbours, pass with their answers, stay just as they were, or fail. */
  curesBusy: 1.1,
  sparesBusy: 1.2,
  curesNearby: -0.1,
  sparesNearby: 1.8,
  failsNearby: -1.3,
  /** The run before shrinking passes with all code at work; with all its answers; or fails as it did. */
  mendsOriginal: 2.4,
  keepsAllAnswers: 1.7,
  failsOriginal: -1,
  stuckAvertsOriginal: -0.4,
  /** How much of the program lies idle there, or in the busy run. */
  dropsFeatures: 0.2,
};

/** The logarithm of the odds that this is the mistake, but for a constant. */
export function scoreOf(clues: Clues, weights: Clues = WEIGHTS): number {
  let score = 0;
  for (const name in weights) score += weights[name as keyof Clues] * clues[name as keyof Clues];
  return score;
}
