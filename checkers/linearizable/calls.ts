/**
 * A call is the interval between an invocation and the latest time at which it can take effect. The search
 * needs nothing else from a history.
 */
import { type History, NONE, TYPE } from '../../src/index.ts';
import type { Model, ModelOp } from '../lib/models/model.ts';
import type { Semantics } from './semantics.ts';

/**
 * The return index of a call that may take effect at any later time, or never. Greater than all history
 * indices.
 */
export const NEVER = 0x7fff_ffff;

export interface Call {
  /** History index of the invocation. */
  readonly call: number;
  /** History index of the completion, or `NEVER`. */
  readonly ret: number;
  /** The operation's class in `Semantics`. */
  readonly cls: number;
}

export function isMandatory(call: Call): boolean {
  return call.ret !== NEVER;
}

/** The same call, made indeterminate. */
export function optional(call: Call): Call {
  return { ...call, ret: NEVER };
}

/** Reads operations from the history's columns in the form that models take. */
export class OpReader {
  readonly #history: History;
  readonly #columns: ReturnType<History['columns']>;
  readonly #usesProcess: boolean;

  constructor(history: History, model: Model) {
    this.#history = history;
    this.#columns = history.columns();
    this.#usesProcess = model.usesProcess === true;
  }

  /** The operation invoked at this index. */
  at(index: number): ModelOp {
    const history = this.#history;
    const { type, pair, error, process } = this.#columns;
    const completion = pair[index]!;
    const ending = completion === NONE ? TYPE.info : type[completion]!;
    const outcome = ending === TYPE.ok ? 'ok' : ending === TYPE.fail ? 'fail' : 'info';
    return {
      f: history.fAt(index),
      value: history.valueAt(index),
      output: ending === TYPE.ok ? history.valueAt(completion) : undefined,
      outcome,
      error: completion === NONE || error[completion] === NONE ? undefined : history.errorAt(completion),
      process: this.#usesProcess ? process[index]! : -1,
    };
  }

  /** Undefined if the model does not support the operation. */
  call(semantics: Semantics, index: number, op: ModelOp): Call | undefined {
    const cls = semantics.classOf(op);
    if (cls === undefined) return undefined;
    return { call: index, ret: op.outcome === 'info' ? NEVER : this.#columns.pair[index]!, cls };
  }
}
