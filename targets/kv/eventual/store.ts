/**
 * All keys of a node, by the hash of the key: its first bits name the *partition*, which is what nodes own,
 * the next ones the *leaf* in it. Each leaf keeps a sum over the digests of its keys, brought up to date with
 * every change; sums of sums are made when they are asked for. So the Merkle tree of a partition (DeCandia et
 * al., "Dynamo", section 4.7) costs two additions for each write, and equal sums mean equal content.
 *
 * Keys are kept as the records in which they travel, and not as objects: ten million cost the garbage
 * collector nothing.
 */
import { Reader, Writer } from '../../../src/index.ts';
import { NOTHING_SEEN, readVector, type VersionVector } from '../../shared/version-vector.ts';
import { Cells, FIELD, NO_CELL } from './cells.ts';
import { type KeyState, readState, UNWRITTEN } from './key-state.ts';
import { Leaf, type Sum } from './leaf.ts';
import { KeyBytes, type RecordView } from './records.ts';

const PARTITION_BITS = 5;
const LEAF_BITS = 8;
/** A power of two, many more than there are nodes, so that each has about the same share. */
export const PARTITIONS = 1 << PARTITION_BITS;
export const LEAVES = 1 << LEAF_BITS;

/** The place of a key's leaf among those of all partitions. */
function leafOf(hash: number): number {
  return hash >>> (32 - PARTITION_BITS - LEAF_BITS);
}

/** Something that is not kept any more, since this position in the journal: a key, or all of a partition. */
export interface Removal {
  readonly position: number;
  readonly key: string;
  readonly partition: number;
}

/** In place of a partition, where it is a key that was removed. */
export const ONE_KEY = -1;

export class Store {
  /**
   * Those of the first partition, then those of the second one, and so on; undefined while there is no key.
   */
  readonly #leaves: (Leaf | undefined)[] = new Array(PARTITIONS * LEAVES).fill(undefined);
  /** Keys, those deleted included. */
  size = 0;
  /** Keys that were deleted, and are kept so that nobody brings back what they had. */
  readonly graves = new Map<string, KeyState>();
  /** For checkpoints that build on earlier ones. */
  #removals: Removal[] = [];
  readonly #cells = new Cells();
  readonly #reader = new Reader(new Uint8Array(0));
  readonly #writer = new Writer(64);
  /** The key that was last asked for: a request asks several things of it. */
  #key: string | null = null;
  readonly #keyBytes = new KeyBytes();
  /** How often keys have got or lost their cells. */
  #moves = 0;

  /** Memory taken for keys and values. */
  get bytes(): number {
    return this.#cells.bytes;
  }

  // ---- single keys ------------------------------------------------------------------------------

  /** The place of a key on the ring. */
  partitionOf(key: string): number {
    return this.#bytesOf(key).hash >>> (32 - PARTITION_BITS);
  }

