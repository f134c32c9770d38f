/**
 * The timers of one incarnation: a heap ordered by (due time, creation) over a single Node timer, because
 * Node's timers round to milliseconds, may fire early and are not ordered among each other. A cancelled timer
 * stays in the heap until it is due or such timers outnumber the live ones.
 */
import { MinHeap } from '../../core/min-heap.ts';
import type { Timer } from '../env.ts';

/** The longest delay that Node's timers accept; a longer one takes several steps. */
const STEP_MS_MAX = 0x7fff_ffff;

class Entry implements Timer {
  readonly dueMs: number;
  readonly afterMs: number;
  readonly ordinal: number;
  fn: (() => void) | null;
  readonly #queue: TimerQueue;

  constructor(afterMs: number, ordinal: number, fn: () => void, queue: TimerQueue) {
    this.dueMs = performance.now() + Math.max(0, afterMs);
    this.afterMs = Math.round(afterMs);
    this.ordinal = ordinal;
    this.fn = fn;
    this.#queue = queue;
  }

  cancel(): void {
    if (this.fn === null) return;
    this.fn = null;
    this.#queue.noteCancelled();
  }
}

function before(a: Entry, b: Entry): boolean {
  return a.dueMs < b.dueMs || (a.dueMs === b.dueMs && a.ordinal < b.ordinal);
}

type Run = (fn: () => void, afterMs: number) => void;

export class TimerQueue {
  readonly #heap = new MinHeap(before);
  #cancelled = 0;
  #created = 0;
  #armedMs = Number.POSITIVE_INFINITY;
  #disarm: () => void = () => {};
  readonly #run: Run;

  /** `run` calls a due callback and handles what it throws. */
  constructor(run: Run) {
    this.#run = run;
  }

  after(ms: number, fn: () => void): Timer {
    const entry = new Entry(ms, this.#created++, fn, this);
    this.#heap.push(entry);
    if (entry.dueMs < this.#armedMs) this.#arm();
    return entry;
  }

  /** Nothing runs after this. */
  clear(): void {
    this.#heap.refill([]);
    this.#disarm();
    this.#armedMs = Number.POSITIVE_INFINITY;
  }

  noteCancelled(): void {
    if (++this.#cancelled < 1000 || this.#cancelled * 2 < this.#heap.size) return;
    this.#heap.refill(this.#heap.takeAll().filter((entry) => entry.fn !== null));
    this.#cancelled = 0;
  }

  #arm(): void {
    this.#disarm();
    const first = this.#heap.first;
    this.#armedMs = first?.dueMs ?? Number.POSITIVE_INFINITY;
    if (first === undefined || first.dueMs === Number.POSITIVE_INFINITY) return;
    const delayMs = Math.ceil(first.dueMs - performance.now());
    if (delayMs <= 0) this.#fireSoon();
    else {
      const timeout = setTimeout(this.#fireSoon, Math.min(delayMs, STEP_MS_MAX));
      this.#disarm = () => clearTimeout(timeout);
    }
  }

  /** Pending messages come first: a node that was stalled must not conclude that its peers were silent. */
  readonly #fireSoon = (): void => {
    const immediate = setImmediate(this.#fire);
    this.#disarm = () => clearImmediate(immediate);
  };

  readonly #fire = (): void => {
    const nowMs = performance.now();
    this.#armedMs = Number.NEGATIVE_INFINITY;
    while (this.#heap.size > 0 && this.#heap.first!.dueMs <= nowMs) {
      const entry = this.#heap.pop();
      const fn = this.#take(entry);
      if (fn !== null) this.#run(fn, entry.afterMs);
    }
    this.#arm();
  };

  /** Removes the callback, so that a later cancel has no effect. */
  #take(entry: Entry): (() => void) | null {
    const fn = entry.fn;
    if (fn === null) this.#cancelled--;
    entry.fn = null;
    return fn;
  }
}
