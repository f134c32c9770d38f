/** The result of searching the simulator for the failure of a real run. */
import type { Failure } from '../core/reproduction.ts';

/** A kind of failure that the search has met. */
export interface MetFailure {
  /** `related`: the checker of the real failure reports another anomaly. */
  readonly match: 'same' | 'related' | 'other';
  readonly failure: Failure;
  /** The message of its anomaly. */
  readonly message: string;
  /** The directory of its run; null if there was no time to store one. */
  readonly run: string | null;
  readonly reproduce: string;
}

export interface SimulatorSearch {
  readonly failures: readonly MetFailure[];
  /** The seeds of all commands so far, those of earlier commands, and the simulated time of all. */
  readonly seeds: number;
  readonly earlierSeeds: number;
  readonly simulatedMs: number;
  /** The mean wall time of this command's seeds. If none has finished, the time that the first has had. */
  readonly seedMs: number;
  /** False if the target does not work in the simulator. */
  readonly canResume: boolean;
  /** Why no real rerun follows, so that the search had the whole budget. */
  readonly rerunObstacle?: string | undefined;
}

/** The stored run that is worth explaining in place of the real one. */
export function closestRun({ failures }: SimulatorSearch): (MetFailure & { run: string }) | undefined {
  const stored = failures.filter((each): each is MetFailure & { run: string } => each.run !== null);
  return stored.find(({ match }) => match === 'same') ?? stored.find(({ match }) => match === 'related');
}
