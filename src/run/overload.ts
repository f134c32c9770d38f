/**
 * Detects a load that the system does not sustain, whichever resource it lacks: operations time out although
 * no fault is active. A system that is stuck looks the same, but does not recover under a lower load.
 */
import { faultsOf } from '../core/faults/faults.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import { History, type NewOp } from '../core/history/history.ts';
import { REQUESTS_MIN } from '../core/liveness/excuses.ts';

/** A timer may fire slightly early. */
const TIMEOUT_RATIO_MIN = 0.95;

/** `recovering`: the system sustains the load, and another overload could decide the verdict. */
export type LoadState = 'overloaded' | 'unclear' | 'recovering' | 'sustained';

export interface OverloadOptions {
  readonly nemeses: readonly Nemesis[];
  readonly opTimeoutNs: number;
  /** True once the run has missed its liveness bound. One slow function may be the cause of that. */
  isRecoveryExtended(): boolean;
}

export class OverloadDetector {
  readonly #options: OverloadOptions;
  /** The nemesis operations since no fault was active. */
  #faultOps: NewOp[] = [];
  /** When each process invoked the operation that it has in flight. */
  readonly #invokedNs = new Map<number, number>();
  /** An earlier operation may have met a fault, or a rate that has been lowered since. */
  #sinceNs = 0;
  #counts = { responses: 0, timeouts: 0, unexcused: 0 };

  constructor(options: OverloadOptions) {
    this.#options = options;
  }

  observe(op: NewOp): void {
    const { process, type, timeNs } = op;
    if (process === 'nemesis') this.#observeFault(op);
    else if (type === 'invoke') this.#invokedNs.set(process, timeNs);
    else this.#observeCompletion(op, process);
  }

  /** The state since the previous call. The caller must lower the rate if that is `overloaded`. */
  endPeriod(nowNs: number): LoadState {
    const { responses, timeouts, unexcused } = this.#counts;
    this.#counts = { responses: 0, timeouts: 0, unexcused: 0 };
    const isStrict = this.#options.isRecoveryExtended();
    if (isStrict ? unexcused > 0 : unexcused >= REQUESTS_MIN && unexcused > responses) {
      this.#sinceNs = nowNs;
      return 'overloaded';
    }
    if (isStrict) return responses > 0 && timeouts === 0 ? 'recovering' : 'unclear';
    return responses > timeouts ? 'sustained' : 'unclear';
  }

  #observeCompletion({ type, timeNs }: NewOp, process: number): void {
    const invokedNs = this.#invokedNs.get(process) ?? timeNs;
    this.#invokedNs.delete(process);
    // A client may give up sooner by design, as those of the workload `goodput` do.
    if (type === 'ok' || timeNs - invokedNs < TIMEOUT_RATIO_MIN * this.#options.opTimeoutNs) {
      this.#counts.responses++;
      return;
    }
    this.#counts.timeouts++;
    if (this.#faultOps.length === 0 && invokedNs >= this.#sinceNs) this.#counts.unexcused++;
  }

  #observeFault(op: NewOp): void {
    this.#faultOps.push(op);
    if (op.type === 'invoke') return;
    const faults = faultsOf(History.of(this.#faultOps), this.#options.nemeses);
    if (faults.some(({ untilMs }) => untilMs === null)) return;
    this.#faultOps = [];
    if (faults.length > 0) this.#sinceNs = op.timeNs;
  }
}
