/** A nemesis has thrown or hung. That says nothing about the system, so the verdict is unknown. */
import { FaultlineError } from '../errors.ts';

export class NemesisError extends FaultlineError {
  /** `predicate` says what the operation did, as in `did not finish within 120 s`. */
  constructor(nemesis: string, f: string, predicate: string, thrown?: unknown) {
    super('nemesis-failed', `the operation "${f}" of the nemesis "${nemesis}" ${predicate}`, thrown);
  }
}
