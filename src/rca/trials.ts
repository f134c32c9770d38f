/**
 * Replays candidates. They run in parallel, but results are as if they ran in order, so they do not depend on
 * the number of cores.
 */
import type { Reproduction, Trial } from '../core/reproduction.ts';

/** A failing reproduction with its trial. */
export interface Failing {
  readonly reproduction: Reproduction;
  readonly trial: Trial;
  /** Its index among the candidates. */
  readonly index: number;
}

export interface Trials {
  /** The first that fails in the expected way; null if none does or the time is up. */
  firstFailing(candidates: Iterable<Reproduction>): Promise<Failing | null>;
  /** The trial of each, in order; fewer if the time is up. */
  observe(candidates: readonly Reproduction[]): Promise<readonly Trial[]>;
  /** Whether each fails in the expected way, likewise. */
  tryAll(candidates: readonly Reproduction[]): Promise<readonly boolean[]>;
  /** The budget is spent, or the user interrupted. */
  readonly isOver: boolean;
}
