/**
 * Checks the simulator's own invariants. A simulated program's code may be on the stack when one fails, and
 * may catch the error. So the error is also kept here, and the world throws it again after the event.
 */
import { FaultlineError, messageOf } from '../core/errors.ts';

const BLAME = 'this is a bug in faultline, not in the system under test';

export class SelfCheck {
  /** The first error of the simulator itself. */
  failure: FaultlineError | null = null;

  that(holds: boolean, invariant: string): void {
    if (holds) return;
    this.failure ??= new FaultlineError(
      'internal',
      `the simulator broke its invariant that ${invariant}; ${BLAME}`,
    );
    throw this.failure;
  }

  /** Runs a part of the simulator that calls no program, so that its error is never taken for a node's. */
  guard(part: string, task: () => void): void {
    try {
      task();
    } catch (error) {
      // A program's endless recursion can overflow the stack inside any of its system calls.
      const isOverflow = error instanceof RangeError && error.message.includes('call stack');
      if (error instanceof FaultlineError || isOverflow) throw error;
      this.failure ??= new FaultlineError('internal', `${part} failed: ${messageOf(error)}; ${BLAME}`, error);
      throw this.failure;
    }
  }
}
