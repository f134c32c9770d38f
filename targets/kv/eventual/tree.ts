/**
 * The keys of one partition: a hash table of chained cells, and the leaves of their Merkle tree. The first
 * bits of a key's hash name its partition, the next ones its leaf, and those after them its chain: so a leaf
 * is a stretch of the table. All is in a few flat arrays, as each object on the way to a key is a wait for
 * memory. The table grows leaf by leaf, so that the store never stands still to do so.
 */
import { type Cells, FIELD, NO_CELL } from './cells.ts';

const PARTITION_BITS = 5;
const LEAF_BITS = 8;
/** A power of two, many more than there are nodes, so that each has about the same share. */
export const PARTITIONS = 1 << PARTITION_BITS;
export const LEAVES = 1 << LEAF_BITS;

/** A digest, or a sum of digests: 64 bits in two halves. */
export interface Sum {
  readonly low: number;
  readonly high: number;
}

export function partitionOfHash(hash: number): number {
  return hash >>> (32 - PARTITION_BITS);
}

/** Of so many equal stretches of a partition, a power of two, the one in which the hash lies. */
function stretchOf(hash: number, stretches: number): number {
  return (hash << PARTITION_BITS) >>> (Math.clz32(stretches) + 1);
}

export class Tree {
  readonly #cells: Cells;
  #chains = new Int32Array(LEAVES).fill(NO_CELL);
  /** Has the leaves from `#moved` on. */
  #smaller = this.#chains;
  #moved = LEAVES;
  /** Both halves for each leaf. */
  readonly #sums = new Int32Array(2 * LEAVES);
  /** By leaf: position in the journal of its last change; -1: it never had a key. */
  readonly positions = new Float64Array(LEAVES).fill(-1);
  size = 0;

  constructor(cells: Cells) {
    this.#cells = cells;
  }

  #tableOf(leaf: number): Int32Array {
    return leaf < this.#moved ? this.#chains : this.#smaller;
  }

  /** The first cell of the chain in which keys with this hash are. */
  chainOf(hash: number): number {
    const table = this.#tableOf(stretchOf(hash, LEAVES));
    return table[stretchOf(hash, table.length)]!;
  }

  sumAt(leaf: number): Sum {
    return { low: this.#sums[2 * leaf]!, high: this.#sums[2 * leaf + 1]! };
  }

  root(): Sum {
    let low = 0;
    let high = 0;
    for (let at = 0; at < this.#sums.length; at += 2) {
      low = (low + this.#sums[at]!) | 0;
      high = (high + this.#sums[at + 1]!) | 0;
    }
    return { low, high };
  }

  /** Adds the digest of the cell to the sum of its leaf, or takes it away. */
  count(cell: number, sign: 1 | -1): void {
    const cells = this.#cells;
    const leaf = stretchOf(cells.get(cell, FIELD.hash), LEAVES);
    this.#sums[2 * leaf]! += sign * cells.get(cell, FIELD.low);
    this.#sums[2 * leaf + 1]! += sign * cells.get(cell, FIELD.high);
    if (sign > 0) this.positions[leaf] = cells.positionOf(cell);
  }

  add(cell: number): void {
    if (this.#moved < LEAVES) this.#moveLeaf();
    else if (this.size >= this.#chains.length) {
      this.#chains = new Int32Array(2 * this.#smaller.length).fill(NO_CELL);
      this.#moved = 0;
    }
    this.#link(cell);
    this.size++;
  }

  #moveLeaf(): void {
    const cells = this.cellsAt(this.#moved);
    if (++this.#moved === LEAVES) this.#smaller = this.#chains;
    for (const cell of cells) this.#link(cell);
  }

  #link(cell: number): void {
    const hash = this.#cells.get(cell, FIELD.hash);
    this.#cells.set(cell, FIELD.next, this.chainOf(hash));
    this.#beginChain(hash, cell);
  }

  #beginChain(hash: number, cell: number): void {
    const table = this.#tableOf(stretchOf(hash, LEAVES));
    table[stretchOf(hash, table.length)] = cell;
  }

  /** Releases the cell too. */
  remove(cell: number): void {
    const cells = this.#cells;
    const hash = cells.get(cell, FIELD.hash);
    let before = this.chainOf(hash);
    if (before === cell) this.#beginChain(hash, cells.get(cell, FIELD.next));
    else {
      while (cells.get(before, FIELD.next) !== cell) before = cells.get(before, FIELD.next);
      cells.set(before, FIELD.next, cells.get(cell, FIELD.next));
    }
    cells.release(cell);
    this.size--;
  }

  cellsAt(leaf: number): number[] {
    const table = this.#tableOf(leaf);
    const width = table.length / LEAVES;
    const all: number[] = [];
    for (let chain = leaf * width; chain < (leaf + 1) * width; chain++)
      for (let cell = table[chain]!; cell !== NO_CELL; cell = this.#cells.get(cell, FIELD.next))
        all.push(cell);
    return all;
  }
}
