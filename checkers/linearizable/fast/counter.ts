/**
 * Linearizability of an increment-by-one counter with reads. Increments are applied as late as possible: when
 * they return, or when a returning read needs them, earliest deadline first. A read is illegal if the count
 * already exceeds its value at invocation, or if too few increments have been invoked when it returns. The
 * counter passes through every total, so a read is legal if the count was at most its value at invocation and
 * at least its value at return. O(n log n), for the priority queue of pending increments.
 *
 * An indeterminate increment has no deadline and is applied last.
 */
import { assert, MinHeap } from '../../../src/index.ts';
import { type Decision, illegal, LEGAL } from './decision.ts';
import { isIdle, type Timeline } from './timeline.ts';

const NOT_A_READ = -1;

export function checkCounter(timeline: Timeline): Decision | undefined {
  const { init } = timeline.semantics.model;
  const totals = totalsOf(timeline);
  if (totals === undefined || typeof init !== 'number') return undefined;
  return new Sweep(timeline, totals).check(init);
}

/** The value each call read, or `NOT_A_READ`. Undefined if a call is neither an increment nor a read. */
function totalsOf(timeline: Timeline): Float64Array | undefined {
  const { semantics, calls } = timeline;
  const totals = new Float64Array(calls.length);
  for (let i = 0; i < calls.length; i++) {
    const role = semantics.roleOf(calls[i]!.cls);
    if (isIdle(timeline, i)) totals[i] = Number.NaN;
    else if (role?.does === 'increment') totals[i] = NOT_A_READ;
    else if (role?.does === 'count' && role.total >= 0) totals[i] = role.total;
    else return undefined;
  }
  return totals;
}

class Sweep {
  readonly #timeline: Timeline;
  readonly #totals: Float64Array;
  readonly #events: Int32Array;
  readonly #uncounted: MinHeap<number>;
  readonly #isCounted: Uint8Array;
  #count = 0;

  constructor(timeline: Timeline, totals: Float64Array) {
    this.#timeline = timeline;
    this.#totals = totals;
    this.#events = timeline.events;
    const { returns } = timeline;
    this.#uncounted = new MinHeap((a, b) => returns[a]! < returns[b]!);
    this.#isCounted = new Uint8Array(timeline.calls.length);
  }

  check(init: number): Decision {
    this.#count = init;
    for (const event of this.#events) {
      const position = event < 0 ? ~event : event;
      const total = this.#totals[position]!;
      if (total === NOT_A_READ) this.#passIncrement(position, event);
      else if (event >= 0) {
        if (this.#count > total) return this.#tooSmall(position, init);
      } else if (!this.#countUpTo(total)) return illegal([position]);
    }
    return LEGAL;
  }

  #passIncrement(position: number, event: number): void {
    if (event >= 0) this.#uncounted.push(position);
    else if (this.#isCounted[position] === 0) {
      // Every increment that returned earlier is already counted, so this one is first in the queue.
      const first = this.#uncounted.pop();
      assert(first === position, 'increments are counted when they return');
      this.#isCounted[position] = 1;
      this.#count++;
    }
  }

  /** False if too few increments have been invoked. */
  #countUpTo(total: number): boolean {
    while (this.#count < total) {
      if (this.#uncounted.size === 0) return false;
      this.#isCounted[this.#uncounted.pop()] = 1;
      this.#count++;
    }
    // The counter never takes a value between two consecutive totals.
    return Number.isInteger(this.#count - total);
  }

  /**
   * Explains a read that is too low. Too many increments returned before it was invoked: either in total, or
   * counting those invoked after an earlier read returned on top of that read's value. Picks the smallest
   * witness.
   */
  #tooSmall(read: number, init: number): Decision {
    const { begins, returns } = this.#timeline;
    const total = this.#totals[read]!;
    // A value between two consecutive totals is illegal regardless of the count.
    if (!Number.isInteger(total - init)) return illegal([read], true);
    const until = begins[read]!;
    const since: number[] = [];
    let best: { readonly seenBy: number; readonly needed: number } | undefined;
    for (let tick = until - 1; tick >= 0; tick--) {
      const event = this.#events[tick]!;
      const position = event < 0 ? ~event : event;
      const seen = this.#totals[position]!;
      if (event >= 0 && seen === NOT_A_READ && returns[position]! < until) since.push(position);
      if (event >= 0 || !(seen >= 0)) continue;
      const needed = Math.max(0, total + 1 - seen);
      if (needed <= since.length && needed < (best?.needed ?? Infinity)) best = { seenBy: position, needed };
    }
    const all = Math.max(0, total + 1 - init);
    // An earlier read adds one operation to the witness, but the increments it saw need not have returned.
    if (all <= since.length && all <= (best?.needed ?? Infinity) + 1) {
      return illegal([read, ...since.slice(0, all)], true);
    }
    assert(best !== undefined, 'something has counted too many');
    return illegal([read, best.seenBy, ...since.slice(0, best.needed)], true);
  }
}
