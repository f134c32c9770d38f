/** A node broke the protocol between it and the harness, so the run cannot continue. */
import { FaultlineError } from './errors.ts';
import type { Anomaly } from './verdict/verdict.ts';

/** A verdict, not an error of the harness. */
export class NodeFailure extends FaultlineError {
  readonly anomaly: Anomaly;

  constructor(anomaly: Anomaly) {
    super('node-failed', anomaly.message);
    this.anomaly = anomaly;
  }
}
