/**
 * Linearizability of a min-priority queue with distinct numbers (Lee and Mathur, OOPSLA 2025, on priority
 * queues). A history is linearizable iff each number can be taken at a moment that is not critical for any
 * smaller number. Numbers are processed in ascending order, removing the critical moments of each; a chain of
 * links leads from any moment to the next free one. O(n log n), for the sort.
 */

import { checkCollection } from './collection.ts';
import { criticalCover } from './cover.ts';
import type { Decision } from './decision.ts';
import type { Lifetimes } from './lifetimes.ts';
import type { Timeline } from './timeline.ts';

export function checkPriorityQueue(timeline: Timeline): Decision | undefined {
  const { semantics, calls } = timeline;
  const hasOrder = calls.every(({ cls }) => {
    const role = semantics.roleOf(cls);
    return role?.does !== 'insert' || typeof role.value === 'number';
  });
  return hasOrder ? checkCollection(timeline, { contradiction: jumpedAhead }) : undefined;
}

/** Finds a number taken although a smaller one was present throughout the take. Returns it with those. */
function jumpedAhead(lives: Lifetimes): readonly number[] {
  const { timeline, count, putUntil, takeFrom, takeUntil } = lives;
  const numbers = Float64Array.from(lives.values as number[]);
  const smallestFirst = Uint32Array.from(numbers.keys()).sort((a, b) => numbers[a]! - numbers[b]!);
  const moments = new FreeMoments(timeline.end + 1);
  for (let rank = 0; rank < count; rank++) {
    const v = smallestFirst[rank]!;
    if (moments.next(takeFrom[v]!) >= takeUntil[v]!) {
      const span = { from: takeFrom[v]!, until: takeUntil[v]! };
      return [v, ...criticalCover(lives, span, (other) => numbers[other]! < numbers[v]!)];
    }
    moments.eliminate(putUntil[v]!, takeFrom[v]!);
  }
  return [];
}

/** A shrinking set of free moments. */
class FreeMoments {
  /** Link to a later moment; a free moment links to itself. */
  readonly #onward: Int32Array;

  constructor(count: number) {
    this.#onward = Int32Array.from({ length: count + 1 }, (_, at) => at);
  }

  /** The first free moment at or after `from`. */
  next(from: number): number {
    const onward = this.#onward;
    let at = from;
    while (onward[at] !== at) {
      // Path halving.
      onward[at] = onward[onward[at]!]!;
      at = onward[at]!;
    }
    return at;
  }

  eliminate(from: number, until: number): void {
    for (let at = this.next(from); at < until; at = this.next(at)) this.#onward[at] = at + 1;
  }
}
