/** A lead is a scenario for the real deployment that has failed in the simulator. */
import type { Scenario } from '../../core/scenario.ts';
import type { ScoutedFailure } from '../../views/scout.ts';

export type SimulatedAnomaly = Pick<ScoutedFailure, 'checker' | 'type' | 'message' | 'reproduce'>;

/** How a scenario has done with several seeds. */
export interface Trials {
  readonly scenario: Scenario;
  readonly runCount: number;
  /** The seeds that have failed with an anomaly that a real run can show. */
  readonly failedSeeds: readonly number[];
}

export interface Lead extends Trials {
  /** The seed that has found it. The lead keeps this number when a variant replaces its scenario. */
  readonly id: number;
  /** Identifies the scenario among the variants of the lead. */
  readonly variant: number;
  /** The first anomaly of that seed, and the first that a real run can show, if that is another. */
  readonly anomalies: readonly SimulatedAnomaly[];
}

/**
 * A cautious estimate of the share of the seeds that fail. A scenario is chosen because it has failed, so few
 * runs prove little: 1 of 1 counts as 1/3, 2 of 2 as 1/2, and 4 of 4 as 2/3.
 */
export function failureRate({ failedSeeds, runCount }: Trials): number {
  return failedSeeds.length / (runCount + 2);
}
