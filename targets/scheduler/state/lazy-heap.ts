/**
 * A binary heap with lazy deletion. Stale items are dropped when they reach the top, or when they may
 * outnumber the live ones, so replacing a record needs no search or removal.
 */
export interface HeapRules<T> {
  /** Must be a total order, so that the minimum does not depend on insertion order. */
  isBefore(a: T, b: T): boolean;
  isAlive(item: T): boolean;
}

const SIZE_MIN = 64;

export class LazyHeap<T> {
  readonly #rules: HeapRules<T>;
  #items: T[] = [];
  /** Insertion buffer. Most of these items become stale before `first` is next read. */
  #buffer: T[] = [];
  /** Stale items are purged when the heap reaches this size. */
  #sizeMax = SIZE_MIN;

  constructor(rules: HeapRules<T>) {
    this.#rules = rules;
  }

  push(item: T): void {
    if (this.#buffer.length >= SIZE_MIN) this.#flushBuffer();
    this.#buffer.push(item);
  }

  #flushBuffer(): void {
    for (const item of this.#buffer) if (this.#rules.isAlive(item)) this.#siftUp(this.#items.push(item) - 1);
    this.#buffer = [];
    if (this.#items.length >= this.#sizeMax) this.refill(this.#items);
  }

  /** Rebuilds the heap from `items`. Also needed when their order has changed. */
  refill(items: Iterable<T>): void {
    this.#buffer = [];
    this.#items = [...items].filter((item) => this.#rules.isAlive(item));
    for (let i = (this.#items.length >> 1) - 1; i >= 0; i--) this.#siftDown(i);
    this.#sizeMax = Math.max(SIZE_MIN, 2 * this.#items.length);
  }

  /** The minimum live item. */
  get first(): T | undefined {
    if (this.#buffer.length > 0) this.#flushBuffer();
    while (this.#items.length > 0 && !this.#rules.isAlive(this.#items[0]!)) this.pop();
    return this.#items[0];
  }

  /** Removes the item that `first` just returned. */
  pop(): void {
    const last = this.#items.pop();
    if (last === undefined || this.#items.length === 0) return;
    this.#items[0] = last;
    this.#siftDown(0);
  }

  #siftUp(from: number): void {
    const items = this.#items;
    const item = items[from]!;
    let at = from;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!this.#rules.isBefore(item, items[parent]!)) break;
      items[at] = items[parent]!;
      at = parent;
    }
    items[at] = item;
  }

  #siftDown(from: number): void {
    const items = this.#items;
    const item = items[from]!;
    let at = from;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= items.length) break;
      if (child + 1 < items.length && this.#rules.isBefore(items[child + 1]!, items[child]!)) child++;
      if (!this.#rules.isBefore(items[child]!, item)) break;
      items[at] = items[child]!;
      at = child;
    }
    items[at] = item;
  }
}
