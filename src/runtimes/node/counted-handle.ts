/** A handle that keeps its program's count of referenced handles. */
import type { Handle } from './host.ts';

export class CountedHandle implements Handle {
  readonly #count: { referenced: number };
  #isClosed = false;
  isReferenced = false;

  constructor(count: { referenced: number }) {
    this.#count = count;
    this.ref();
  }

  ref(): void {
    if (this.isReferenced || this.#isClosed) return;
    this.isReferenced = true;
    this.#count.referenced++;
  }

  unref(): void {
    if (!this.isReferenced) return;
    this.isReferenced = false;
    this.#count.referenced--;
  }

  close(): void {
    this.unref();
    this.#isClosed = true;
  }
}
