/**
 * Builds a history, validating each operation against the preceding ones. Every input format goes through it.
 * It is strict, because a verdict on a misread history is worse than none.
 */
import { History, NEMESIS_PROCESS, processNumber } from '../core/history/history.ts';
import type { OpType, ProcessId } from '../core/history/op.ts';
import { ProcessTable } from '../core/history/process-table.ts';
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
  readonly #onReuse: (() => void) | undefined;

  /** With `onReuse`, a process may invoke after an `info`, and the caller must renumber it afterwards. */
  constructor(onReuse?: () => void) {
    this.#onReuse = onReuse;
  }

  /** Index of the process's pending invocation, if any. */
  underWay(process: ProcessId): number | undefined {
    const at = this.#states.get(processNumber(process));
    return at < 0 ? undefined : at;
  }

  add(op: ParsedOp): void {
    const { history } = this;
    const process = processNumber(op.process);
    const at = this.#states.get(process);
    const type = process === NEMESIS_PROCESS ? faultTypeOf(op, at) : op.type;
    this.#checkOrder(op);
    if (type === 'invoke') {
      if (at === CRASHED && this.#onReuse !== undefined) this.#onReuse();
      else if (at !== IDLE) throw this.#badInvocation(op, at);
      this.#states.set(process, history.length);
    } else {
      if (at < 0 || history.fAt(at) !== op.f || history.keyAt(at) !== op.key)
        throw this.#badCompletion(op, at);
      this.#states.set(process, type === 'info' && process !== NEMESIS_PROCESS ? CRASHED : IDLE);
    }
    history.append(type === op.type ? op : { ...op, type });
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

  #badInvocation({ process, f }: ParsedOp, at: number): LineError {
    if (at >= 0)
      return new LineError(`process ${process} invokes ${f} while its ${this.history.fAt(at)} is in flight`);
    const why = 'a process whose operation ended in info may never invoke again';
    return new LineError(`process ${process} invokes ${f} after a crash; ${why}`);
  }

  #badCompletion({ process, type, f, key }: ParsedOp, at: number): LineError {
    if (at < 0) return new LineError(`process ${process} ends ${f} (${type}), which it never invoked`);
    const invoked = this.history.fAt(at);
    if (invoked !== f)
      return new LineError(`process ${process} ends ${f}, but what it invoked is ${invoked}`);
    return new LineError(
      `process ${process} ends ${f} with key ${key ?? 'none'}, not ${this.history.keyAt(at) ?? 'none'}`,
    );
  }
}

/** Other tools record the start of a fault as `info` too. */
function faultTypeOf({ type }: ParsedOp, at: number): OpType {
  return type === 'info' && at < 0 ? 'invoke' : type;
}
