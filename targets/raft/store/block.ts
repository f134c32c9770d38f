/**
 * A few thousand bytes of entries in the order of their keys, one behind the other without a gap. A change
 * moves what lies behind it, which for so few bytes costs less than any cleverer layout, and leaves nothing
 * to clean up.
 *
 * entry:  length of the key (two bytes) | key | body
 *
 * Beside them lies an index: where each entry ends, and the *head* of its key, which are the four bytes
 * behind those that all keys share. A search compares heads, which lie close together, and then looks at
 * one or two keys: in a large map it is the memory that takes the time (Graefe, "Modern B-Tree Techniques",
 * 2011, section 3.2, "poor man's normalized keys").
 */
import type { Slice } from './slice.ts';

const LENGTH_BYTES = 2;
const HEAD_BYTES = 4;
/** Fields of the index. */
const HEAD = 0;
const END = 1;
const FIELDS = 2;
const ENTRIES_MIN = 8;

export interface BlockOptions {
  /** So many bytes are the most that a block usually has. */
  readonly usualBytes: number;
  /** Keys end in so many bytes that only order those which are equal before them. */
  readonly tail: number;
}

export class Block {
  readonly #options: BlockOptions;
  count = 0;
  #bytes = new Uint8Array(0);
  #index = new Uint32Array(0);
  /** All keys begin with the same bytes, so many at least. */
  #shared = 0;

  constructor(options: BlockOptions) {
    this.#options = options;
  }

  /** Bytes of all entries. */
  get size(): number {
    return this.#start(this.count);
  }

