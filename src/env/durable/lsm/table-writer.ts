/** Writes a merge to a new table, piece by piece, so that it need not fit in memory. */
import type { Disk } from '../../disk.ts';
import { Writer } from '../../wire/writer.ts';
import { PartWriter } from '../checkpoints/part-writer.ts';
import { inOrder } from '../in-order.ts';
import type { Persistence } from '../persistence.ts';
import { writeEnd } from '../replace-file.ts';
import { appendValue, type Value } from './block.ts';
import type { Merge } from './merge.ts';
import type { Table } from './table.ts';

const WRITE_BLOCKS = 8;

export interface TableWriterOptions {
  readonly disk: Disk;
  readonly persistence: Persistence;
  readonly blockBytes: number;
  /** False if no older table remains in which a tombstone could hide an entry. */
  readonly keepsTombstones: boolean;
}

export class TableWriter {
  readonly #table: Table;
  readonly #options: TableWriterOptions;
  readonly #parts = new PartWriter(0);
  readonly #block = new Writer();
  #keys: string[] = [];

  constructor(table: Table, options: TableWriterOptions) {
    this.#table = table;
    this.#options = options;
  }

  /** Calls back once the file is durable. A table without entries gets no file. */
  write(merge: Merge, done: () => void): void {
    merge.step(this.#add, (isEnd) => {
      const next = () => this.write(merge, done);
      if (isEnd) this.#end(done);
      else if (this.#parts.size < WRITE_BLOCKS * this.#options.blockBytes) next();
      else {
        const { disk, persistence } = this.#options;
        const { file, offset, bytes } = this.#takeParts();
        persistence.persist('write', (callback) => disk.write(file, offset, bytes, callback), next);
      }
    });
  }

  readonly #add = (key: string, value: Value): void => {
    if (value === null && !this.#options.keepsTombstones) return;
    this.#keys.push(key);
    appendValue(value, this.#block.string(key));
    if (this.#block.length >= this.#options.blockBytes) this.#endBlock();
  };

  #endBlock(): void {
    const block = this.#block.bytesView();
    this.#parts.add(block);
    this.#table.index(block, this.#keys);
    this.#table.sum = this.#parts.sum;
    this.#block.length = 0;
    this.#keys = [];
  }

  #takeParts(): { readonly file: string; readonly offset: number; readonly bytes: Uint8Array } {
    const bytes = this.#parts.take();
    return { file: this.#table.file, offset: this.#table.bytes - bytes.length, bytes };
  }

  #end(done: () => void): void {
    if (this.#keys.length > 0) this.#endBlock();
    if (this.#table.count === 0) {
      done();
      return;
    }
    const { disk, persistence } = this.#options;
    const end = this.#takeParts();
    persistence.persist(
      'sync',
      (callback) => inOrder([(next) => writeEnd(disk, end, next), (next) => disk.syncDir(next)], callback),
      done,
    );
  }
}
