/**
 * Linearizability of a stack with distinct values (Lee and Mathur, OOPSLA 2025, on stacks). A linearizable
 * history has a linearization in which the stack is empty at every free moment (one that is critical for no
 * value): a value that spans such a moment can be pushed after it or popped before it instead. So a value
 * whose push and pop can both take effect at free moments can sit at the bottom in between, and the history
 * is linearizable iff it is linearizable without that value. Removing the value frees more moments, and the
 * process repeats. If values remain that cannot be removed, the history is not linearizable.
 *
 * O(n log n): each moment is freed once, and each push and pop is reached once, by a free moment at which it
 * is pending. Segment trees find both.
 */
import { assert } from '../../../src/index.ts';
import { checkCollection, criticalCounts } from './collection.ts';
import { criticalCover, type Span } from './cover.ts';
import type { Decision } from './decision.ts';
import type { Lifetimes } from './lifetimes.ts';
import { CountTree, FirstBelow } from './segment-trees.ts';
import type { Timeline } from './timeline.ts';

export function checkStack(timeline: Timeline): Decision | undefined {
  return checkCollection(timeline, { contradiction: tangled });
}

/** A small set of values, none of which can be at the bottom while the others are present. */
function tangled(lives: Lifetimes): readonly number[] {
  const unstacking = new Unstacking(lives);
  unstacking.run();
  return unstacking.tangle();
}

/** Values indexed by tick, each with a bound, for lookup by moment. */
class Ends {
  readonly #valueAt: Int32Array;
  readonly #bounds: FirstBelow;

  constructor(ticks: number) {
    this.#valueAt = new Int32Array(ticks);
    this.#bounds = new FirstBelow(ticks);
  }

  put(end: { readonly tick: number; readonly bound: number; readonly value: number }): void {
    this.#valueAt[end.tick] = end.value;
    this.#bounds.put(end.tick, end.bound);
  }

  build(): void {
    this.#bounds.build();
  }

  /** Visits and removes every value at or after tick `from` whose bound is at most `bound`. */
  takeAll(from: number, bound: number, visit: (value: number) => void): void {
    for (let at = this.#bounds.takeFirst(from, bound); at >= 0; at = this.#bounds.takeFirst(from, bound)) {
      visit(this.#valueAt[at]!);
    }
  }
}

class Unstacking {
  readonly #lives: Lifetimes;
  readonly #end: number;
  /** Number of critical values at each moment that is not yet free. */
  readonly #counts: CountTree;
  /** Indexed by the push's return tick; the bound is its invocation tick. */
  readonly #pushes: Ends;
  /** Indexed by the pop's invocation tick; the bound is its return tick. Both are counted from the end. */
  readonly #pops: Ends;
  /** Per value: how many of its push and pop can take effect at a free moment. */
  readonly #reached: Uint8Array;
  /** Values that can sit at the bottom, queued for removal. */
  readonly #ready: number[] = [];
  #left = 0;

  constructor(lives: Lifetimes) {
    this.#lives = lives;
    this.#end = lives.timeline.end;
    this.#counts = new CountTree(criticalCounts(lives));
    this.#pushes = new Ends(this.#end + 1);
    this.#pops = new Ends(this.#end + 1);
    this.#reached = new Uint8Array(lives.count);
    // A value with no critical moments can be popped right after its push, whatever lies below it.
    for (let v = 0; v < lives.count; v++) if (this.#isCritical(v)) this.#add(v);
    this.#pushes.build();
    this.#pops.build();
  }

  #isCritical(v: number): boolean {
    return this.#lives.putUntil[v]! < this.#lives.takeFrom[v]!;
  }

  #add(value: number): void {
    const { putFrom, putUntil, takeFrom, takeUntil } = this.#lives;
    this.#left++;
    this.#pushes.put({ tick: putUntil[value]!, bound: putFrom[value]!, value });
    // A value that was never popped is popped after the end, where every moment is free.
    if (takeFrom[value] === this.#end) this.#reached[value] = 1;
    else this.#pops.put({ tick: this.#end - takeFrom[value]!, bound: this.#end - takeUntil[value]!, value });
  }

  run(): void {
    this.#free({ from: 0, until: this.#end + 1 });
    while (this.#ready.length > 0) {
      const v = this.#ready.pop()!;
      const critical = { from: this.#lives.putUntil[v]!, until: this.#lives.takeFrom[v]! };
      this.#left--;
      this.#counts.decrement(critical);
      this.#free(critical);
    }
  }

  /** Frees the moments in the span that are no longer critical for any value. */
  #free({ from, until }: Span): void {
    const reach = (v: number) => {
      if (++this.#reached[v]! === 2) this.#ready.push(v);
    };
    for (
      let moment = this.#counts.nextZero(from);
      moment < until;
      moment = this.#counts.nextZero(moment + 1)
    ) {
      this.#counts.forget(moment);
      this.#pushes.takeAll(moment + 1, moment, reach);
      this.#pops.takeAll(this.#end - moment, this.#end - moment - 1, reach);
    }
  }

  tangle(): readonly number[] {
    if (this.#left === 0) return [];
    const { count, putUntil, takeFrom } = this.#lives;
    const isLeft = (v: number) => this.#reached[v]! < 2 && this.#isCritical(v);
    const left: number[] = [];
    for (let v = 0; v < count; v++) if (isLeft(v)) left.push(v);
    left.sort((a, b) => putUntil[a]! - putUntil[b]!);
    // The first interval without a free moment.
    const from = putUntil[left[0]!]!;
    let until = from;
    for (const v of left) {
      if (putUntil[v]! > until) break;
      until = Math.max(until, takeFrom[v]!);
    }
    const chain = criticalCover(this.#lives, { from, until }, isLeft);
    assert(chain.length > 1, 'one value alone can lie at the bottom');
    return chain;
  }
}