  #start(place: number): number {
    return place === 0 ? 0 : this.#index[FIELDS * (place - 1) + END]!;
  }

  #keyLength(start: number): number {
    return this.#bytes[start]! + 256 * this.#bytes[start + 1]!;
  }

  key(place: number, into: Slice): Slice {
    const start = this.#start(place);
    const from = start + LENGTH_BYTES;
    return into.set(this.#bytes, from, from + this.#keyLength(start));
  }

  body(place: number, into: Slice): Slice {
    const start = this.#start(place);
    return into.set(this.#bytes, start + LENGTH_BYTES + this.#keyLength(start), this.#start(place + 1));
  }

  // ---- searching --------------------------------------------------------------------------------

  /** Place of the entry with this key, or `~place` of where it would be. */
  search(key: Slice): number {
    if (this.count === 0) return ~0;
    const head = headOf(key.bytes, key.start + this.#shared, key.end - this.#options.tail);
    const first = this.#firstWithHead(head);
    const outside = this.#compareShared(key, Math.min(first, this.count - 1));
    if (outside !== 0) return outside < 0 ? ~0 : ~this.count;
    let low = first;
    let high = this.#hasHead(first, head) ? this.#firstWithHead(head + 1) : first;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const order = this.#compareRest(key, middle);
      if (order === 0) return middle;
      if (order > 0) low = middle + 1;
      else high = middle;
    }
    return ~low;
  }

  /** The first place whose head is not smaller. */
  #firstWithHead(head: number): number {
    const index = this.#index;
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (index[FIELDS * middle + HEAD]! < head) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #hasHead(place: number, head: number): boolean {
    return place < this.count && this.#index[FIELDS * place + HEAD] === head;
  }

  /** Compares the bytes that all keys of the block share: 0 where the key has them too. */
  #compareShared({ bytes, start, end }: Slice, place: number): number {
    const own = this.#start(place) + LENGTH_BYTES;
    const length = end - start - this.#options.tail;
    for (let i = 0; i < this.#shared; i++) {
      const difference = i < length ? bytes[start + i]! - this.#bytes[own + i]! : -1;
      if (difference !== 0) return difference;
    }
    return 0;
  }

  /** Compares what comes behind the shared bytes: first without the tails, then these. */
  #compareRest({ bytes, start, end }: Slice, place: number): number {
    const { tail } = this.#options;
    const entry = this.#start(place);
    const own = entry + LENGTH_BYTES;
    const ownLength = this.#keyLength(entry) - tail;
    const length = end - start - tail;
    const shorter = ownLength < length ? ownLength : length;
    for (let i = this.#shared; i < shorter; i++) {
      const difference = bytes[start + i]! - this.#bytes[own + i]!;
      if (difference !== 0) return difference;
    }
    if (length !== ownLength) return length - ownLength;
    for (let i = length; i < length + tail; i++) {
      const difference = bytes[start + i]! - this.#bytes[own + i]!;
      if (difference !== 0) return difference;
    }
    return 0;
  }

  // ---- changing ---------------------------------------------------------------------------------

  insert(place: number, key: Slice, body: Slice): void {
    const start = this.#start(place);
    const bodyStart = start + LENGTH_BYTES + key.length;
    this.#shift(place, start, bodyStart + body.length - start);
    if (FIELDS * this.count === this.#index.length) this.#growIndex(2 * this.count);
    this.#index.copyWithin(FIELDS * (place + 1), FIELDS * place, FIELDS * this.count);
    this.#index[FIELDS * place + END] = bodyStart + body.length;
    this.count++;
    const bytes = this.#bytes;
    bytes[start] = key.length;
    bytes[start + 1] = key.length >>> 8;
    key.writeTo(bytes, start + LENGTH_BYTES);
    body.writeTo(bytes, bodyStart);
    this.#head(place);
  }

  /** Gives a new key its head. Where it has less in common with the others, they all get new ones. */
  #head(place: number): void {
    const shared = this.count === 1 ? Number.POSITIVE_INFINITY : this.#shared;
    const common = this.#commonLength(place, place === 0 ? this.count - 1 : 0, shared);
    if (common === this.#shared) this.#index[FIELDS * place + HEAD] = this.#headAt(place);
    else this.#headAll(common);
  }

  #headAt(place: number): number {
    const start = this.#start(place);
    const from = start + LENGTH_BYTES;
    return headOf(this.#bytes, from + this.#shared, from + this.#keyLength(start) - this.#options.tail);
  }

  #headAll(shared: number): void {
    this.#shared = shared;
    for (let place = 0; place < this.count; place++) this.#index[FIELDS * place + HEAD] = this.#headAt(place);
  }

  /** How many bytes two keys have in common at the beginning, at the most so many. */
  #commonLength(one: number, other: number, max: number): number {
    const bytes = this.#bytes;
    const a = this.#start(one);
    const b = this.#start(other);
    const length = Math.min(max, Math.min(this.#keyLength(a), this.#keyLength(b)) - this.#options.tail);
    let common = 0;
    while (common < length && bytes[a + LENGTH_BYTES + common] === bytes[b + LENGTH_BYTES + common]) common++;
    return common;
  }

  replace(place: number, body: Slice): void {
    const start = this.#start(place);
    const bodyStart = start + LENGTH_BYTES + this.#keyLength(start);
    const end = this.#start(place + 1);
    const delta = bodyStart + body.length - end;
    if (delta !== 0) this.#shift(place, end, delta);
    body.writeTo(this.#bytes, bodyStart);
  }

  remove(place: number, count = 1): void {
    const end = this.#start(place + count);
    this.#shift(place + count, end, this.#start(place) - end);
    this.#index.copyWithin(FIELDS * place, FIELDS * (place + count), FIELDS * this.count);
    this.count -= count;
  }

  /** Moves the bytes from `at` on; the entries from `place` on end elsewhere then. */
  #shift(place: number, at: number, delta: number): void {
    const { size } = this;
    if (size + delta > this.#bytes.length) this.#grow(size + delta);
    if (at < size) this.#bytes.copyWithin(at + delta, at, size);
    const index = this.#index;
    for (let i = FIELDS * place + END; i < FIELDS * this.count; i += FIELDS) index[i]! += delta;
  }

  /**
   * Doubles the room of a small block, and gives a large one a little more: most of the memory is in these.
   */
  #grow(needed: number): void {
    this.#resize(Math.ceil(needed * (needed > this.#options.usualBytes / 4 ? 1.25 : 2)));
  }

  #resize(bytes: number): void {
    const old = this.#bytes;
    this.#bytes = new Uint8Array(bytes);
    this.#bytes.set(old.length > bytes ? old.subarray(0, bytes) : old);
  }

  #growIndex(entries: number): void {
    const old = this.#index;
    this.#index = new Uint32Array(FIELDS * Math.max(ENTRIES_MIN, entries));
    this.#index.set(old);
  }

  // ---- moving -----------------------------------------------------------------------------------

  /** Makes room for all that it will hold, as entries come in order: about as many as another one has. */
  reserve({ count }: Block): void {
    if (this.#bytes.length < this.#options.usualBytes) this.#resize(this.#options.usualBytes);
    if (this.#index.length <= FIELDS * count) this.#growIndex(count + 2);
  }

  /** Puts entries into an empty block, as they lie in this one; `ends` says where each ends. */
  fill(bytes: Uint8Array<ArrayBuffer>, ends: readonly number[]): void {
    this.#bytes = bytes;
    this.#growIndex(ends.length);
    for (let i = 0; i < ends.length; i++) this.#index[FIELDS * i + END] = ends[i]!;
    this.count = ends.length;
    this.#headAnew();
  }

  /** The first place at which half of the bytes lie before it. */
  middle(): number {
    const half = this.size / 2;
    let place = 1;
    while (place < this.count - 1 && this.#start(place) < half) place++;
    return place;
  }

  /** Moves the entries from `place` on to the end of the other one. */
  moveTo(other: Block, place = 0): void {
    const start = this.#start(place);
    const { size } = other;
    const moved = this.#bytes.subarray(start, this.size);
    if (size + moved.length > other.#bytes.length) other.#resize(size + moved.length);
    other.#bytes.set(moved, size);
    const count = this.count - place;
    if (FIELDS * (other.count + count) > other.#index.length) other.#growIndex(other.count + count);
    for (let i = place; i < this.count; i++)
      other.#index[FIELDS * other.count++ + END] = this.#start(i + 1) - start + size;
    this.count = place;
    this.#resize(start);
    this.#headAnew();
    other.#headAnew();
  }

  /** Finds out what the keys have in common, after many have come or gone. */
  #headAnew(): void {
    if (this.count > 0) this.#headAll(this.#commonLength(0, this.count - 1, Number.POSITIVE_INFINITY));
  }
}

/** Four bytes as a number, so that it orders as they do; 0 where the text is over. */
function headOf(bytes: Uint8Array, at: number, end: number): number {
  if (at + HEAD_BYTES <= end)
    return ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0;
  let head = 0;
  for (let i = 0; i < HEAD_BYTES; i++) head = 256 * head + (at + i < end ? bytes[at + i]! : 0);
  return head;
}
