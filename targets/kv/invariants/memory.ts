/** The store's memory is proportional to its keys: no cell leaks, and hash tables grow with their load. */
import { after, before } from '../../shared/invariants/calls.ts';
import { type Cells, FIELD } from '../eventual/cells.ts';
import { LEAVES } from '../eventual/merkle-tree.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

/** Bounds on what a cell adds to its record, on the waste of size classes and pages, and on one page. */
const OVERHEAD_BYTES = 48;
const WASTE_FACTOR = 4;
const SLACK_BYTES = 8192;

export class MemoryCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  readonly #cells: Cells;
  readonly #live = new Set<number>();
  /** The released cells, with the length of their last record. */
  readonly #free = new Map<number, number>();
  #neededBytes: number;
  #hasAllocated = false;

  constructor(replica: ObservedReplica) {
    const { cells, trees } = replica.core.store.inspect();
    this.#replica = replica;
    this.#cells = cells;
    this.#neededBytes = cells.bytes;
    for (const tree of trees)
      tree?.positions.forEach((position, leaf) => {
        if (position >= 0) for (const cell of tree.cellsAt(leaf)) this.#live.add(cell);
      });
    after(cells, 'allocate', (cell, length) => this.#onAllocated(cell, length));
    before(cells, 'release', (cell) => {
      if (!this.#live.delete(cell)) this.#fail('released a cell twice');
      this.#free.set(cell, cells.get(cell, FIELD.length));
    });
  }

  #onAllocated(cell: number, length: number): void {
    if (this.#live.has(cell)) this.#fail('allocated a cell that is in use');
    this.#live.add(cell);
    this.#hasAllocated = true;
    if (this.#free.delete(cell)) return;
    if ([...this.#free.values()].includes(length)) this.#fail('did not reuse a free cell');
    this.#neededBytes += length + OVERHEAD_BYTES;
    if (this.#cells.bytes > WASTE_FACTOR * this.#neededBytes + SLACK_BYTES)
      this.#fail(`has ${this.#cells.bytes} bytes of pages for ${this.#neededBytes} bytes of cells`);
  }

  afterTurn(): void {
    const { store, settings } = this.#replica.core;
    if (this.#live.size !== store.size) this.#fail(`uses ${this.#live.size} cells for ${store.size} keys`);
    if (!this.#hasAllocated) return;
    this.#hasAllocated = false;
    // Tables never shrink, so they may be sized for as many keys as the pages could ever hold.
    const keysMax = this.#cells.bytes / OVERHEAD_BYTES;
    for (const tree of store.inspect().trees) {
      if (tree === undefined) continue;
      const capacity = settings.loadFactor * tree.chainCount;
      // Each doubling takes a few inserts, by which a tiny table can lag behind.
      if (tree.size > 2 * capacity + 8 || (tree.chainCount > LEAVES && capacity > 2 * keysMax))
        this.#fail(`has ${tree.chainCount} hash chains for ${tree.size} keys`);
    }
  }

  #fail(what: string): void {
    this.#replica.fail('store-memory', what);
  }
}
