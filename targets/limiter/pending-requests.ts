/**
 * Requests that await a reply, by consecutive ids, in a ring buffer. A `Map` with this much turnover is
 * rehashed constantly, and its discarded tables keep the requests alive until a full garbage collection.
 */

const SLOTS_MIN = 16;

export class PendingRequests<T> {
  /** A power of two of slots. The `#span` from `#head` belong to the ids from `#firstId`. */
  #slots = new Array<T | undefined>(SLOTS_MIN).fill(undefined);
  #head = 0;
  #span = 0;
  #size = 0;
  #firstId: number;

  constructor(firstId: number) {
    this.#firstId = firstId;
  }

  get size(): number {
    return this.#size;
  }

  /** Returns the request's id. */
  add(request: T): number {
    if (this.#span === this.#slots.length) this.#resize(2 * this.#span);
    this.#slots[this.#slotOf(this.#span)] = request;
    this.#size++;
    return this.#firstId + this.#span++;
  }

  get(id: number): T | undefined {
    const offset = id - this.#firstId;
    return offset >= 0 && offset < this.#span ? this.#slots[this.#slotOf(offset)] : undefined;
  }

  delete(id: number): void {
    if (this.get(id) === undefined) return;
    this.#slots[this.#slotOf(id - this.#firstId)] = undefined;
    this.#size--;
    while (this.#span > 0 && this.#slots[this.#head] === undefined) {
      this.#head = this.#slotOf(1);
      this.#firstId++;
      this.#span--;
    }
  }

  /** The ids of the requests that match, oldest first. */
  ids(matches: (request: T) => boolean = () => true): number[] {
    const ids: number[] = [];
    for (let offset = 0; offset < this.#span; offset++) {
      const request = this.#slots[this.#slotOf(offset)];
      if (request !== undefined && matches(request)) ids.push(this.#firstId + offset);
    }
    return ids;
  }

  /** Ids are not reused. */
  clear(): void {
    this.#firstId += this.#span;
    this.#span = 0;
    this.#size = 0;
    this.#resize(SLOTS_MIN);
  }

  #slotOf(offset: number): number {
    return (this.#head + offset) & (this.#slots.length - 1);
  }

  #resize(count: number): void {
    const slots = new Array<T | undefined>(count).fill(undefined);
    for (let offset = 0; offset < this.#span; offset++) slots[offset] = this.#slots[this.#slotOf(offset)];
    this.#slots = slots;
    this.#head = 0;
  }
}
