/**
 * Which blocks of one file ext4 has allocated. That decides whether a sync of the file needs the journal, and
 * what a rename writes back.
 */

/** The default size of a block of ext4, and that of a page. */
export const BLOCK_BYTES = 4096;

const STATE = { HOLE: 0, RESERVED: 1, WRITTEN: 2 } as const;

export interface Range {
  readonly from: number;
  readonly to: number;
}

export const WHOLE_FILE: Range = { from: 0, to: Infinity };

/** A block whose data cannot be read back after a crash without a change of metadata. */
interface DirtyBlock {
  /** Writeback allocates the block, marks it as initialized, or does neither if only the size has grown. */
  needs: 'allocation' | 'conversion' | 'size';
  /** The first byte written. */
  readonly offset: number;
  /** The file's mark before the write, and that of the journal. */
  readonly fileMark: number;
  readonly journalMark: number;
  /** The block's writeback may have begun. */
  isStarted: boolean;
}

export function roundedUp(bytes: number, unitBytes: number): number {
  return Math.ceil(bytes / unitBytes) * unitBytes;
}

export class BlockMap {
  #states: Uint8Array;
  readonly #dirty = new Map<number, DirtyBlock>();

  /** The file's first `size` bytes are on the disk. */
  constructor(size: number) {
    this.#states = new Uint8Array(Math.ceil(size / BLOCK_BYTES)).fill(STATE.WRITTEN);
  }

  /** Returns the end of the write's last part in a block that may be on the disk already, or 0. */
  write({ from, to }: Range, size: number, fileMark: number, journalMark: number): number {
    let inPlaceEnd = 0;
    for (let block = Math.floor(from / BLOCK_BYTES), count = this.#cover(to); block < count; block++) {
      const state = this.#states[block];
      if (state === STATE.WRITTEN) {
        if (this.#dirty.get(block)?.isStarted === false) continue;
        inPlaceEnd = Math.min(to, (block + 1) * BLOCK_BYTES);
        if (inPlaceEnd <= size) continue;
      }
      const needs = state === STATE.HOLE ? 'allocation' : state === STATE.RESERVED ? 'conversion' : 'size';
      const offset = Math.max(from, block * BLOCK_BYTES);
      this.#dirty.set(block, { needs, offset, fileMark, journalMark, isStarted: needs === 'size' });
      this.#states[block] = STATE.WRITTEN;
    }
    return inPlaceEnd;
  }

  /** Allocates the holes of a range, and returns whether it had any. */
  reserve({ from, to }: Range): boolean {
    let hasHoles = false;
    for (let block = Math.floor(from / BLOCK_BYTES), end = this.#cover(to); block < end; block++) {
      const dirty = this.#dirty.get(block);
      if (dirty?.needs === 'allocation') dirty.needs = 'conversion';
      if (this.#states[block] !== STATE.HOLE) continue;
      this.#states[block] = STATE.RESERVED;
      hasHoles = true;
    }
    return hasHoles;
  }

  /** The whole blocks of a reserved range lose their data. */
  zero({ from, to }: Range): void {
    for (let block = Math.ceil(from / BLOCK_BYTES); block < Math.floor(to / BLOCK_BYTES); block++) {
      this.#states[block] = STATE.RESERVED;
      this.#dirty.delete(block);
    }
  }

  truncate(size: number): void {
    this.#states.fill(STATE.HOLE, Math.ceil(size / BLOCK_BYTES));
    for (const [block, { offset }] of this.#dirty) if (offset >= size) this.#dirty.delete(block);
  }

  /** The runs of blocks whose allocation is delayed, in order. */
  delayed(): Range[] {
    const blocks = [...this.#dirty].flatMap(([block, { needs }]) => (needs === 'allocation' ? [block] : []));
    const runs: { from: number; to: number }[] = [];
    for (const block of blocks.sort((a, b) => a - b)) {
      const [last, from] = [runs.at(-1), block * BLOCK_BYTES];
      if (last?.to === from) last.to += BLOCK_BYTES;
      else runs.push({ from, to: from + BLOCK_BYTES });
    }
    return runs;
  }

  /** Linux may write back more than a call requires. */
  mayStartWriteback(): void {
    for (const dirty of this.#dirty.values()) dirty.isStarted = true;
  }

  /** Writes back a range while the journal is at `journalMark`. Returns the mark that the data depends on. */
  writeBack({ from, to }: Range, journalMark: number): number {
    let needed = 0;
    for (const [block, dirty] of this.#dirty) {
      if ((block + 1) * BLOCK_BYTES > from && block * BLOCK_BYTES < to) {
        needed = Math.max(needed, dirty.isStarted ? dirty.journalMark : journalMark);
        this.#dirty.delete(block);
      } else dirty.isStarted = true;
    }
    return needed;
  }

  /** The changes before `fileMark` are durable. */
  synced(fileMark: number): void {
    for (const [block, dirty] of this.#dirty) if (dirty.fileMark < fileMark) this.#dirty.delete(block);
  }

  /** Makes room for the blocks before `end`, and returns their number. */
  #cover(end: number): number {
    const count = Math.ceil(end / BLOCK_BYTES);
    if (count > this.#states.length) {
      const bigger = new Uint8Array(2 * count);
      bigger.set(this.#states);
      this.#states = bigger;
    }
    return count;
  }
}
