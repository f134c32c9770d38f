/**
 * Recognizes a run whose virtual time crawls, because its events are many or expensive. Neither the livelock
 * limit nor the hang timeout applies to it, and it could take hours.
 */
import { FaultlineError } from '../../../core/errors.ts';
import { TOO_SLOW } from '../../../core/hang-error.ts';

/** Default CPU time in which virtual time must advance by `ADVANCE_S`. */
export const SLOW_TIMEOUT_S = 60;
export const SLOW_TIMEOUT_VARIABLE = 'FAULTLINE_SLOW_TIMEOUT';
const ADVANCE_S = 10;

export class PaceGuard {
  readonly #timeoutS: number;
  #fromNs: number;
  #cpuMs = 0;

  constructor(timeoutS: number, nowNs: number) {
    this.#timeoutS = timeoutS;
    this.#fromNs = nowNs;
  }

  /** Accounts for CPU time. Returns true if the run has used up its limit. */
  charge(cpuMs: number, nowNs: number): boolean {
    if (nowNs - this.#fromNs >= ADVANCE_S * 1e9) [this.#fromNs, this.#cpuMs] = [nowNs, 0];
    else this.#cpuMs += cpuMs;
    return this.#cpuMs >= this.#timeoutS * 1000;
  }

  error(nowNs: number): FaultlineError {
    const [atS, advancedS] = [nowNs, nowNs - this.#fromNs].map((ns) => (ns / 1e9).toFixed(3));
    return new FaultlineError(
      TOO_SLOW,
      `the run was stopped at ${atS} s of virtual time, which advanced by only ${advancedS} s in ` +
        `${this.#timeoutS} s of CPU time; lower the load, or raise ${SLOW_TIMEOUT_VARIABLE}`,
    );
  }
}
