/**
 * A table: an immutable file of blocks, each in a checksummed part (`part-writer.ts`). Its index and filter
 * are not stored. They are built while it is written, or while it is verified after a restart.
 */
import { hashString } from '../../../core/random.ts';
import type { Disk } from '../../disk.ts';
import { Reader } from '../../wire/reader.ts';
import { utf8Of } from '../../wire/utf8.ts';
import { PartReader } from '../checkpoints/part-reader.ts';
import { PART_HEADER_BYTES } from '../checkpoints/part-writer.ts';
import { crc32 } from '../crc32.ts';
import { numberedFile } from '../numbered-file.ts';
import { findInBlock, keysOf, takeValue, type Value } from './block.ts';
import { BloomFilter } from './bloom-filter.ts';
import type { Cursor } from './merge.ts';

/** What the manifest records of a table. */
export interface TableFile {
  readonly number: number;
  readonly bytes: number;
  /** The checksum of its last part, which covers all. */
  readonly sum: number;
  readonly count: number;
}

export interface TableHost {
  readonly disk: Disk;
  readonly name: string;
  /** The operation that found the damage does not call back. */
  onDamage(why: string): void;
}

const PAGE_BLOCKS = 4;
/** Three array slots and a string header. */
const INDEX_ENTRY_BYTES = 48;

export class Table implements TableFile {
  readonly number: number;
  readonly file: string;
  sum = 0;
  count = 0;
  memoryBytes: number;
  readonly #host: TableHost;
  readonly #filter: BloomFilter;
  /** By block. The checksums are held here, so that a block of another time or position is noticed too. */
  readonly #firstKeys: string[] = [];
  readonly #sums: number[] = [];
  /** Where each part starts, and where the last one ends. */
  readonly #offsets = [0];
  /** The lookups that wait for each block in flight. */
  readonly #waiting = new Map<number, ((block: Uint8Array) => void)[]>();
  /** The manifest is the first user. */
  #users = 1;

  constructor(host: TableHost, number: number, capacity: number) {
    this.#host = host;
    this.number = number;
    this.file = numberedFile(host.name, number);
    this.#filter = new BloomFilter(capacity);
    this.memoryBytes = this.#filter.memoryBytes;
  }

  /** Reads and verifies the whole file. */
  static open(host: TableHost, { number, bytes, sum, count }: TableFile, done: (table: Table) => void): void {
    const table = new Table(host, number, count);
    table.sum = sum;
    new PartReader(
      host.disk,
      { file: table.file, bytes, sum },
      {
        take: (block) => table.index(block, keysOf(block)),
        done: (error) => (error === null ? done(table) : host.onDamage(error.message)),
      },
    ).read();
  }

  get bytes(): number {
    return this.#offsets.at(-1)!;
  }

  get blockCount(): number {
    return this.#sums.length;
  }

  /** Records the file's next block. */
  index(block: Uint8Array, keys: readonly string[]): void {
    for (const key of keys) this.#filter.add(hashString(key));
    this.count += keys.length;
    this.#firstKeys.push(keys[0]!);
    this.#sums.push(crc32(block));
    this.#offsets.push(this.bytes + PART_HEADER_BYTES + block.length);
    this.memoryBytes += INDEX_ENTRY_BYTES + keys[0]!.length;
  }

  mayContain(hash: number): boolean {
    return this.#filter.mayContain(hash);
  }

  /** Undefined if the table has no entry for the key. */
  get(key: string, done: (value: Value | undefined) => void): void {
    const number = this.#blockOf(key);
    const find = (block: Uint8Array) => done(findInBlock(block, utf8Of(key)));
    const others = this.#waiting.get(number);
    if (others !== undefined) {
      others.push(find);
      return;
    }
    const waiting = [find];
    this.#waiting.set(number, waiting);
    this.readBlocks(number, number + 1, ([block]) => {
      this.#waiting.delete(number);
      for (const each of waiting) each(block!);
    });
  }

  /** The last block that starts at or before the key, or else the first. */
  #blockOf(key: string): number {
    let [low, high] = [0, this.blockCount - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.#firstKeys[middle]! <= key) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  readBlocks(from: number, to: number, done: (blocks: Uint8Array[]) => void): void {
    const { disk, onDamage } = this.#host;
    const offsets = this.#offsets;
    const start = offsets[from]!;
    disk.readPart(this.file, start, offsets[to]! - start, (error, range) => {
      const blocks: Uint8Array[] = [];
      for (let i = from; i < to; i++)
        blocks.push(range.subarray(offsets[i]! + PART_HEADER_BYTES - start, offsets[i + 1]! - start));
      const damaged = blocks.findIndex((block, i) => crc32(block) !== this.#sums[from + i]);
      if (error !== null) onDamage(`${this.file} cannot be read (${error})`);
      else if (damaged >= 0) onDamage(`${this.file} is damaged in the block at ${offsets[from + damaged]}`);
      else done(blocks);
    });
  }

  cursor(from: string): Cursor {
    return new TableCursor(this.retain(), this.#blockOf(from), from);
  }

  retain(): this {
    this.#users++;
    return this;
  }

  /** The last user removes the file. If that fails, it is removed when the store is next opened. */
  release(): void {
    if (--this.#users === 0) this.#host.disk.remove(this.file);
  }
}

class TableCursor implements Cursor {
  key: string | null = null;
  value: Value = null;
  readonly #table: Table;
  readonly #from: string;
  #nextBlock: number;
  /** The rest of the page. The reader is in its first block. */
  #blocks: Uint8Array[] = [];
  #reader = new Reader(new Uint8Array(0));
  #isClosed = false;

  constructor(table: Table, block: number, from: string) {
    this.#table = table;
    this.#nextBlock = block;
    this.#from = from;
  }

  get hasNextPage(): boolean {
    return this.#nextBlock < this.#table.blockCount;
  }

  advance(): void {
    if (this.#reader.remaining === 0) {
      this.#blocks.shift();
      this.key = null;
      if (this.#blocks.length === 0) return;
      this.#reader = new Reader(this.#blocks[0]!);
    }
    this.key = this.#reader.newString();
    this.value = takeValue(this.#reader, this.#blocks[0]!);
  }

  readPage(done: () => void): void {
    const to = Math.min(this.#table.blockCount, this.#nextBlock + PAGE_BLOCKS);
    this.#table.readBlocks(this.#nextBlock, to, (blocks) => {
      this.#nextBlock = to;
      this.#blocks = blocks;
      this.#reader = new Reader(blocks[0]!);
      do this.advance();
      while (this.key !== null && this.key < this.#from);
      done();
    });
  }

  close(): void {
    if (!this.#isClosed) this.#table.release();
    this.#isClosed = true;
  }
}
