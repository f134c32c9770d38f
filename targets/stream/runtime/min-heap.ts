/** A binary min-heap of numbers or of strings. */
export class MinHeap<T extends number | string> {
  readonly #items: T[] = [];

  get first(): T | undefined {
    return this.#items[0];
  }

  push(item: T): void {
    const items = this.#items;
    let at = items.length;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (items[parent]! <= item) break;
      items[at] = items[parent]!;
      at = parent;
    }
    items[at] = item;
  }

  /** It must not be empty. */
  pop(): T {
    const first = this.#items[0]!;
    const last = this.#items.pop()!;
    if (this.#items.length > 0) this.#siftDown(last);
    return first;
  }

  /** Empties it. The items are in no order. */
  takeAll(): T[] {
    return this.#items.splice(0);
  }

  #siftDown(item: T): void {
    const items = this.#items;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= items.length) break;
      if (child + 1 < items.length && items[child + 1]! < items[child]!) child++;
      if (items[child]! >= item) break;
      items[at] = items[child]!;
      at = child;
    }
    items[at] = item;
  }
}
