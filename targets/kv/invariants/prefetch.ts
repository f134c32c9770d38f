/** Prefetching loads exactly the cells that are read next. A mistake in it changes no result, only speed. */
import { hashBytes, type NodeId } from '../../../src/index.ts';
import { around, before } from '../../shared/invariants/calls.ts';
import { FIELD, NO_CELL } from '../eventual/cells.ts';
import { LEAVES, PREFETCH_CHAINS_MIN, partitionOfHash } from '../eventual/merkle-tree.ts';
import type { Request } from '../requests.ts';
import { eachVersion, type ObservedReplica, type ReplicaCheck } from './observed-replica.ts';

export class PrefetchCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  /** The hashes of this turn's keys that have not been prefetched yet, in order. */
  readonly #due: number[] = [];
  /** Collects the prefetched cells during a call that is checked. */
  #loaded: number[] | null = null;

  constructor(replica: ObservedReplica) {
    const { core } = replica;
    const { cells, trees } = core.store.inspect();
    this.#replica = replica;
    before(cells, 'prefetch', (batch, count) => this.#loaded?.push(...batch.slice(0, count)));
    before(core, 'mergeRecords', (records) => {
      if (this.#isLarge) eachVersion(records, (key) => this.#expect(key));
    });
    around(core.store, 'prefetch', (prefetch, hashes, count) => {
      const due = this.#due.splice(0, count);
      if (count === 0 || due.length < count || due.some((hash, i) => hash !== hashes[i]))
        this.#fail('prefetched other keys than the next ones of its batch');
      this.#loaded = [];
      prefetch(hashes, count);
      this.#requireLoaded(due.flatMap((hash) => this.#pathTo(hash)));
    });
    around(core.store, 'digestsAt', (digestsAt, leaf) => {
      const tree = trees[Math.floor(leaf / LEAVES)];
      const chains = (tree?.chainCount ?? 0) / LEAVES;
      // During a rehash, a leaf may have half as many chains.
      if (chains === PREFETCH_CHAINS_MIN) return digestsAt(leaf);
      const expected = chains > PREFETCH_CHAINS_MIN ? tree!.cellsAt(leaf % LEAVES) : [];
      this.#loaded = [];
      const digests = digestsAt(leaf);
      this.#requireLoaded(expected);
      return digests;
    });
  }

  get #isLarge(): boolean {
    const { store, settings } = this.#replica.core;
    return store.size >= settings.prefetchKeys;
  }

  #expect(key: string): void {
    const bytes = Buffer.from(key);
    this.#due.push(hashBytes(bytes, 0, bytes.length));
  }

  /** The cells that a lookup visits. */
  #pathTo(hash: number): number[] {
    const { cells, trees } = this.#replica.core.store.inspect();
    const path: number[] = [];
    const first = trees[partitionOfHash(hash)]?.chainOf(hash) ?? NO_CELL;
    for (let cell = first; cell !== NO_CELL; cell = cells.get(cell, FIELD.next)) {
      path.push(cell);
      if (cells.get(cell, FIELD.hash) === hash) break;
    }
    return path;
  }

  #requireLoaded(expected: readonly number[]): void {
    const loaded = this.#loaded!;
    this.#loaded = null;
    if (loaded.length !== expected.length || !expected.every((cell) => loaded.includes(cell)))
      this.#fail(`prefetched the cells [${loaded}], but reads [${expected}]`);
  }

  onRequest(_client: NodeId, { key }: Request, isForwarded: boolean): void {
    if (!isForwarded && this.#isLarge) this.#expect(key);
  }

  afterTurn(): void {
    if (this.#due.length > 0) this.#fail(`did not prefetch ${this.#due.splice(0).length} keys of a batch`);
  }

  #fail(what: string): void {
    this.#replica.fail('prefetch', what);
  }
}
