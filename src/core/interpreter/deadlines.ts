/**
 * Finds the operation that times out next. Nearly all timeouts are equal, so deadlines are nearly in
 * invocation order, and a queue replaces a timer per operation.
 */
import type { OpenOp } from './open-op.ts';

/** Empty slots allowed at the front before the queue is compacted. */
const SLACK = 1024;

export class Deadlines {
  #queue: OpenOp[] = [];
  #head = 0;

  push(open: OpenOp): void {
    const queue = this.#queue;
    let at = queue.length;
    // Finished operations are dropped on the way, so that none is passed twice.
    for (; at > this.#head && queue[at - 1]!.deadlineNs > open.deadlineNs; at--)
      if (!queue[at - 1]!.isOpen) queue.splice(at - 1, 1);
    if (at === queue.length) queue.push(open);
    else queue.splice(at, 0, open);
  }

  /** The open operation with the earliest deadline. */
  first(): OpenOp | undefined {
    while (this.#head < this.#queue.length && !this.#queue[this.#head]!.isOpen) this.#head++;
    if (this.#head > SLACK && this.#head * 2 > this.#queue.length) {
      this.#queue = this.#queue.slice(this.#head);
      this.#head = 0;
    }
    return this.#queue[this.#head];
  }

  firstNs(): number {
    return this.first()?.deadlineNs ?? Infinity;
  }
}
