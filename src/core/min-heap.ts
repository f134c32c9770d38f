/** A binary min-heap. */
export class MinHeap<T> {
  readonly #isBefore: (a: T, b: T) => boolean;
  #items: T[] = [];

  /** The default order suits numbers and strings. */
  constructor(isBefore: (a: T, b: T) => boolean = (a, b) => a < b) {
    this.#isBefore = isBefore;
  }

  get size(): number {
    return this.#items.length;
  }

  get first(): T | undefined {
    return this.#items[0];
  }

  push(item: T): void {
    const items = this.#items;
    let at = items.length;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!this.#isBefore(item, items[parent]!)) break;
      items[at] = items[parent]!;
      at = parent;
    }
    items[at] = item;
  }

  /** It must not be empty. */
  pop(): T {
    const first = this.#items[0]!;
    const last = this.#items.pop()!;
    if (this.#items.length > 0) this.#siftDown(0, last);
    return first;
  }

  /** Empties it. The items are in no order. */
  takeAll(): T[] {
    return this.#items.splice(0);
  }

  /** Replaces its content in linear time, and takes ownership of the array. */
  refill(items: T[]): void {
    this.#items = items;
    for (let at = (items.length >> 1) - 1; at >= 0; at--) this.#siftDown(at, items[at]!);
  }

  #siftDown(from: number, item: T): void {
    const items = this.#items;
    let at = from;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= items.length) break;
      if (child + 1 < items.length && this.#isBefore(items[child + 1]!, items[child]!)) child++;
      if (!this.#isBefore(items[child]!, item)) break;
      items[at] = items[child]!;
      at = child;
    }
    items[at] = item;
  }
}
