/** A growable list of 32-bit integers. Uses half the memory of a plain array and yields a typed array. */
export class Ints {
  #ints = new Int32Array(256);
  #end = 0;

  get length(): number {
    return this.#end;
  }

  push(int: number): void {
    if (this.#end === this.#ints.length) {
      const bigger = new Int32Array(2 * this.#end);
      bigger.set(this.#ints);
      this.#ints = bigger;
    }
    this.#ints[this.#end++] = int;
  }

  /** A view of the contents, which the next push may invalidate. */
  view(): Int32Array {
    return this.#ints.subarray(0, this.#end);
  }
}
