/**
 * One file of a simulated disk: a buffer (what the program sees) and the list of writes not yet synced,
 * with the bytes they replaced. A power failure leaves one of the file's `CrashStates`, or on `Env` a prefix
 * of those writes, of which the last may be torn at any byte.
 */
import type { DiskDamage } from '../core/cluster.ts';
import { type Corruption, isRepairable } from '../core/faults/corruption/corruption.ts';
import { SECTOR_BYTES } from '../core/faults/corruption/sectors.ts';
import type { Random } from '../core/random.ts';
import { BLOCK_BYTES, type Range, roundedUp, WHOLE_FILE } from './block-map.ts';
import { CrashStates, type FileChange, sectorsOf } from './crash-states.ts';
import { UnwrittenBlocks } from './unwritten-blocks.ts';
import type { Stamp, Writeback } from './writeback.ts';

/** Allocating costs far more than the bytes, and most simulated files stay below this size. */
const CAPACITY_MIN = 1024;
const NO_STAMP: Stamp = { journalMark: 0, timeNs: 0, inPlaceEnd: 0 };

/** A change of one file that is not durable yet. */
interface Pending extends FileChange, Stamp {
  readonly lastWriteBefore: number;
  readonly lastWriteAfter: number;
  /** What was written: taken from the buffer as a crash undoes it, so that writing copies nothing twice. */
  after: Uint8Array;
}

export class Inode {
  #buffer: Uint8Array = NO_BYTES;
  /** The buffer belongs to a disk image, and is copied before its first change. */
  #isShared = false;
  size = 0;
  /** The number of names that refer to it. */
  links = 0;
  #pending: Pending[] = [];
  #changeCount = 0;
  /** The offset of the last complete write. */
  #lastWriteAt = 0;
  /** The range of the latest write, which may have been short or lost since. */
  #latestWriteAt = -1;
  #latestWriteEnd = 0;
  /** The range of the latest complete write among those that reached furthest into the file. */
  furthestWriteAt = 0;
  #furthestWriteEnd = 0;
  /** The size at which the file, complete and synced, was renamed into place. */
  #sealedSize = 0;
  /** Corruptions that have not been repaired, in order. */
  #damages: Corruption[] = [];
  /** Null until a sync fails. */
  #unwritten: UnwrittenBlocks | null = null;
  /** The number of syncs that have failed. Each open file reports a change of it once. */
  errorCount = 0;
  /** Set by the disk of a Node or native program. */
  writeback: Writeback | null = null;
  /** Writes up to this offset need no more space. */
  reservedEnd = 0;

  /** A durable file with this content, which it never modifies. */
  static sharing(content: Uint8Array): Inode {
    const inode = new Inode();
    inode.#buffer = new Uint8Array(content.buffer, content.byteOffset, content.length);
    inode.#isShared = true;
    inode.size = content.length;
    return inode;
  }

  /** `length` bytes from `offset` on, or as many as there are. */
  content(offset = 0, length = this.size): Uint8Array {
    return this.#buffer.slice(offset, Math.min(offset + length, this.size));
  }

  /** Copies from `offset` on into `target`, and returns the number of bytes. */
  read(offset: number, target: Uint8Array): number {
    const bytes = this.#buffer.subarray(offset, Math.min(offset + target.length, this.size));
    target.set(bytes);
    return bytes.length;
  }

  /** Writes that the next sync will make durable: a mark to hand to `synced`. */
  get pendingCount(): number {
    return this.#pending.length;
  }

  /** The smallest size that a power failure can leave. */
  get durableSize(): number {
    return this.#pending.reduce((size, { sizeBefore }) => Math.min(size, sizeBefore), this.size);
  }

