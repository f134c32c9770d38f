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
import { Packer } from './packed-state.ts';
import { KeyBytes, type RecordView } from './records.ts';
import { LEAVES, PARTITIONS, partitionOfHash, type Sum, Tree } from './tree.ts';

/** Something that is not kept any more, since this position in the journal: a key, or all of a partition. */
export interface Removal {
  readonly position: number;
  readonly key: string;
  readonly partition: number;
}

/** In place of a partition, where it is a key that was removed. */
export const ONE_KEY = -1;

export class Store {
  /** By partition; undefined while there is no key. */
  readonly #trees: (Tree | undefined)[] = new Array(PARTITIONS).fill(undefined);
  /** Keys, those deleted included. */
  size = 0;
  /** Keys that were deleted, and are kept so that nobody brings back what they had. */
  readonly graves = new Map<string, KeyState>();
  /** For checkpoints that build on earlier ones. */
  #removals: Removal[] = [];
  readonly #cells = new Cells();
  readonly #packer = new Packer();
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
    return partitionOfHash(this.#bytesOf(key).hash);
  }

  /** A copy, which later changes leave alone. */
  stateOf(key: string): KeyState {
    const cell = this.#find(this.#bytesOf(key));
    return cell === NO_CELL ? UNWRITTEN : readState(this.#behindKey(cell));
  }

  /** The same, for those who may never look at it. */
  packedStateOf(key: string): KeyState {
    const cell = this.#find(this.#bytesOf(key));
    if (cell === NO_CELL) return UNWRITTEN;
    return this.#packer.pack(this.#cells.viewOf(cell), this.#behindKey(cell).offset, this.#cells.endOf(cell));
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
    const partition = partitionOfHash(record.hash);
    this.#trees[partition] ??= new Tree(cells);
    const tree = this.#trees[partition];
    const cell = this.#emptyCellFor(record, tree);
    cells.fill(cell, record, position);
    cells.set(cell, FIELD.low, record.low);
    cells.set(cell, FIELD.high, record.high);
    cells.set(cell, FIELD.isShown, 0);
    tree.count(cell, 1);
    if (record.isDeleted) this.graves.set(record.key(), record.state());
    else if (this.graves.size > 0) this.graves.delete(record.key());
  }

  /** In the tree, but not in its sums. */
  #emptyCellFor(record: RecordView, tree: Tree): number {
    const length = record.end - record.start;
    const old = this.#find(record);
    if (old === NO_CELL) this.size++;
    else {
      tree.count(old, -1);
      if (this.#cells.fits(old, length)) return old;
      tree.remove(old);
    }
    const cell = this.#cells.allocate(length);
    this.#cells.set(cell, FIELD.hash, record.hash);
    tree.add(cell);
    this.#moves++;
    return cell;
  }

  remove(key: string, position: number): void {
    const bytes = this.#bytesOf(key);
    const cell = this.#find(bytes);
    if (cell === NO_CELL) return;
    const tree = this.#trees[partitionOfHash(bytes.hash)]!;
    tree.count(cell, -1);
    tree.remove(cell);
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
    let cell = this.#trees[partitionOfHash(key.hash)]?.chainOf(key.hash) ?? NO_CELL;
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

  /**
   * Those under a leaf, in the order of `digestsAt`. Places count the leaves of the first partition, then
   * those of the second one, and so on.
   */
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
    if ((this.#treeAt(place)?.positions[place % LEAVES] ?? -1) < since) return;
    const cells = this.#cells;
    for (const cell of this.#cellsAt(place))
      if (cells.positionOf(cell) >= since)
        to.rawWords(cells.viewOf(cell), cells.startOf(cell), cells.endOf(cell));
  }

  #treeAt(place: number): Tree | undefined {
    return this.#trees[Math.floor(place / LEAVES)];
  }

  #cellsAt(place: number): number[] {
    return this.#treeAt(place)?.cellsAt(place % LEAVES) ?? [];
  }

  /** Forgets all keys of a partition. */
  drop(partition: number, position: number): void {
    for (let place = partition * LEAVES; place < (partition + 1) * LEAVES; place++)
      for (const cell of this.#cellsAt(place)) this.#cells.release(cell);
    this.size -= this.#trees[partition]?.size ?? 0;
    this.#trees[partition] = undefined;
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
    return Math.max(-1, ...(this.#trees[partition]?.positions ?? []));
  }

  /** Undefined where there never was a key. */
  leafAt(place: number): Sum | undefined {
    const tree = this.#treeAt(place);
    return tree === undefined || tree.positions[place % LEAVES]! < 0 ? undefined : tree.sumAt(place % LEAVES);
  }

  /** The root of the partition's tree. */
  sumOf(partition: number): Sum {
    return this.#trees[partition]?.root() ?? { low: 0, high: 0 };
  }
}
