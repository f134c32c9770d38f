/**
 * The blocks of one file whose writeback has failed. Linux marks them clean, so reads see the new content
 * and no sync writes it, while the disk has the old content. Writing to such a block makes it dirty again.
 */
import { SECTOR_BYTES } from '../core/faults/corruption/sectors.ts';

export class UnwrittenBlocks {
  /** What the disk has, by the block's offset. */
  readonly #onDisk = new Map<number, Uint8Array>();

  get count(): number {
    return this.#onDisk.size;
  }

  /** This range has not reached the disk, which still has `content` for the file. */
  add(offset: number, length: number, content: Uint8Array): void {
    for (const start of blocksOf(offset, length)) {
      if (this.#onDisk.has(start)) continue;
      const block = new Uint8Array(SECTOR_BYTES);
      block.set(content.subarray(start, start + SECTOR_BYTES));
      this.#onDisk.set(start, block);
    }
  }

  /** The blocks of this range have been written back, whole. */
  delete(offset: number, length: number): void {
    for (const start of blocksOf(offset, length)) this.#onDisk.delete(start);
  }

  truncate(size: number): void {
    for (const [start, block] of this.#onDisk) {
      if (start >= size) this.#onDisk.delete(start);
      else block.fill(0, size - start);
    }
  }

  /** Replaces the cached blocks with the disk's. Returns the number of bytes that change. */
  evict(cached: Uint8Array): number {
    let changed = 0;
    for (const [start, block] of this.#onDisk) {
      const target = cached.subarray(start, start + SECTOR_BYTES);
      changed += target.filter((byte, i) => byte !== block[i]).length;
      target.set(block.subarray(0, target.length));
    }
    this.#onDisk.clear();
    return changed;
  }
}

function* blocksOf(offset: number, length: number): Generator<number> {
  if (length === 0) return;
  for (let at = offset - (offset % SECTOR_BYTES); at < offset + length; at += SECTOR_BYTES) yield at;
}
