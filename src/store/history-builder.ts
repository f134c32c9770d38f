/**
 * Builds a history, validating each operation against the preceding ones. Every input format goes through it.
 * It is strict, because a verdict on a misread history is worse than none.
 */
import { History, NEMESIS_PROCESS, processNumber } from '../core/history.ts';
import type { OpType, ProcessId } from '../core/op.ts';
import { ProcessTable } from '../core/process-table.ts';
import { LineError } from './line-error.ts';
import type { ParsedOp } from './op-parser.ts';

const IDLE = -1;
/** The process's last operation ended in `info`, so it must not invoke again. */
const CRASHED = -2;

export class HistoryBuilder {
  readonly history = new History();
  /** The state of each process: the index of its pending invocation, `IDLE` or `CRASHED`. */
  readonly #states = new ProcessTable(IDLE);
  #lastIndex = -1;
  #lastTimeNs = 0;

  /** Index of the process's pending invocation, if any. */
  underWay(process: ProcessId): number | undefined {
    const at = this.#states.get(processNumber(process));
    return at < 0 ? undefined : at;
  }

  add(op: ParsedOp): void {
    const process = processNumber(op.process);
    const at = this.#states.get(process);
    const type = typeOf(op, at);
    this.#checkOrder(op);
    if (type === 'invoke') {
      this.#checkInvocation(op, at);
      this.#states.set(process, this.history.length);
    } else {
      this.#checkCompletion(op, at);
      this.#states.set(process, type === 'info' && process !== NEMESIS_PROCESS ? CRASHED : IDLE);
    }
    this.history.append(type === op.type ? op : { ...op, type });
  }

  #checkOrder({ index, timeNs }: ParsedOp): void {
    if (index !== undefined && index <= this.#lastIndex) {
      throw new LineError(`"index" ${index} comes after ${this.#lastIndex}; indices must rise`);
    }
    if (timeNs < this.#lastTimeNs) {
      throw new LineError(`time runs backwards: ${timeNs} comes after ${this.#lastTimeNs}`);
    }
    this.#lastIndex = index ?? this.#lastIndex;
    this.#lastTimeNs = timeNs;
  }

  #checkInvocation(op: ParsedOp, at: number): void {
    if (at >= 0) {
      const busy = this.history.fAt(at);
      throw new LineError(`process ${op.process} invokes ${op.f} while its ${busy} is in flight`);
    }
    if (at === CRASHED) {
      const why = 'a process whose operation ended in info may never invoke again';
      throw new LineError(`process ${op.process} invokes ${op.f} after a crash; ${why}`);
    }
  }

  #checkCompletion({ process, type, f, key }: ParsedOp, at: number): void {
    if (at < 0) throw new LineError(`process ${process} ends ${f} (${type}), which it never invoked`);
    const invoked = this.history.fAt(at);
    if (invoked !== f) throw new LineError(`process ${process} ends ${f}, but what it invoked is ${invoked}`);
    const invokedKey = this.history.keyAt(at);
    if (invokedKey === key) return;
    throw new LineError(
      `process ${process} ends ${f} with key ${key ?? 'none'}, not ${invokedKey ?? 'none'}`,
    );
  }
}

/** Other tools record the start of a fault as `info` too. */
function typeOf({ process, type }: ParsedOp, at: number): OpType {
  return type === 'info' && process === 'nemesis' && at < 0 ? 'invoke' : type;
}
