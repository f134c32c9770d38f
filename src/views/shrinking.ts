/** The result of shrinking a failing run. */
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { Reproduction } from '../core/reproduction.ts';

export interface Shrinking {
  readonly original: Reproduction;
  readonly smallest: Reproduction;
  readonly pairs: readonly FaultPair[];
  /** False if the budget ran out first. */
  readonly isMinimal: boolean;
  /** Number of replays. */
  readonly runs: number;
  readonly wallMs: number;
  /** Path of `shrunk.json`. */
  readonly file: string;
}
