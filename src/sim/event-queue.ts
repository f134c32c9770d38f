/**
 * The simulator's event queue: a binary heap ordered by (time, scheduling order). The order is total, so two
 * runs of a scenario process the same events in the same order on every machine.
 */
import type { NodeId } from '../core/node.ts';
import type { Turn } from '../core/turn.ts';
import type { Caller } from '../env/log-cause.ts';
import type { Process } from './process.ts';

/** A pending event of one process: a message, or a timer or disk callback. */
export class SimEvent {
  timeNs: number;
  seq: number;
  readonly process: Process;
  /** Sender of a message; null for a callback. */
  readonly from: NodeId | null;
  /** The decoded message, or the callback; null once cancelled. */
  payload: unknown;
  /** What the trace hash takes in: the digest of the message, or the kind of callback. */
  readonly digest: number;
  /** The turn that sent or scheduled it; 0 for the harness. */
  cause = 0;
  /** Of a callback. */
  caller: Caller = 'host';
  /** Whether it is a turn or a timer of a native program. */
  isNative = false;
  /** Whether it is part of its process's `callbackCount`. */
  #isCounted: boolean;

  constructor(
    timeNs: number,
    seq: number,
    process: Process,
    from: NodeId | null,
    payload: unknown,
    digest: number,
  ) {
    this.timeNs = timeNs;
    this.seq = seq;
    this.process = process;
    this.from = from;
    this.payload = payload;
    this.digest = digest;
    this.#isCounted = from === null;
    if (this.#isCounted) process.callbackCount++;
  }

  /** The event as observers see it, just before it is handled. */
  asTurn(number: number): Turn {
    const { timeNs, cause, from } = this;
    const { id: on, clock, storage } = this.process.machine;
    const { isUnsynced = false, lostBytes = 0 } = storage ?? {};
    return { number, on, timeNs, cause, from, skewMs: clock.skewMs(timeNs), isUnsynced, lostBytes };
  }

  cancel(): void {
    if (this.from === null) this.payload = null;
    this.settle();
  }

  /** The event has fired or been cancelled. A busy Node program can still cancel one that has fired. */
  settle(): void {
    if (this.#isCounted) this.process.callbackCount--;
    this.#isCounted = false;
  }
}

const CAPACITY_MIN = 256;

/** The heap holds numbers in typed arrays, so that sifting follows no pointer and needs no write barrier. */
export class EventQueue {
  #size = 0;
  /** By position in the heap: time, then scheduling order. */
  #keys = new Float64Array(2 * CAPACITY_MIN);
  /** By position in the heap: where the event is in `#events`. Beyond the heap: the vacant slots. */
  #slots = Int32Array.from({ length: CAPACITY_MIN }, (_, slot) => slot);
  readonly #events = new Array<SimEvent | null>(CAPACITY_MIN).fill(null);

  get size(): number {
    return this.#size;
  }

  /** The time of the next event; Infinity if there is none. */
  get nextTimeNs(): number {
    return this.#size === 0 ? Number.POSITIVE_INFINITY : this.#keys[0]!;
  }

  push(event: SimEvent): void {
    if (this.#size === this.#slots.length) this.#grow();
    const keys = this.#keys;
    const slots = this.#slots;
    const { timeNs, seq } = event;
    let at = this.#size++;
    const slot = slots[at]!;
    this.#events[slot] = event;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const parentNs = keys[2 * parent]!;
      const parentSeq = keys[2 * parent + 1]!;
      if (!(timeNs < parentNs || (timeNs === parentNs && seq < parentSeq))) break;
      keys[2 * at] = parentNs;
      keys[2 * at + 1] = parentSeq;
      slots[at] = slots[parent]!;
      at = parent;
    }
    keys[2 * at] = timeNs;
    keys[2 * at + 1] = seq;
    slots[at] = slot;
  }

  pop(): SimEvent {
    const slot = this.#slots[0]!;
    const event = this.#events[slot]!;
    this.#events[slot] = null;
    const last = --this.#size;
    this.#siftDown(0, last);
    this.#slots[last] = slot;
    return event;
  }

  /** Removes all events of a process, so that nothing of a dead incarnation runs or is retained. */
  drop(process: Process): void {
    const slots = this.#slots;
    let kept = 0;
    for (let at = 0; at < this.#size; at++) {
      const slot = slots[at]!;
      if (this.#events[slot]!.process === process) {
        this.#events[slot] = null;
        continue;
      }
      this.#keys[2 * kept] = this.#keys[2 * at]!;
      this.#keys[2 * kept + 1] = this.#keys[2 * at + 1]!;
      slots[at] = slots[kept]!;
      slots[kept++] = slot;
    }
    this.#size = kept;
    for (let at = (kept >> 1) - 1; at >= 0; at--) this.#siftDown(at, at);
  }

  /** Puts the entry at position `from` into the subtree of `start`. */
  #siftDown(start: number, from: number): void {
    const keys = this.#keys;
    const slots = this.#slots;
    const size = this.#size;
    const timeNs = keys[2 * from]!;
    const seq = keys[2 * from + 1]!;
    const slot = slots[from]!;
    let at = start;
    for (let child = 2 * at + 1; child < size; child = 2 * at + 1) {
      let childNs = keys[2 * child]!;
      if (child + 1 < size) {
        const rightNs = keys[2 * child + 2]!;
        if (rightNs < childNs || (rightNs === childNs && keys[2 * child + 3]! < keys[2 * child + 1]!)) {
          child++;
          childNs = rightNs;
        }
      }
      const childSeq = keys[2 * child + 1]!;
      if (!(childNs < timeNs || (childNs === timeNs && childSeq < seq))) break;
      keys[2 * at] = childNs;
      keys[2 * at + 1] = childSeq;
      slots[at] = slots[child]!;
      at = child;
    }
    keys[2 * at] = timeNs;
    keys[2 * at + 1] = seq;
    slots[at] = slot;
  }

  #grow(): void {
    const slots = this.#slots;
    const keys = new Float64Array(2 * this.#keys.length);
    keys.set(this.#keys);
    this.#keys = keys;
    this.#slots = Int32Array.from({ length: 2 * slots.length }, (_, at) => slots[at] ?? at);
    while (this.#events.length < this.#slots.length) this.#events.push(null);
  }
}
