/**
 * A segment tree over an array of initial values, in which adding at an index adds to the whole prefix up to
 * it. In O(log n) it finds the maximum of a prefix, and the last index in a prefix whose value exceeds a
 * threshold. Each node stores the total added within its range, and the range's maximum ignoring additions at
 * later indices.
 */
export class MaxTree {
  readonly #size: number;
  readonly #added: Float64Array;
  readonly #best: Float64Array;

  constructor(starts: Float64Array) {
    let size = 1;
    while (size < starts.length) size *= 2;
    this.#size = size;
    this.#added = new Float64Array(2 * size);
    this.#best = new Float64Array(2 * size).fill(Number.NEGATIVE_INFINITY);
    this.#best.set(starts, size);
    for (let node = size - 1; node > 0; node--) this.#update(node);
  }

  #update(node: number): void {
    const [left, right] = [2 * node, 2 * node + 1];
    this.#added[node] = this.#added[left]! + this.#added[right]!;
    this.#best[node] = Math.max(this.#best[left]! + this.#added[right]!, this.#best[right]!);
  }

  add(position: number, amount: number): void {
    let node = this.#size + position;
    this.#added[node]! += amount;
    this.#best[node]! += amount;
    for (node >>= 1; node > 0; node >>= 1) this.#update(node);
  }

  /** The total added at this index and later ones. */
  addedFrom(position: number): number {
    let node = this.#size + position;
    let sum = this.#added[node]!;
    for (; node > 1; node >>= 1) if ((node & 1) === 0) sum += this.#added[node + 1]!;
    return sum;
  }

  /** The maximum of the first `count` values; negative infinity if there are none. */
  largest(count: number): number {
    let largest = Number.NEGATIVE_INFINITY;
    this.#eachBefore(count, (node, behind) => {
      largest = Math.max(largest, this.#best[node]! + behind);
      return false;
    });
    return largest;
  }

  /** The last of the first `count` indices whose value exceeds the threshold, or -1. */
  lastAbove(count: number, threshold: number): number {
    let found = -1;
    this.#eachBefore(count, (node, behind) => {
      if (this.#best[node]! + behind <= threshold) return false;
      found = this.#descend(node, behind, threshold);
      return true;
    });
    return found;
  }

  /** Visits the nodes covering the first `count` indices, right to left, until the visitor stops it. */
  #eachBefore(count: number, visit: (node: number, behind: number) => boolean): void {
    let behind = count < this.#size ? this.addedFrom(count) : 0;
    let node = this.#size + count;
    for (; node > 1; node >>= 1) {
      if ((node & 1) === 0) continue;
      if (visit(node - 1, behind)) return;
      behind += this.#added[node - 1]!;
    }
    // The full range is the root itself.
    if (count === this.#size) visit(1, 0);
  }

  #descend(top: number, behindTop: number, threshold: number): number {
    let node = top;
    let behind = behindTop;
    while (node < this.#size) {
      const right = 2 * node + 1;
      if (this.#best[right]! + behind > threshold) node = right;
      else {
        behind += this.#added[right]!;
        node = 2 * node;
      }
    }
    return node - this.#size;
  }
}
