/**
 * The states in which a power failure can leave one file. Its size is one that it has had, or a sector
 * boundary within an append. Each sector is as it was at some moment since it last reached the disk.
 * docs/reference/disk-model.md states the rules. Their sources in Linux are:
 *
 * - `Documentation/admin-guide/ext4.rst`, for `data=ordered`, `auto_da_alloc` and the commit interval.
 * - `fs/sync.c` and `ext4_sync_file`, for what a sync makes durable; `generic_write_sync` for `O_DSYNC`.
 * - `fs/ext4/namei.c`, for `O_TMPFILE`, and for the renames that call `ext4_alloc_da_blocks`.
 *
 * Atomic sectors are an assumption about the device. The states with zeros, and the sizes after `fallocate`
 * or a synchronous overwrite, were observed on a real image by test/conformance/disk.
 */
import { SECTOR_BYTES } from '../core/faults/corruption/sectors.ts';
import type { Random } from '../core/random.ts';
import { BLOCK_BYTES, roundedUp } from './block-map.ts';

/** A write or a change of size that is not known to be durable. */
export interface FileChange {
  readonly offset: number;
  /** The overwritten bytes, up to the old end of the file. */
  readonly before: Uint8Array;
  readonly sizeBefore: number;
  /** Bytes written; 0 for a change of size. */
  readonly length: number;
  readonly sizeAfter: number;
  /** The file's size can reach the disk only with the journal up to this mark. */
  readonly journalMark: number;
}

/** Of the first `count` changes, the disk has the range from `from` to `to`, and at least this size. */
export interface Flush {
  readonly count: number;
  readonly from: number;
  readonly to: number;
  readonly size: number;
  /** The flush may have made this size durable, without the data outside its range. */
  readonly possibleSize: number;
}

/** A flush that has written nothing only makes its size possible, and keeps no earlier truncation. */
export function hasWritten({ from, to, size }: Flush): boolean {
  return from < to || size > 0;
}

export interface UnsyncedFile<Change extends FileChange> {
  /** What the program sees. */
  readonly content: Uint8Array;
  readonly changes: readonly Change[];
  readonly flushes: readonly Flush[];
  /** The disk has the journal up to this mark and no further. Null if no journal orders sizes. */
  readonly journalMark: number | null;
  /** Up to where this write can have extended the size on the disk before its data has arrived. */
  exposedEnd(change: Change): number;
}

/** The metadata that survives: that of the first `kept` changes, and perhaps a part of the next append. */
export interface SizeState {
  readonly kept: number;
  readonly size: number;
  /** The appends beyond this offset have their data. */
  readonly orderedFrom: number;
  /** The index of the last change of size that is kept, or -1. */
  readonly lastResize: number;
}

export interface SectorState {
  readonly start: number;
  readonly bytes: Uint8Array;
  /** Whether the disk has received it since the first change. */
  readonly isWritten: boolean;
}

export interface CrashState {
  readonly size: number;
  /** The sectors that a change has touched. */
  readonly sectors: readonly SectorState[];
  /** The written bytes that are gone, or differ from what the program last saw. */
  readonly lostBytes: number;
  /** The number of leading changes that survive whole. */
  readonly intactCount: number;
}

export class CrashStates<Change extends FileChange = FileChange> {
  readonly #file: UnsyncedFile<Change>;
  readonly #changes: readonly Change[];
  /** The indexes of the changes that touch each sector, by its offset. */
  readonly #touching = new Map<number, number[]>();
  /** The number of changes that flushes have brought to the disk, by a sector's offset. */
  readonly #flushed = new Map<number, number>();
  /** The bounds of `SizeState.kept`. */
  readonly #keptMin: number;
  readonly #keptMax: number;

