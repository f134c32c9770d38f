/** Assigns each distinct value a number, from 0, in order of appearance. */
export class Interner<T> {
  readonly values: T[] = [];
  readonly #codes = new Map<T, number>();

  code(value: T): number {
    // Most tables hold a few names, for which comparing is faster than hashing.
    const { values } = this;
    if (values.length <= 4) for (let i = 0; i < values.length; i++) if (values[i] === value) return i;
    const known = this.#codes.get(value);
    if (known !== undefined) return known;
    this.#codes.set(value, this.values.length);
    return this.values.push(value) - 1;
  }
}
