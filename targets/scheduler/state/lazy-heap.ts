/**
 * A binary heap with lazy deletion. Stale items are dropped when they reach the top, or when they may
 * outnumber the live ones, so replacing a record needs no search or removal.
 */
import { MinHeap } from '../../../src/index.ts';

export interface HeapRules<T> {
  /** Must be a total order, so that the minimum does not depend on insertion order. */
  isBefore(a: T, b: T): boolean;
  isAlive(item: T): boolean;
}

const SIZE_MIN = 64;

export class LazyHeap<T> {
  readonly #rules: HeapRules<T>;
  readonly #heap: MinHeap<T>;
  /** Insertion buffer. Most of these items become stale before `first` is next read. */
  #buffer: T[] = [];
  /** Stale items are purged when the heap reaches this size. */
  #sizeMax = SIZE_MIN;

  constructor(rules: HeapRules<T>) {
    this.#rules = rules;
    this.#heap = new MinHeap(rules.isBefore);
  }

  push(item: T): void {
    if (this.#buffer.length >= SIZE_MIN) this.#flushBuffer();
    this.#buffer.push(item);
  }

  #flushBuffer(): void {
    for (const item of this.#buffer) if (this.#rules.isAlive(item)) this.#heap.push(item);
    this.#buffer = [];
    if (this.#heap.size >= this.#sizeMax) this.refill(this.#heap.takeAll());
  }

  /** Rebuilds the heap from `items`. Also needed when their order has changed. */
  refill(items: Iterable<T>): void {
    this.#buffer = [];
    this.#heap.refill([...items].filter((item) => this.#rules.isAlive(item)));
    this.#sizeMax = Math.max(SIZE_MIN, 2 * this.#heap.size);
  }

  /** The minimum live item. */
  get first(): T | undefined {
    if (this.#buffer.length > 0) this.#flushBuffer();
    while (this.#heap.size > 0 && !this.#rules.isAlive(this.#heap.first!)) this.pop();
    return this.#heap.first;
  }

  /** Removes the item that `first` just returned. */
  pop(): void {
    if (this.#heap.size > 0) this.#heap.pop();
  }
}