  /** A copy, which later changes leave alone. */
  stateOf(key: string): KeyState {
    const cell = this.#find(this.#bytesOf(key));
    return cell === NO_CELL ? UNWRITTEN : readState(this.#behindKey(cell));
  }

  /** Costs less than the whole state. */
  seenOf(key: string | KeyBytes): VersionVector {
    const cell = this.#find(typeof key === 'string' ? this.#bytesOf(key) : key);
    return cell === NO_CELL ? NOTHING_SEEN : readVector(this.#behindKey(cell));
  }

  /** The record in the journal with which the key's state becomes durable. */
  positionOf(key: string): number {
    const cell = this.#find(this.#bytesOf(key));
    return cell === NO_CELL ? 0 : this.#cells.positionOf(cell);
  }

  /** Whether the key has not changed since `markShown`, or is not there. */
  isShown(key: string): boolean {
    const cell = this.#find(this.#bytesOf(key));
    return cell === NO_CELL || this.#cells.get(cell, FIELD.isShown) === 1;
  }

  /** Most owners are known to have its state. */
  markShown(key: string): void {
    const cell = this.#find(this.#bytesOf(key));
    if (cell !== NO_CELL) this.#cells.set(cell, FIELD.isShown, 1);
  }

  /** The record takes the place of what there was of its key. */
  set(record: RecordView, position: number): void {
    const cells = this.#cells;
    const place = leafOf(record.hash);
    this.#leaves[place] ??= new Leaf(cells);
    const leaf = this.#leaves[place];
    const cell = this.#emptyCellFor(record, leaf);
    cells.fill(cell, record.bytes.subarray(record.start, record.end), position);
    cells.set(cell, FIELD.low, record.low);
    cells.set(cell, FIELD.high, record.high);
    cells.set(cell, FIELD.isShown, 0);
    leaf.count(cell, 1);
    leaf.position = position;
    if (record.isDeleted) this.graves.set(record.key(), record.state());
    else if (this.graves.size > 0) this.graves.delete(record.key());
  }

  /** In the leaf, but not in its sum. */
  #emptyCellFor(record: RecordView, leaf: Leaf): number {
    const length = record.end - record.start;
    const old = this.#find(record);
    if (old === NO_CELL) this.size++;
    else {
      leaf.count(old, -1);
      if (this.#cells.fits(old, length)) return old;
      leaf.remove(old);
    }
    const cell = this.#cells.allocate(length);
    this.#cells.set(cell, FIELD.hash, record.hash);
    leaf.add(cell);
    this.#moves++;
    return cell;
  }

  remove(key: string, position: number): void {
    const bytes = this.#bytesOf(key);
    const cell = this.#find(bytes);
    if (cell === NO_CELL) return;
    const leaf = this.#leaves[leafOf(bytes.hash)]!;
    leaf.count(cell, -1);
    leaf.remove(cell);
    this.graves.delete(key);
    this.size--;
    this.#moves++;
    this.#removals.push({ position, key, partition: ONE_KEY });
  }

  #bytesOf(key: string): KeyBytes {
    if (key === this.#key) return this.#keyBytes;
    const { buffer, length } = this.#writer.clear().rawString(key);
    this.#key = key;
    return this.#keyBytes.pointAt(buffer, 0, length);
  }

  #find(key: KeyBytes): number {
    if (key.foundAt !== this.#moves) {
      key.cell = this.#search(key);
      key.foundAt = this.#moves;
    }
    return key.cell;
  }

  #search(key: KeyBytes): number {
    const cells = this.#cells;
    let cell = this.#leaves[leafOf(key.hash)]?.chainOf(key.hash) ?? NO_CELL;
    while (cell !== NO_CELL && !(cells.get(cell, FIELD.hash) === key.hash && this.#hasKey(cell, key)))
      cell = cells.get(cell, FIELD.next);
    return cell;
  }

  #hasKey(cell: number, { bytes, keyStart, keyEnd }: KeyBytes): boolean {
    const from = this.#open(cell);
    if (from.varint() !== keyEnd - keyStart) return false;
    const page = this.#cells.pageOf(cell);
    for (let i = keyStart, at = from.offset; i < keyEnd; i++, at++) if (page[at] !== bytes[i]) return false;
    return true;
  }

  #open(cell: number): Reader {
    const cells = this.#cells;
    return this.#reader.reset(cells.pageOf(cell), cells.startOf(cell), cells.endOf(cell));
  }

  #behindKey(cell: number): Reader {
    const from = this.#open(cell);
    from.skipBytes();
    return from;
  }

  // ---- leaves and partitions --------------------------------------------------------------------

  /** Those under a leaf, in the order of `digestsAt`. */
  keysAt(place: number): string[] {
    return this.#cellsAt(place).map((cell) => this.#open(cell).string());
  }

  digestsAt(place: number): Sum[] {
    const cells = this.#cells;
    return this.#cellsAt(place).map((cell) => ({
      low: cells.get(cell, FIELD.low),
      high: cells.get(cell, FIELD.high),
    }));
  }

  /** Writes the records under a leaf that have changed from this position on. */
  writeLeaf(place: number, since: number, to: Writer): void {
    if ((this.#leaves[place]?.position ?? -1) < since) return;
    const cells = this.#cells;
    for (const cell of this.#cellsAt(place))
      if (cells.positionOf(cell) >= since) to.raw(cells.pageOf(cell), cells.startOf(cell), cells.endOf(cell));
  }

  #cellsAt(place: number): number[] {
    return this.#leaves[place]?.all() ?? [];
  }

  /** Forgets all keys of a partition. */
  drop(partition: number, position: number): void {
    for (let place = partition * LEAVES; place < (partition + 1) * LEAVES; place++) {
      for (const cell of this.#cellsAt(place)) this.#cells.release(cell);
      this.size -= this.#leaves[place]?.size ?? 0;
      this.#leaves[place] = undefined;
    }
    for (const key of this.graves.keys()) if (this.partitionOf(key) === partition) this.graves.delete(key);
    this.#moves++;
    this.#removals.push({ position, key: '', partition });
  }

  /** What was removed from this position on. Nobody will ask for earlier ones again. */
  removalsSince(position: number): readonly Removal[] {
    this.#removals = this.#removals.filter((removal) => removal.position >= position);
    return this.#removals;
  }

  /** Position in the journal of the last change of a partition; -1: it has no keys. */
  lastChangeOf(partition: number): number {
    let last = -1;
    for (let place = partition * LEAVES; place < (partition + 1) * LEAVES; place++) {
      const leaf = this.#leaves[place];
      if (leaf !== undefined && leaf.position > last) last = leaf.position;
    }
    return last;
  }

  /** By place: see `leafOf`. */
  leafAt(place: number): Sum | undefined {
    return this.#leaves[place];
  }

  /** The root of the partition's tree. */
  sumOf(partition: number): Sum {
    let low = 0;
    let high = 0;
    for (let place = partition * LEAVES; place < (partition + 1) * LEAVES; place++) {
      const leaf = this.#leaves[place];
      if (leaf === undefined) continue;
      low = (low + leaf.low) | 0;
      high = (high + leaf.high) | 0;
    }
    return { low, high };
  }
}
