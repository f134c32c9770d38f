/** The result of shrinking a failing run. */
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { Reproduction } from '../core/reproduction.ts';

/** What ended a search early: its time budget, or a signal. */
export type Cutoff = 'budget' | 'interrupted';

export interface Shrinking {
  readonly original: Reproduction;
  readonly smallest: Reproduction;
  readonly pairs: readonly FaultPair[];
  /** False if the budget ran out first. */
  readonly isMinimal: boolean;
  /** Shrinking accepts only an exit with the same message, so a smaller run may exit with another one. */
  readonly isExit?: boolean;
  /** Null if the run is minimal, or if the search continues. */
  readonly cutoff: Cutoff | null;
  /** Set if it passes on the `ext4` disk, as all its reruns do: how many of those fail on `posix`. */
  readonly strictDisk?: { readonly failing: number; readonly runs: number } | undefined;
  /** Number of replays. */
  readonly runs: number;
  readonly wallMs: number;
  /** Path of `shrunk.json`. */
  readonly file: string;
}
