/** How far a simulated seed has got. */
import type { Scenario } from '../core/scenario.ts';

export interface SeedStatus {
  /** What the seed is doing, such as `starting the nodes` or `recovery`. */
  readonly phase: string;
  /** The virtual time and the completed client operations of its current run. */
  readonly simulatedMs: number;
  readonly operations: number;
  /** An earlier run of the seed has had its load, so this one replays or confirms it. */
  readonly isRerun: boolean;
  /** Omitted until the seed's first run starts. */
  readonly scenario?: Scenario;
}

export interface RunningSeed extends SeedStatus {
  readonly seed: number;
  readonly recipe?: string | undefined;
}

export interface UnfinishedSeed extends RunningSeed {
  /** The command that runs it alone, once it has a scenario. */
  readonly reproduce?: string | undefined;
}
