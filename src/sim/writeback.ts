/**
 * What of one file's unsynced changes has reached the disk all the same, and how much of the journal a sync
 * of the file commits. Only the files of Node and native programs have this.
 */
import { BLOCK_BYTES, BlockMap, type Range, roundedUp, WHOLE_FILE } from './block-map.ts';
import { type FileChange, type Flush, hasWritten } from './crash-states.ts';
import { COMMIT_INTERVAL_NS, type DataWrite, type Journal } from './journal.ts';

/** Timestamps advance at this rate, and a write that does not change one leaves the inode clean. */
const TICK_NS = 4e6;

export interface JournaledDisk {
  readonly journal: Journal;
  /** Whether the disk is ext4. */
  readonly isJournaled: boolean;
}

/** When and how a change was made. */
export interface Stamp {
  readonly journalMark: number;
  readonly timeNs: number;
  /** The end of its last part in a block that may be on the disk already, or 0. */
  readonly inPlaceEnd: number;
}

/** A flush of the changes before `fileMark`, which holds once the journal is durable up to `journalMark`. */
interface PromisedFlush extends Range {
  readonly fileMark: number;
  readonly journalMark: number;
  readonly size: number;
  readonly possibleSize?: number;
  /** If set, the range also waits for it. */
  readonly write?: DataWrite;
}

export class Writeback {
  readonly #disk: JournaledDisk;
  readonly #journal: Journal;
  #blocks: BlockMap;
  #flushes: PromisedFlush[] = [];
  /** The marks of the latest change of the inode, and of the latest that is needed to read the data. */
  #inodeMark: number;
  #dataMark: number;
  #tick: number;
  /** On `posix`, the journal's mark when ext4 would last have started to write the delayed blocks. */
  #startedMark = -1;

  /** For a file that has just been given its first name. */
  constructor(disk: JournaledDisk, size: number) {
    this.#disk = disk;
    this.#journal = disk.journal;
    this.#blocks = new BlockMap(size);
    this.#inodeMark = this.#dataMark = disk.journal.mark;
    this.#tick = Math.floor(disk.journal.nowNs() / TICK_NS);
  }

  /** The inode has changed in a way that `fdatasync` ignores. */
  touch(): void {
    this.#inodeMark = this.#journal.mark;
  }

