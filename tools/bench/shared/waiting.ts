/**
 * Pending requests by consecutive id. A `Map` with constant inserts and deletes chains its old tables to the
 * new ones, which keeps completed requests from being collected cheaply.
 */
const SLOTS = 1 << 20;

export class Waiting {
  readonly #done = new Array<(() => void) | null>(SLOTS).fill(null);

  add(id: number, done: () => void): void {
    if (this.#done[id % SLOTS] !== null) throw new Error(`request ${id - SLOTS} was never answered`);
    this.#done[id % SLOTS] = done;
  }

  answer(id: number): void {
    const done = this.#done[id % SLOTS]!;
    this.#done[id % SLOTS] = null;
    done();
  }
}