  /** `isWhole` is false for a short write on a full disk, which looks like a torn one. */
  write(offset: number, bytes: Uint8Array, isWhole = true): void {
    // As on a real file system, an empty write does not extend the file.
    if (bytes.length === 0) return;
    const end = offset + bytes.length;
    const stamp = this.writeback?.write({ from: offset, to: end }, this.size, this.#changeCount);
    this.#write(offset, bytes, isWhole, stamp ?? NO_STAMP);
  }

  #write(offset: number, bytes: Uint8Array, isWhole: boolean, stamp: Stamp): void {
    const end = offset + bytes.length;
    const lastWriteAfter = isWhole ? offset : this.#lastWriteAt;
    this.#add({
      offset,
      before: offset < this.size ? this.#buffer.slice(offset, Math.min(end, this.size)) : NO_BYTES,
      sizeBefore: this.size,
      length: bytes.length,
      sizeAfter: Math.max(this.size, end),
      lastWriteBefore: this.#lastWriteAt,
      lastWriteAfter,
      after: NO_BYTES,
      journalMark: stamp.journalMark,
      timeNs: stamp.timeNs,
      inPlaceEnd: stamp.inPlaceEnd,
    });
    this.#lastWriteAt = lastWriteAfter;
    this.#latestWriteAt = offset;
    this.#latestWriteEnd = end;
    if (isWhole && end >= this.#furthestWriteEnd) {
      this.furthestWriteAt = offset;
      this.#furthestWriteEnd = end;
    }
    this.#put(offset, bytes);
  }

  resize(size: number): void {
    // Bytes written after a truncation are not part of the sealed content.
    this.#sealedSize = Math.min(this.#sealedSize, size);
    this.#furthestWriteEnd = Math.min(this.#furthestWriteEnd, size);
    if (size <= this.size) this.reservedEnd = 0;
    const isNewSize = size !== this.size && this.#pending.every(({ sizeBefore }) => sizeBefore !== size);
    const stamp = this.writeback?.resize(size, size <= this.size, isNewSize) ?? NO_STAMP;
    this.#add({
      offset: size,
      before: size < this.size ? this.#buffer.slice(size, this.size) : NO_BYTES,
      sizeBefore: this.size,
      length: 0,
      sizeAfter: size,
      lastWriteBefore: this.#lastWriteAt,
      lastWriteAfter: this.#lastWriteAt,
      after: NO_BYTES,
      journalMark: stamp.journalMark,
      timeNs: stamp.timeNs,
      inPlaceEnd: 0,
    });
    this.#setSize(size);
  }

  /** Allocates a range, as `fallocate` does after any change of the size. */
  reserve(range: Range, keepsSize: boolean): void {
    this.reservedEnd = Math.max(this.reservedEnd, range.to);
    this.writeback?.reserve(range, keepsSize ? 0 : range.to, this.#changeCount);
  }

  /** Zeroes a reserved range, and returns the zeros that are within the file. */
  zero(range: Range): Uint8Array {
    const zeros = new Uint8Array(Math.max(0, Math.min(range.to, this.size) - range.from));
    if (zeros.length > 0)
      this.#write(range.from, zeros, false, this.writeback?.zero(range, this.#changeCount + 1) ?? NO_STAMP);
    return zeros;
  }

  #add(change: Pending): void {
    this.#changeCount++;
    // Usually the only one, and pushing onto an empty array reserves room for many.
    if (this.#pending.length === 0) this.#pending = [change];
    else this.#pending.push(change);
  }

  /** The first `count` pending writes are durable from now on. */
  synced(count: number): void {
    if (this.#unwritten !== null) for (const change of this.#pending.slice(0, count)) this.#persist(change);
    if (count === this.#pending.length) this.#pending = [];
    else this.#pending.splice(0, count);
    this.writeback?.synced(this.#firstMark);
  }

  /** The mark before the first pending write. */
  get #firstMark(): number {
    return this.#changeCount - this.#pending.length;
  }

  /** The pages of a range are durable as of the first `count` pending writes. */
  rangeSynced(count: number, range: Range): void {
    if (count === 0 || range.from === range.to) return;
    const pages = pagesOf(range);
    for (const change of this.#unwritten === null ? [] : this.#pending.slice(0, count)) {
      const { from, to } = overlapOf(change, pages);
      if (from < to) this.#unwritten!.delete(from, to - from);
    }
    this.writeback!.flushed(pages, this.#pending[count - 1]!, this.#firstMark + count);
    this.settle();
  }

  /** Forgets the leading writes that have become durable without a sync of the file, or before `beforeNs`. */
  settle(beforeNs = -Infinity): void {
    if (this.writeback === null || this.#pending.length === 0) return;
    const recent = this.#pending.findIndex(({ timeNs }) => timeNs >= beforeNs);
    if (recent !== 0) this.synced(recent < 0 ? this.#pending.length : recent);
    const count = this.writeback.durableCount(this.#pending, this.#firstMark);
    if (count > 0) this.synced(count);
  }

  /** Identifies the writes so far, for `syncUpTo`. Unlike a count, it stays valid when syncs overlap. */
  get mark(): number {
    return this.#changeCount;
  }

  /** Makes the writes before `mark` durable, and returns whether there were any. */
  syncUpTo(mark: number): boolean {
    const count = this.pendingBefore(mark);
    if (count > 0) this.synced(count);
    return count > 0;
  }

  /** The number of pending writes that a sync up to `mark` covers. */
  pendingBefore(mark: number): number {
    return Math.max(0, this.#pending.length - (this.#changeCount - mark));
  }

  /** Whether the first `count` pending changes have data to write back, and not only a size. */
  hasDirtyData(count: number, range: Range = WHOLE_FILE): boolean {
    const pages = pagesOf(range);
    return this.#pending.some((change, i) => {
      const { from, to } = overlapOf(change, pages);
      return i < count && from < to;
    });
  }

  /**
   * The writeback of the first `count` pending writes fails within the pages of `range`, and succeeds
   * elsewhere. The size is metadata and becomes durable, so on the disk an append leaves zeros.
   */
  failSync(count: number, range: Range = WHOLE_FILE): void {
    const onDisk = this.#buffer.slice();
    for (const { offset, before, sizeBefore } of [...this.#pending].reverse())
      onDisk.fill(0, sizeBefore).set(before, offset);
    const flushes = this.writeback?.flushes(this.#firstMark) ?? [];
    const states = flushes.length === 0 ? null : this.crashStates();
    this.#unwritten ??= new UnwrittenBlocks();
    for (const [i, change] of this.#pending.splice(0, count).entries()) {
      const { offset, length, sizeAfter } = change;
      const { from, to } = overlapOf(change, pagesOf(range));
      for (const start of sectorsOf(offset, offset + length)) {
        const isFlushed = flushes.some((each) => each.count > i && each.from <= start && start < each.to);
        const isFailed = !isFlushed && start < to && start + SECTOR_BYTES > from;
        if (isFlushed) onDisk.set(states!.oldest(start).subarray(0, onDisk.length - start), start);
        if (isFailed) this.#unwritten.add(start, 1, onDisk);
        else this.#unwritten.delete(start, 1);
      }
      if (length > 0) continue;
      onDisk.fill(0, sizeAfter);
      this.#unwritten.truncate(sizeAfter);
    }
    this.writeback?.synced(this.#firstMark);
    this.errorCount++;
  }

  get hasUnwrittenBlocks(): boolean {
    return this.#unwritten !== null && this.#unwritten.count > 0;
  }

  /** Drops the file from the page cache, unless it is dirty. Returns the number of bytes that revert. */
  evict(): number {
    if (this.#unwritten === null || this.#pending.length > 0) return 0;
    return this.#unwritten.evict(this.#writable().subarray(0, this.size));
  }

  /** Makes all of the content durable, even that of failed syncs. */
  keepAll(): void {
    this.#unwritten = null;
    this.synced(this.#pending.length);
  }

  #persist({ offset, length, sizeAfter }: Pending): void {
    if (length === 0) this.#unwritten?.truncate(sizeAfter);
    else this.#unwritten?.delete(offset, length);
  }

  /** The states in which a power failure can leave the file, if it keeps no more of the journal. */
  crashStates(): CrashStates<Pending> {
    const writeback = this.writeback!;
    return new CrashStates({
      content: this.#buffer.subarray(0, this.size),
      changes: [...this.#pending],
      flushes: writeback.flushes(this.#firstMark),
      journalMark: writeback.durableMark,
      exposedEnd: (change) => writeback.exposedEnd(change),
    });
  }

  /** A power failure under a Node or native program. Returns the number of bytes lost. */
  crashBySectors(random: Random, loseAllRatio: number, tearsSectors: boolean): number {
    if (this.#pending.length === 0) return this.evict();
    const { size, sectors, lostBytes, intactCount } = this.crashStates().draw(
      random,
      loseAllRatio,
      tearsSectors,
    );
    this.#lastWriteAt = this.#pending[intactCount]?.lastWriteBefore ?? this.#lastWriteAt;
    this.#pending = [];
    this.#setSize(size);
    for (const { start, bytes, isWritten } of sectors) {
      if (start < size) this.#writable().set(bytes.subarray(0, size - start), start);
      if (isWritten) this.#unwritten?.delete(start, 1);
    }
    this.writeback!.crashed(size);
    return lostBytes + this.evict();
  }

  /** A power failure that keeps a prefix of the writes. Returns the number of bytes lost. */
  crash(random: Random, loseAllRatio: number, tearsFirstWrite = false): number {
    const pending = this.#pending;
    this.#pending = [];
    if (pending.length === 0) return this.evict();
    for (let i = pending.length - 1; i >= 0; i--) this.#undo(pending[i]!);
    const losesAll = random.chance(loseAllRatio);
    const kept = losesAll ? 0 : random.int(pending.length + 1);
    for (let i = 0; i < kept; i++) this.#redo(pending[i]!);
    const mayTear = kept > 0 || (tearsFirstWrite && !losesAll);
    const torn = mayTear && kept < pending.length ? this.#tear(pending[kept]!, random) : 0;
    const lost = pending.slice(kept).reduce((sum, each) => sum + each.length, 0);
    return Math.max(0, lost - torn) + this.evict();
  }

  #undo(change: Pending): void {
    change.after = this.#buffer.slice(change.offset, change.offset + change.length);
    this.#setSize(change.sizeBefore);
    this.#writable().set(change.before, change.offset);
    this.#lastWriteAt = change.lastWriteBefore;
  }

  #redo(change: Pending): void {
    this.#persist(change);
    if (change.length === 0) this.#setSize(change.sizeAfter);
    else {
      this.#put(change.offset, change.after);
      this.#lastWriteAt = change.lastWriteAfter;
    }
  }

  /** A write cut short at a sector, or within one: only its first bytes reached the disk. */
  #tear(change: Pending, random: Random): number {
    if (change.length < 2) return 0;
    const anywhere = random.int(change.length);
    const cut = random.chance(0.5) ? anywhere : anywhere - (anywhere % SECTOR_BYTES);
    this.#put(change.offset, change.after.subarray(0, cut));
    this.#unwritten?.delete(change.offset, cut);
    return cut;
  }

  /** The file is renamed into place. If it is synced, its end can no longer be a torn write. */
  seal(): void {
    if (this.#pending.length === 0) this.#sealedSize = this.size;
  }

  /** The rename was lost. */
  unseal(): void {
    this.#sealedSize = 0;
  }

  /**
   * The length of the prefix in which a correct program can detect this corruption. Truncation after the
   * sealed part, or a change within the last write, is indistinguishable from a torn write.
   */
  damageable(damage: DiskDamage): number {
    const sealed = Math.min(this.#sealedSize, this.size);
    return damage === 'truncate' ? sealed : Math.max(sealed, Math.min(this.#lastWriteAt, this.size));
  }

  /** The last complete write. It has no end if a short or torn write has followed it. */
  get lastWrite(): Range {
    const from = this.#lastWriteAt;
    return { from, to: from === this.#latestWriteAt ? this.#latestWriteEnd : Infinity };
  }

  /** Corrupts the file at rest. */
  corrupt(corruption: Corruption): void {
    this.#pending = [];
    if (corruption.after.length === 0) this.#setSize(corruption.offset);
    else this.#put(corruption.offset, corruption.after);
    this.#damages.push(corruption);
  }

  /** Restores the corrupted bytes that have not been overwritten since. */
  repair(): boolean {
    let isRepaired = false;
    for (const corruption of this.#damages.splice(0).reverse()) {
      if (!isRepairable(this, corruption)) continue;
      this.#put(corruption.offset, corruption.before);
      isRepaired = true;
    }
    return isRepaired;
  }

  #put(offset: number, bytes: Uint8Array): void {
    const end = offset + bytes.length;
    if (end > this.#buffer.length) this.#grow(end);
    else if (offset > this.size) this.#writable().fill(0, this.size, offset);
    if (end > this.size) this.size = end;
    this.#writable().set(bytes, offset);
  }

  /** Extends with zeros: the buffer may still hold bytes from before a truncation. */
  #setSize(size: number): void {
    if (size > this.#buffer.length) this.#grow(size);
    else if (size > this.size) this.#writable().fill(0, this.size, size);
    this.size = size;
  }

  #grow(size: number): void {
    const bigger = new Uint8Array(Math.max(size, this.#buffer.length * 2, CAPACITY_MIN));
    if (this.size > 0) bigger.set(this.#buffer.subarray(0, this.size));
    this.#buffer = bigger;
    this.#isShared = false;
  }

  #writable(): Uint8Array {
    if (this.#isShared) this.#buffer = this.#buffer.slice();
    this.#isShared = false;
    return this.#buffer;
  }
}

const NO_BYTES = new Uint8Array(0);

/** Writeback handles whole pages. */
function pagesOf({ from, to }: Range): Range {
  return from === to ? { from, to } : { from: from - (from % BLOCK_BYTES), to: roundedUp(to, BLOCK_BYTES) };
}

function overlapOf({ offset, length }: FileChange, { from, to }: Range): Range {
  return { from: Math.max(offset, from), to: Math.min(offset + length, to) };
}
