/** An operation in flight. */
import type { PlannedOp } from '../generator.ts';
import type { ProcessId } from '../history/op.ts';

export class OpenOp {
  readonly op: PlannedOp;
  readonly process: ProcessId;
  readonly invokedNs: number;
  /** When it times out; Infinity for the nemesis. */
  readonly deadlineNs: number;
  isOpen = true;

  constructor(op: PlannedOp, process: ProcessId, invokedNs: number, timeoutNs: number) {
    this.op = op;
    this.process = process;
    this.invokedNs = invokedNs;
    this.deadlineNs = invokedNs + timeoutNs;
  }
}
