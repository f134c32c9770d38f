/** What `explain` knows about a failure at one of its steps. */
import type { Cause } from './report.ts';
import type { Cutoff, Shrinking } from './shrinking.ts';

export interface Explained {
  /** The content of `explanation.json`. */
  readonly cause: Cause & Required<Pick<Cause, 'conclusion'>>;
  /** Path of the report, which includes the cause. */
  readonly report: string;
  /** Omitted if the run was not shrunk. */
  readonly shrinking?: Shrinking;
  /** What ended a step early; null if nothing did. */
  readonly cutoff: Cutoff | null;
  /** The time did not suffice for a new conclusion, so this is the one that an earlier command stored. */
  readonly isEarlier?: boolean;
}
