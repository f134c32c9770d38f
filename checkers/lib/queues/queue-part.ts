/**
 * Parses a queue history, per key: attempted enqueues, values taken, observations of an empty queue, and
 * indeterminate takes. `enqueue` inserts its value. `dequeue` returns one value (`ok` with null, or a failure
 * with `empty`, means the queue was empty). `drain` returns a list of all remaining values, and so also
 * observes an empty queue.
 */

import { type History, type Key, NEMESIS_PROCESS, NONE, TYPE } from '../../../src/index.ts';
import { ElementCodes } from '../element-codes.ts';
import { formatValue, malformed } from '../findings.ts';
import type { Response } from '../malformed-responses.ts';

/** One queue. Operations are identified by their invocation index. */
export class QueuePart {
  readonly key: Key | undefined;
  readonly elements = new ElementCodes();
  /** Enqueues that may have taken effect, in invocation order, and the codes of their values. */
  readonly enqueues: number[] = [];
  readonly enqueued: number[] = [];
  /** Takes in completion order: the operation, the element's code, and its position in a drain's list. */
  readonly takes: number[] = [];
  readonly taken: number[] = [];
  readonly positions: number[] = [];
  /** Operations that observed an empty queue, in completion order. */
  readonly fullReads: number[] = [];
  /** Indeterminate dequeues and drains. */
  readonly unknownDequeues: number[] = [];
  readonly unknownDrains: number[] = [];
  /** By code: a failed enqueue, if there is one. */
  readonly failed = new Map<number, number>();

  constructor(key: Key | undefined) {
    this.key = key;
  }

  take(operation: number, value: unknown, position: number): void {
    this.takes.push(operation);
    this.taken.push(this.elements.code(value));
    this.positions.push(position);
  }
}

/** All queues in order of appearance, or an error message if the history cannot be checked. */
export function queuesOf(history: History): readonly QueuePart[] | string {
  const scan = new Scan(history);
  const { type, process } = history.columns();
  for (let index = 0; index < type.length; index++) {
    if (process[index] === NEMESIS_PROCESS) continue;
    const inputError = type[index] === TYPE.invoke ? scan.begin(index) : scan.complete(index);
    if (inputError !== undefined) return inputError;
  }
  return scan.parts();
}

class Scan {
  readonly #history: History;
  readonly #keys: Int32Array;
  readonly #parts = new Map<number, QueuePart>();

  constructor(history: History) {
    this.#history = history;
    this.#keys = history.columns().key;
  }

  parts(): readonly QueuePart[] {
    return [...this.#parts.values()];
  }

  #part(index: number): QueuePart {
    const code = this.#keys[index]!;
    let part = this.#parts.get(code);
    if (part === undefined) {
      part = new QueuePart(this.#history.keyAt(index));
      this.#parts.set(code, part);
    }
    return part;
  }

  begin(index: number): string | undefined {
    const history = this.#history;
    const f = history.fAt(index);
    const outcome = history.outcomeOf(index);
    if (f === 'enqueue') return this.#enqueue(index, outcome === 'fail');
    if (f === 'dequeue') {
      if (outcome === 'info') this.#part(index).unknownDequeues.push(index);
    } else if (f === 'drain') {
      if (outcome === 'info') this.#part(index).unknownDrains.push(index);
    } else if (outcome !== 'fail')
      return malformed({ index, f }, 'is neither an enqueue, a dequeue nor a drain');
    return undefined;
  }

  #enqueue(index: number, isFailed: boolean): string | undefined {
    const value = this.#history.valueAt(index) ?? null;
    if (value === null) return malformed({ index, f: 'enqueue' }, 'names no value');
    const part = this.#part(index);
    const code = part.elements.code(value);
    if (isFailed) {
      part.failed.set(code, index);
      return undefined;
    }
    part.enqueues.push(index);
    part.enqueued.push(code);
    return undefined;
  }

  complete(completion: number): string | undefined {
    const history = this.#history;
    const index = history.pairOf(completion);
    const f = history.fAt(index);
    const isOk = history.typeAt(completion) === 'ok';
    if (f === 'dequeue') this.#dequeued({ index, completion, isOk });
    if (f !== 'drain' || !isOk) return undefined;
    const list = history.valueAt(completion);
    if (!Array.isArray(list))
      return malformed({ index, f }, `returned ${formatValue(list)}, which is not a list`);
    const part = this.#part(index);
    for (const [position, value] of list.entries()) {
      if ((value ?? null) === null) return malformed({ index, f }, 'returned null as a value');
      part.take(index, value, position);
    }
    part.fullReads.push(index);
    return undefined;
  }

  #dequeued(op: { readonly index: number; readonly completion: number; readonly isOk: boolean }): void {
    const { index, completion, isOk } = op;
    const value = isOk ? (this.#history.valueAt(completion) ?? null) : null;
    if (value !== null) this.#part(index).take(index, value, 0);
    else if (isOk || this.#history.errorAt(completion) === 'empty') this.#part(index).fullReads.push(index);
  }
}

/** Invocations of the enqueues that may have inserted the element. */
export function enqueuesOf({ enqueues, enqueued }: QueuePart, code: number): number[] {
  return enqueues.filter((_, i) => enqueued[i] === code);
}

/** Invocations of the operations that took the element, in order of completion. */
export function takesOf({ takes, taken }: QueuePart, code: number): number[] {
  return takes.filter((_, i) => taken[i] === code);
}

/** How many times each element was enqueued or taken, by code. */
export function countsOf(codes: readonly number[], { elements }: QueuePart): Int32Array {
  const counts = new Int32Array(elements.size);
  for (const code of codes) counts[code]!++;
  return counts;
}

/** An operation's completion, or the end of time if it never completed. */
export function endOf(history: History, index: number): number {
  const completion = history.pairOf(index);
  return completion === NONE ? Number.POSITIVE_INFINITY : completion;
}

export function isMalformed({ f, value }: Response): boolean {
  return f === 'drain' && (!Array.isArray(value) || value.some((each) => (each ?? null) === null));
}
