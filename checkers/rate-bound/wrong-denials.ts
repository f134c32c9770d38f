/**
 * Finds requests denied although permits were certainly available. Applies to exact limiters, and to
 * individual requests marked exact. Availability follows from P(x, y), an upper bound on grants: the permits
 * of all requests that had not completed before x and were invoked by y. A request invoked at a and completed
 * at y must be granted its n permits if:
 *
 * - token bucket: n <= burst, and n <= burst + rate (a - x) - P(x, y) for every x up to a. The tree holds
 *   rate x + P(x, y) for each completion x; P decreases only there, and in between the bucket only refills.
 * - sliding window: n + P(a - window, y) <= limit.
 *
 * Requests are processed in completion order, adding those invoked by then. O(n log n).
 */
import { type History, NONE, NS_PER_S } from '../../src/index.ts';
import { type Limiter, roundingAllowance } from './bound.ts';
import { MaxTree } from './max-tree.ts';

/** A request that got less than it asked for, and a lower bound on the permits available to it. */
export interface WrongDenial {
  readonly request: number;
  readonly left: number;
}

/** `all`: check every request, not only those marked exact. */
export function wrongDenials(history: History, limiter: Limiter, all: boolean): WrongDenial[] {
  const { complete, asked, granted, exact } = limiter.requests;
  const isDenied = (i: number) => complete[i] !== NONE && granted[i]! < asked[i]!;
  const denied = [...asked.keys()].filter((i) => (all || exact[i]!) && isDenied(i));
  if (denied.length === 0) return [];
  const scan = new Scan(history, limiter);
  denied.sort((a, b) => complete[a]! - complete[b]!);
  return denied.flatMap((request) => {
    const left = scan.leftFor(request);
    const isWrong = asked[request]! + scan.slack <= left;
    return history.typeAt(complete[request]!) === 'ok' && isWrong ? [{ request, left }] : [];
  });
}

class Scan {
  /** Permits that a limiter may withhold: its tolerance plus, for a bucket, rounding of the refill. */
  readonly slack: number;
  readonly #history: History;
  readonly #limiter: Limiter;
  /** Completed requests in completion order, which gives their indices in the tree. */
  readonly #byCompletion: readonly number[];
  readonly #doneNs: Float64Array;
  readonly #positionOf: Int32Array;
  readonly #tree: MaxTree;
  /** Indeterminate requests may be granted at any later time. */
  #open = 0;
  #begun = 0;

  constructor(history: History, limiter: Limiter) {
    const { requests, bound, toleranceRatio } = limiter;
    const { complete } = requests;
    this.slack =
      bound.kind === 'bucket'
        ? toleranceRatio * bound.burst + roundingAllowance(bound.burst)
        : toleranceRatio * bound.limit;
    this.#history = history;
    this.#limiter = limiter;
    const done = [...complete.keys()].filter((i) => complete[i] !== NONE);
    this.#byCompletion = done.sort((a, b) => complete[a]! - complete[b]!);
    this.#doneNs = Float64Array.from(this.#byCompletion, (i) => history.timeNsAt(complete[i]!));
    this.#positionOf = new Int32Array(complete.length).fill(NONE);
    this.#byCompletion.forEach((i, position) => {
      this.#positionOf[i] = position;
    });
    const ratePerNs = bound.kind === 'bucket' ? bound.ratePerS / NS_PER_S : 0;
    this.#tree = new MaxTree(this.#doneNs.map((timeNs) => ratePerNs * timeNs));
  }

  /** Permits certainly available to the request. Must be called in completion order. */
  leftFor(request: number): number {
    const { requests, bound } = this.#limiter;
    this.#begin(requests.complete[request]!);
    const own = requests.grantedMost[request]!;
    const fromNs = this.#history.timeNsAt(requests.invoke[request]!);
    if (bound.kind === 'window') {
      const since = this.#firstDoneFrom(fromNs - bound.windowMs * 1e6);
      return bound.limit - (this.#grantedFrom(since) - own);
    }
    const filled = (bound.ratePerS * fromNs) / NS_PER_S;
    const before = this.#firstDoneFrom(fromNs);
    // The request's own grant is included in each entry, because it completes after all of them.
    const worst = Math.max(this.#tree.largest(before) + this.#open, filled + this.#grantedFrom(before));
    return Math.min(bound.burst, bound.burst + filled - (worst - own));
  }

  #begin(completion: number): void {
    const { invoke, grantedMost } = this.#limiter.requests;
    for (; this.#begun < invoke.length && invoke[this.#begun]! < completion; this.#begun++) {
      const position = this.#positionOf[this.#begun]!;
      if (position === NONE) this.#open += grantedMost[this.#begun]!;
      else this.#tree.add(position, grantedMost[this.#begun]!);
    }
  }

  /** Upper bound on the permits granted to requests that complete at or after this index. */
  #grantedFrom(position: number): number {
    return (position < this.#doneNs.length ? this.#tree.addedFrom(position) : 0) + this.#open;
  }

  #firstDoneFrom(timeNs: number): number {
    let low = 0;
    let high = this.#doneNs.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#doneNs[middle]! < timeNs) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
