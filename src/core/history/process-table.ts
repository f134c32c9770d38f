/**
 * An integer for each process of a history. It is read and written at every event, so small ids avoid
 * hashing.
 */

const DENSE_MAX = 1 << 20;

export class ProcessTable {
  readonly #initial: number;
  /** By process number plus one: the nemesis is -1. */
  #dense = new Int32Array(0);
  readonly #sparse = new Map<number, number>();

  constructor(initial: number) {
    this.#initial = initial;
  }

  get(process: number): number {
    return this.#dense[process + 1] ?? this.#sparse.get(process) ?? this.#initial;
  }

  set(process: number, value: number): void {
    if (this.#dense[process + 1] === undefined) this.#setOutside(process, value);
    else this.#dense[process + 1] = value;
  }

  #setOutside(process: number, value: number): void {
    if (!isDense(process)) {
      this.#sparse.set(process, value);
      return;
    }
    this.#grow(Math.min(2 * (process + 8), DENSE_MAX + 1));
    this.#dense[process + 1] = value;
  }

  #grow(length: number): void {
    const bigger = new Int32Array(length).fill(this.#initial);
    bigger.set(this.#dense);
    this.#dense = bigger;
  }
}

function isDense(process: number): boolean {
  return (process | 0) === process && process >= -1 && process < DENSE_MAX;
}
