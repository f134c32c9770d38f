/**
 * A failure as data: the scenario, the plan, and how it fails. It needs no generator, so it fits in a bug
 * report or a regression suite.
 */
import type { Plan } from './plan.ts';
import type { Scenario } from './scenario.ts';

/** The kind of a failure. A smaller run that fails in another way is a different failure. */
export interface Failure {
  readonly checker: string;
  /** Type of the anomaly. */
  readonly type: string;
}

export function isSameFailure(a: Failure, b: Failure): boolean {
  return a.checker === b.checker && a.type === b.type;
}

export interface Reproduction {
  readonly version: 1;
  readonly scenario: Scenario;
  readonly plan: Plan;
  readonly failure: Failure;
}

/** The result of running a reproduction. */
export interface Trial {
  /** It failed in the expected way. */
  readonly fails: boolean;
  /** When the last operation of the witness completed, in nanoseconds; 0 if it did not fail. */
  readonly provenNs: number;
  /** The witness, as indices among all client and nemesis invocations. */
  readonly witness: readonly number[];
  /** Empty if it could not be run. */
  readonly traceHash: string;
}