  constructor(file: UnsyncedFile<Change>) {
    const { changes, flushes, journalMark } = file;
    this.#file = file;
    this.#changes = changes;
    for (const [i, change] of changes.entries())
      for (const start of sectorsOf(change.offset, endOf(change))) {
        const indexes = this.#touching.get(start);
        if (indexes === undefined) this.#touching.set(start, [i]);
        else indexes.push(i);
      }
    for (const { count, from, to } of flushes)
      for (const start of sectorsOf(from, to))
        this.#flushed.set(start, Math.max(count, this.#flushed.get(start) ?? 0));
    const flushedCount = flushes.filter(hasWritten).reduce((most, { count }) => Math.max(most, count), 0);
    const isCommitted = (change: Change): boolean =>
      journalMark !== null && change.journalMark <= journalMark;
    this.#keptMin =
      1 + changes.findLastIndex((each, i) => each.length === 0 && (i < flushedCount || isCommitted(each)));
    const firstLost = changes.findIndex(
      (each, i) =>
        journalMark !== null &&
        i >= this.#keptMin &&
        !isCommitted(each) &&
        (each.length === 0 || each.sizeAfter > each.sizeBefore),
    );
    this.#keptMax = firstLost < 0 ? changes.length : firstLost;
  }

  /** Every state of the metadata. */
  *sizes(): Generator<SizeState> {
    for (let kept = this.#keptMin; kept <= this.#keptMax; kept++)
      for (const cut of this.#cutsOf(kept))
        for (const flush of [undefined, ...this.#file.flushes]) yield this.#sizeState(kept, cut, flush);
  }

  /** Every content of the sector at `start`, oldest first. */
  contents(state: SizeState, start: number): Uint8Array[] {
    return this.#versions(state, start).map((version) => this.#content(state, start, version));
  }

  /** The sector at `start` as the disk has it for certain. */
  oldest(start: number): Uint8Array {
    return this.#cached(start, this.#flushed.get(start) ?? 0);
  }

  /** The disk keeps nothing that it may lose, or the changes up to one that is torn, or arbitrary sectors. */
  draw(random: Random, loseAllRatio: number, tearsSectors: boolean): CrashState {
    const changes = this.#changes;
    const losesAll = random.chance(loseAllRatio);
    const drawn = losesAll ? 0 : random.int(changes.length + 1);
    const kept = Math.min(Math.max(drawn, this.#keptMin), this.#keptMax);
    const lostResize = changes.findIndex(({ length }, i) => length === 0 && i >= kept);
    const prefix = lostResize < 0 ? drawn : Math.min(drawn, lostResize);
    const cut = losesAll ? 0 : this.#drawCut(prefix, random, tearsSectors);
    const isScattered = !losesAll && random.chance(0.5);
    const flush = isScattered ? random.pick([undefined, ...this.#file.flushes]) : undefined;
    const state = this.#sizeState(kept, prefix === kept ? cut : 0, flush);
    const sectors: SectorState[] = [];
    let [lostBytes, intactCount] = [0, kept];
    for (const [start, indexes] of this.#touching) {
      const versions = this.#versions(state, start);
      const wanted = start + SECTOR_BYTES <= cut ? prefix + 1 : prefix;
      const version = isScattered
        ? random.pick(versions)
        : (versions.findLast((each) => each <= wanted) ?? versions[0]!);
      const bytes = this.#content(state, start, version);
      if (cut > start && cut < start + SECTOR_BYTES && version <= prefix && versions.includes(prefix + 1))
        bytes.set(this.#content(state, start, prefix + 1).subarray(0, cut - start));
      sectors.push({ start, bytes, isWritten: version > indexes[0]! });
      const isLost = new Uint8Array(SECTOR_BYTES);
      for (const i of indexes) {
        const { offset, length } = changes[i]!;
        const survivingEnd = i >= version ? 0 : i >= kept ? state.size : Infinity;
        const [from, to] = [
          Math.max(offset, start, survivingEnd),
          Math.min(offset + length, start + SECTOR_BYTES),
        ];
        if (from >= to) continue;
        isLost.fill(1, from - start, to - start);
        intactCount = Math.min(intactCount, i);
      }
      const seen = this.#file.content.subarray(start, start + SECTOR_BYTES);
      for (let at = 0; at < seen.length; at++)
        if (isLost[at] === 1 && (start + at >= state.size || bytes[at] !== seen[at])) lostBytes++;
    }
    return { size: state.size, sectors, lostBytes, intactCount };
  }

  #drawCut(index: number, random: Random, tearsSectors: boolean): number {
    const { offset = 0, length = 0 } = this.#changes[index] ?? {};
    return tearsSectors && length > 0 ? offset + random.int(length) : random.pick(this.#cutsOf(index));
  }

  /** Where a write can end early; 0 stands for none of it. */
  #cutsOf(index: number): number[] {
    const { offset = 0, length = 0 } = this.#changes[index] ?? {};
    return [0, ...sectorsOf(offset, offset + length).slice(1)];
  }

  /** `generous` is a flush whose possible size has become durable. */
  #sizeState(kept: number, cut: number, generous: Flush | undefined): SizeState {
    const changes = this.#changes;
    const lastResize = changes.findLastIndex(({ length }, i) => length === 0 && i < kept);
    let orderedFrom = changes[lastResize]?.sizeAfter ?? 0;
    for (const flush of this.#file.flushes)
      if (flush.count > lastResize)
        orderedFrom = Math.max(orderedFrom, flush === generous ? flush.possibleSize : flush.size);
    const next = changes[kept];
    const torn = kept < this.#keptMax && cut > next!.offset ? cut : 0;
    for (const change of changes.slice(lastResize + 1, kept + 1)) {
      const exposed = Math.min(this.#file.exposedEnd(change), change === next ? torn : Infinity);
      if (exposed > change.sizeBefore) orderedFrom = Math.max(orderedFrom, exposed);
    }
    const size = Math.max(next?.sizeBefore ?? this.#file.content.length, orderedFrom, torn);
    return { kept, size, orderedFrom, lastResize };
  }

  /** A version of a sector is the number of changes that had been made when the disk received it. */
  #versions({ kept, size, orderedFrom, lastResize }: SizeState, start: number): number[] {
    const indexes = this.#touching.get(start) ?? [];
    let [first, last] = [this.#flushed.get(start) ?? 0, Infinity];
    for (const i of indexes) {
      const { offset, length, sizeBefore, sizeAfter } = this.#changes[i]!;
      if (length === 0) {
        // The blocks of a truncation are not reused before it is durable.
        if (i >= kept && start >= roundedUp(sizeAfter, BLOCK_BYTES)) last = Math.min(last, i);
      } else if (i > lastResize && i <= kept) {
        const appendedFrom = Math.max(offset, sizeBefore, orderedFrom, start);
        if (appendedFrom < Math.min(sizeAfter, size, start + SECTOR_BYTES)) first = Math.max(first, i + 1);
      }
    }
    return [first, ...indexes.filter((i) => i >= first && i < last).map((i) => i + 1)];
  }

  #content({ kept }: SizeState, start: number, version: number): Uint8Array {
    const bytes = this.#cached(start, version);
    for (const i of this.#touching.get(start) ?? []) {
      const { length, sizeAfter } = this.#changes[i]!;
      if (length === 0 && i >= version && i < kept) bytes.fill(0, Math.max(0, sizeAfter - start));
    }
    return bytes;
  }

  /** The sector as the program saw it after `version` changes, with zeros beyond the end of the file. */
  #cached(start: number, version: number): Uint8Array {
    const bytes = new Uint8Array(SECTOR_BYTES);
    bytes.set(this.#file.content.subarray(start, start + SECTOR_BYTES));
    for (const i of (this.#touching.get(start) ?? []).toReversed()) {
      if (i < version) break;
      const change = this.#changes[i]!;
      const from = Math.max(change.offset, start);
      const to = Math.min(endOf(change), start + SECTOR_BYTES);
      bytes.fill(0, from - start, to - start);
      bytes.set(change.before.subarray(from - change.offset, to - change.offset), from - start);
    }
    return bytes;
  }
}

function endOf({ offset, length, before }: FileChange): number {
  return offset + Math.max(length, before.length);
}

/** The offsets of the sectors that a range touches. */
export function sectorsOf(from: number, to: number): number[] {
  const starts: number[] = [];
  if (from < to) for (let at = from - (from % SECTOR_BYTES); at < to; at += SECTOR_BYTES) starts.push(at);
  return starts;
}
