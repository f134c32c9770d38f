/**
 * Finds intervals in which more was granted than the bound allows. A grant certainly falls in an interval if
 * its request was invoked and completed within it, so it suffices to examine intervals from an invocation x
 * to a completion y:
 *
 * - token bucket: granted(x, y) > burst + rate (y - x), that is, rate x + granted(x, y) > burst + rate y.
 *   Completions are processed in order, each adding its permits to every x up to its own invocation; the tree
 *   gives the maximum.
 * - sliding window: granted(x, y) > limit, where y - x is shorter than the window.
 *
 * The shortest interval ending at the first such y is reported. The search then resumes after it, so an
 * excess is reported once and not for every later request. O(n log n).
 */
import { type History, NS_PER_S } from '../../src/index.ts';
import { type Limiter, roundingAllowance } from './bound.ts';
import { MaxTree } from './max-tree.ts';

/** Too much was granted between the invocation of one request and the completion of another. */
export interface OverGrant {
  /** Indices of the requests that were granted permits within the interval, in invocation order. */
  readonly requests: readonly number[];
  readonly granted: number;
  readonly allowed: number;
  readonly fromNs: number;
  readonly toNs: number;
}

export function overGrants(history: History, limiter: Limiter): OverGrant[] {
  return new Scan(history, limiter).run();
}

class Scan {
  readonly #history: History;
  readonly #limiter: Limiter;
  readonly #fromNs: Float64Array;
  readonly #tree: MaxTree;
  /** Earlier requests are no longer considered. */
  #first = 0;
  /** Number of requests invoked before the current completion. */
  #started = 0;
  readonly #found: OverGrant[] = [];

  constructor(history: History, limiter: Limiter) {
    const { requests, bound, toleranceRatio } = limiter;
    this.#history = history;
    this.#limiter = limiter;
    this.#fromNs = Float64Array.from(requests.invoke, (index) => history.timeNsAt(index));
    const ratePerNs = bound.kind === 'bucket' ? ((1 + toleranceRatio) * bound.ratePerS) / NS_PER_S : 0;
    this.#tree = new MaxTree(this.#fromNs.map((timeNs) => ratePerNs * timeNs));
  }

  run(): OverGrant[] {
    const { complete, granted, invoke } = this.#limiter.requests;
    const counted = [...complete.keys()].filter((i) => complete[i]! >= 0 && granted[i]! > 0);
    counted.sort((a, b) => complete[a]! - complete[b]!);
    for (const i of counted) {
      while (this.#started < invoke.length && invoke[this.#started]! < complete[i]!) this.#started++;
      if (i < this.#first) continue;
      this.#tree.add(i, granted[i]!);
      const toNs = this.#history.timeNsAt(complete[i]!);
      const start = this.#startOf(toNs);
      if (start >= this.#first) this.#report(start, complete[i]!);
    }
    return this.#found;
  }

  /** The latest request whose invocation starts an interval with too many grants, or -1. */
  #startOf(toNs: number): number {
    const { bound, toleranceRatio } = this.#limiter;
    const more = 1 + toleranceRatio;
    if (bound.kind === 'bucket') {
      const threshold = more * (bound.burst + (bound.ratePerS * toNs) / NS_PER_S);
      return this.#tree.lastAbove(this.#started, threshold + roundingAllowance(threshold));
    }
    const start = this.#firstAfter(toNs - bound.windowMs * 1e6);
    if (start >= this.#started) return -1;
    const limit = bound.limit * more + roundingAllowance(bound.limit * more);
    if (this.#tree.addedFrom(start) <= limit) return -1;
    return this.#shortest(start, limit);
  }

  #allowed(fromNs: number, toNs: number): number {
    const { bound, toleranceRatio } = this.#limiter;
    const exact =
      bound.kind === 'window' ? bound.limit : bound.burst + (bound.ratePerS * (toNs - fromNs)) / NS_PER_S;
    return exact * (1 + toleranceRatio);
  }

  /** The first request that was invoked after this time. */
  #firstAfter(timeNs: number): number {
    let low = this.#first;
    let high = this.#started;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#fromNs[middle]! <= timeNs) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The last request at or after `start` from which the grants still exceed the limit. */
  #shortest(start: number, limit: number): number {
    let low = start;
    let high = this.#started - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.#tree.addedFrom(middle) > limit) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  #report(start: number, completion: number): void {
    const { complete, granted } = this.#limiter.requests;
    const requests: number[] = [];
    for (let i = start; i < this.#started; i++) {
      if (granted[i]! > 0 && complete[i]! >= 0 && complete[i]! <= completion) requests.push(i);
    }
    const toNs = this.#history.timeNsAt(completion);
    const fromNs = this.#fromNs[start]!;
    this.#found.push({
      requests,
      granted: requests.reduce((sum, i) => sum + granted[i]!, 0),
      allowed: this.#allowed(fromNs, toNs),
      fromNs,
      toNs,
    });
    this.#first = this.#started;
  }
}
