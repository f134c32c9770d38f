/** The descriptions in flight to one Unix socket. Each travels with a range of bytes, or a message. */
import type { Description } from '../descriptors.ts';

interface Attachment {
  readonly start: number;
  readonly end: number;
  readonly descriptions: readonly Description[];
}

export class Attachments {
  readonly #queue: Attachment[] = [];
  #sentCount = 0;
  #readCount = 0;
  #isClosed = false;

  /** A read ends with the first bytes that carry descriptions. */
  get readLimit(): number {
    return (this.#queue[0]?.end ?? Infinity) - this.#readCount;
  }

  onSent(count: number, descriptions: readonly Description[]): void {
    const start = this.#sentCount;
    this.#sentCount += count;
    if (descriptions.length === 0 || count === 0 || this.#isClosed) return;
    this.#queue.push({ start, end: this.#sentCount, descriptions });
    for (const description of descriptions) description.retain();
  }

  /** `onPassed` must retain the descriptions that it keeps. */
  onRead(count: number, isPeek: boolean, onPassed?: (description: Description) => void): void {
    const [first] = this.#queue;
    if (first !== undefined && first.start < this.#readCount + count) {
      for (const description of first.descriptions) onPassed?.(description);
      if (!isPeek) this.#drop(1);
    }
    if (!isPeek) this.#readCount += count;
  }

  /** The receiver has closed its socket. */
  close(): void {
    this.#isClosed = true;
    this.#drop(Infinity);
  }

  #drop(count: number): void {
    for (const { descriptions } of this.#queue.splice(0, count))
      for (const description of descriptions) description.release();
  }
}
