/**
 * How many items may wait at a stage before the sources pause. A barrier waits behind them, so with large
 * values a long queue makes a checkpoint outlast its transaction. A short one leaves few keys to read
 * together. The limit therefore starts low in each attempt, and grows while checkpoints fit in memory.
 */
const ITEMS_MIN = 16;
const ITEMS_MAX = 4096;

export class QueueLimit {
  #items = ITEMS_MIN;
  #committed = 0;
  /** Since the last commit. */
  #wasExceeded = false;
  #hasSpilled = false;

  isExceededBy(length: number): boolean {
    if (length <= this.#items) return false;
    this.#wasExceeded = true;
    return true;
  }

  onSpilled(): void {
    this.#hasSpilled = true;
  }

  /** The manager repeats each commit. A checkpoint with a short queue says nothing about a longer one. */
  onCommitted(checkpoint: number): void {
    if (checkpoint <= this.#committed) return;
    if (this.#hasSpilled) this.#items = Math.max(ITEMS_MIN, this.#items / 2);
    else if (this.#wasExceeded) this.#items = Math.min(ITEMS_MAX, this.#items * 2);
    this.#committed = checkpoint;
    this.#wasExceeded = false;
    this.#hasSpilled = false;
  }
}
