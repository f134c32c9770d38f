/**
 * Checks the simulator's own invariants. A simulated program's code may be on the stack when one fails, and
 * may catch the error. So the error is also kept here, and the world throws it again after the event.
 */
import { FaultlineError } from '../core/errors.ts';

export class SelfCheck {
  /** The first invariant that has failed. */
  failure: FaultlineError | null = null;

  that(holds: boolean, invariant: string): void {
    if (holds) return;
    const blame = 'this is a bug in faultline, not in the system under test';
    this.failure ??= new FaultlineError(
      'internal',
      `the simulator broke its invariant that ${invariant}; ${blame}`,
    );
    throw this.failure;
  }
}