  write(range: Range, size: number, fileMark: number): Stamp {
    const [journalMark, timeNs] = [this.#journal.mark, this.#journal.nowNs()];
    const tick = Math.floor(timeNs / TICK_NS);
    if (tick !== this.#tick) this.touch();
    this.#tick = tick;
    return { journalMark, timeNs, inPlaceEnd: this.#blocks.write(range, size, fileMark, journalMark) };
  }

  /** `isNewSize`: the disk cannot have this size already. */
  resize(size: number, isTruncation: boolean, isNewSize: boolean): Stamp {
    if (isTruncation) this.#blocks.truncate(size);
    return this.#changeMetadata(isNewSize);
  }

  /** `size` is the least that the file has from now on. */
  reserve(range: Range, size: number, fileMark: number): void {
    const { journalMark } = this.#changeMetadata(this.#blocks.reserve(range));
    if (size === 0) return;
    if (this.#disk.isJournaled) this.#flushes.push({ from: 0, to: 0, size, fileMark, journalMark });
    // `posix` promises nothing here, but it must allow the size that ext4 can leave.
    else this.#flushes.push({ from: 0, to: 0, size: 0, possibleSize: size, fileMark, journalMark: 0 });
  }

  /** For a reserved range. `fileMark` follows the write of zeros that the stamp is for. */
  zero(range: Range, fileMark: number): Stamp {
    this.#blocks.zero(range);
    const [from, to] = [roundedUp(range.from, BLOCK_BYTES), range.to - (range.to % BLOCK_BYTES)];
    const stamp = this.#changeMetadata(from < to);
    this.#promise({ from, to, size: 0, fileMark, journalMark: stamp.journalMark });
    return stamp;
  }

  /** ext4's `auto_da_alloc`: starts to write the blocks whose allocation is delayed. */
  allocateDelayed(size: number, fileMark: number): void {
    const runs = this.#blocks.delayed();
    if (runs.length > 0 && this.#disk.isJournaled) {
      const write = this.#journal.startDataWrite();
      const journalMark = write.mark;
      this.#dataMark = Math.max(this.#dataMark, this.#blocks.writeBack(WHOLE_FILE, journalMark));
      for (const run of runs)
        this.#promise({ ...run, size: Math.min(size, run.to), fileMark, journalMark, write });
      this.touch();
    } else {
      if (!this.#disk.isJournaled) this.#startedMark = this.#journal.mark;
      this.#blocks.mayStartWriteback();
    }
  }

  /** Starts a sync, and returns the mark up to which ext4 commits the journal for it. */
  startSync(range: Range, isDataOnly: boolean): number {
    this.#dataMark = Math.max(this.#dataMark, this.#blocks.writeBack(range, this.#journal.mark));
    return isDataOnly ? this.#dataMark : Math.max(this.#dataMark, this.#inodeMark);
  }

  /**
   * A synchronous write has made these pages durable. ext4 updates the size on the disk only for an append or
   * an allocation, so an overwrite of an unsynced append can remain beyond it.
   */
  flushed(pages: Range, change: FileChange & Stamp, fileMark: number): void {
    const { offset, length, sizeBefore, sizeAfter, inPlaceEnd } = change;
    const possibleSize = Math.min(sizeAfter, pages.to);
    const size = inPlaceEnd === offset + length && sizeAfter === sizeBefore ? 0 : possibleSize;
    this.#flushes.push({ ...pages, size, possibleSize, fileMark, journalMark: 0 });
  }

  /** The changes before `fileMark` are durable. */
  synced(fileMark: number): void {
    this.#blocks.synced(fileMark);
    if (this.#flushes.length > 0) this.#flushes = this.#flushes.filter((each) => each.fileMark > fileMark);
  }

  /** A power failure has left the file with this size. */
  crashed(size: number): void {
    this.#blocks = new BlockMap(size);
    this.#flushes = [];
  }

  /** Null unless the disk is ext4. */
  get durableMark(): number | null {
    return this.#disk.isJournaled ? this.#journal.durableMark : null;
  }

  /** The flushes that hold now, for a file whose first unsynced change has the mark `firstMark`. */
  flushes(firstMark: number): Flush[] {
    const { durableMark } = this.#journal;
    return this.#flushes
      .filter(({ journalMark, fileMark }) => journalMark <= durableMark && fileMark > firstMark)
      .map(({ from, to, size, possibleSize = size, fileMark, write }) => {
        const hasData = write === undefined || this.#journal.isReadable(write);
        return { from, to: hasData ? to : from, size, possibleSize, count: fileMark - firstMark };
      });
  }

  /** ext4 journals the size of an append to an allocated block at once, so a commit can overtake it. */
  exposedEnd({ offset, length, journalMark, timeNs, inPlaceEnd }: FileChange & Stamp): number {
    const period = (ns: number): number => Math.floor(ns / COMMIT_INTERVAL_NS);
    const mayHaveCommitted =
      journalMark < this.#journal.syncedMark || period(timeNs) < period(this.#journal.nowNs());
    if (!mayHaveCommitted) return 0;
    return journalMark <= this.#startedMark ? offset + length : inPlaceEnd;
  }

  /** The number of leading changes that are durable as a whole. */
  durableCount(changes: readonly FileChange[], firstMark: number): number {
    const flushes = this.flushes(firstMark);
    const durableMark = this.durableMark ?? -1;
    const count = changes.findIndex(({ offset, length, sizeBefore, sizeAfter, journalMark }, i) =>
      length === 0
        ? journalMark > durableMark && !flushes.some((each) => each.count > i && hasWritten(each))
        : !flushes.some(
            ({ count, from, to, size }) =>
              count > i &&
              from <= offset &&
              offset + length <= to &&
              (sizeAfter === sizeBefore || size >= sizeAfter),
          ),
    );
    return count < 0 ? changes.length : count;
  }

  #changeMetadata(isNeededForData: boolean): Stamp {
    const journalMark = this.#disk.isJournaled ? this.#journal.add() : this.#journal.mark;
    this.#blocks.mayStartWriteback();
    this.touch();
    if (isNeededForData) this.#dataMark = journalMark;
    return { journalMark, timeNs: this.#journal.nowNs(), inPlaceEnd: 0 };
  }

  #promise(flush: PromisedFlush): void {
    if (this.#disk.isJournaled) this.#flushes.push(flush);
  }
}
