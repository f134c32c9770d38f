/** Batches the requests of one event-loop turn into one message per node. */
export class Batched<T> {
  readonly #send: (node: number, items: readonly T[]) => void;
  #items: T[][];
  #isSending = false;

  constructor(nodes: number, send: (node: number, items: readonly T[]) => void) {
    this.#send = send;
    this.#items = Array.from({ length: nodes }, () => []);
  }

  add(node: number, item: T): void {
    this.#items[node]!.push(item);
    if (!this.#isSending) queueMicrotask(this.#flush);
    this.#isSending = true;
  }

  readonly #flush = (): void => {
    this.#isSending = false;
    const all = this.#items;
    this.#items = all.map(() => []);
    for (const [node, items] of all.entries()) if (items.length > 0) this.#send(node, items);
  };
}
