/** The error with which the watchdog ends a simulated run. It becomes an invalid verdict. */
import { FaultlineError } from './errors.ts';

/** The error code, the name of the check result, and the type of the anomaly. */
export const HANG = 'hang';

/** The code of the error with which it ends a run whose virtual time crawls. That verdict is unknown. */
export const TOO_SLOW = 'too-slow';

export class HangError extends FaultlineError {
  /** Virtual time of the hang. */
  readonly atNs: number;
  /** Where the target was, innermost frame first; empty if it was waiting for a promise. */
  readonly frames: readonly string[];

  constructor(message: string, atNs: number, frames: readonly string[]) {
    super(HANG, message);
    this.atNs = atNs;
    this.frames = frames;
  }
}
