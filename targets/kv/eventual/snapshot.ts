/**
 * The keys of a node for a checkpoint, leaf by leaf, while work goes on. Nothing needs to be held as it
 * was: states merge, so that whoever restores a checkpoint and then reads the journal from where it was
 * begun gets the same, wherever the checkpoint is newer than it had to be.
 */
import { type Capture, Writer } from '../../../src/index.ts';
import type { Store } from './store.ts';
import { LEAVES, PARTITIONS } from './tree.ts';

/** What a part holds: first what there is to know besides the keys, then what was removed, then keys. */
export const PART = { header: 0, removals: 1, keys: 2 } as const;

const PART_BYTES = 16 << 10;

export class Snapshot implements Capture {
  /** Without what was last changed before this record of the journal. */
  readonly since: number;
  readonly #store: Store;
  readonly #part = new Writer(2 * PART_BYTES);
  /** What comes before the keys. */
  readonly #first: Uint8Array[];
  #next = 0;

  constructor(store: Store, { header, since }: { readonly header: Uint8Array; readonly since: number }) {
    this.#store = store;
    this.#first = since === 0 ? [header] : [header, this.#removals(since)];
    this.since = since;
  }

  /** An earlier checkpoint has what was removed since. */
  #removals(since: number): Uint8Array {
    const part = new Writer(256).u8(PART.removals);
    for (const { key, partition } of this.#store.removalsSince(since)) part.varint(partition + 1).string(key);
    return part.bytesCopy();
  }

  next(): Uint8Array | null {
    const first = this.#first.shift();
    if (first !== undefined) return first;
    const part = this.#part.clear().u8(PART.keys);
    while (part.length < PART_BYTES && this.#next < PARTITIONS * LEAVES)
      this.#store.writeLeaf(this.#next++, this.since, part);
    return part.length === 1 ? null : part.bytesView();
  }

  close(): void {}
}
