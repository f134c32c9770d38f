/** The interface shared by all types: an object is notified of its operations in event order. */

import type { Settling } from '../lib/facts.ts';
import type { Findings } from '../lib/findings.ts';
import type { Explainer } from './explainer.ts';
import type { FailedUpdate, Read, Update } from './operations.ts';

export interface ObjectContext {
  readonly settling: Settling;
  readonly findings: Findings;
  readonly explainer: Explainer;
}

export interface ObjectChecker {
  /**
   * Returns an error message for an invalid argument or read result: `returned "x", which is not an integer`.
   */
  beginUpdate(update: Update): string | undefined;
  endUpdate(update: Update): void;
  failedUpdate(update: FailedUpdate): void;
  beginRead(read: Read): string | undefined;
  endRead(read: Read): void;
  /** Number of values written twice, for which a read's source write is ambiguous. */
  readonly ambiguous?: number;
  /** After the last read: the number of acknowledged updates whose loss indeterminate ones would hide. */
  excusedUpdates?(): number;
  /** Canonical string: equal for equal values, regardless of list order. */
  textOf(value: unknown): string;
}
