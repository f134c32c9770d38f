/**
 * The changes of metadata that a simulated disk has not made durable, in order: those of names, and on ext4
 * also truncations and allocations. A mark identifies the changes up to some moment.
 */
import type { Directory, Entry } from './directory.ts';

/** ext4 commits its journal this often. */
export const COMMIT_INTERVAL_NS = 5e9;
/** How long a write that no program waits for may take. */
const DATA_WRITE_NS = 10e6;

/** A name in a directory, which may or may not exist. */
export interface Slot {
  readonly directory: Directory;
  readonly name: string;
}

export interface Edit extends Slot {
  /** Null removes the name. */
  readonly entry: Entry | null;
}

/** Edits that reach the disk atomically. There are none if the change is one of a file. */
interface Change {
  readonly number: number;
  readonly timeNs: number;
  readonly edits: readonly Edit[];
  /** The change can become durable only after all earlier changes. */
  readonly isBarrier: boolean;
}

/** A write that ext4 has started to new blocks. They read as zeros until a commit after its end. */
export interface DataWrite {
  readonly endNs: number;
  /** The data is readable once the journal is durable up to this mark. */
  mark: number;
}

export class Journal {
  /** Oldest first. */
  readonly #changes = new Set<Change>();
  /** The same changes by the directories that they edit, so that a sync does not visit the others. */
  readonly #changesOf = new Map<Directory, Set<Change>>();
  /** The writes that no sync has followed since their end. */
  readonly #dataWrites = new Set<DataWrite>();
  #mark = 0;
  /** The mark at the start of the latest sync that has ended. Any sync may have caused a commit. */
  syncedMark = 0;
  readonly nowNs: () => number;

  constructor(nowNs: () => number) {
    this.nowNs = nowNs;
  }

  /** The number of changes that are not durable. */
  get size(): number {
    return this.#changes.size;
  }

  get mark(): number {
    return this.#mark;
  }

  /** All changes before this mark are durable. */
  get durableMark(): number {
    return this.#changes.values().next().value?.number ?? Infinity;
  }

  /** Returns a mark that is greater than all earlier ones. A sync can overtake the writes in flight. */
  startSync(): number {
    for (const write of this.#dataWrites) {
      if (this.nowNs() < write.endNs) write.mark = Infinity;
      else if (this.#dataWrites.delete(write) && write.mark === Infinity) write.mark = this.add();
    }
    return ++this.#mark;
  }

  startDataWrite(): DataWrite {
    const write = { endNs: this.nowNs() + DATA_WRITE_NS, mark: this.add() };
    this.#dataWrites.add(write);
    return write;
  }

  isReadable({ endNs, mark }: DataWrite): boolean {
    return (mark !== Infinity && mark <= this.durableMark) || this.nowNs() > endNs + COMMIT_INTERVAL_NS;
  }

  /** Returns the mark after the change. */
  add(edits: readonly Edit[] = [], isBarrier = false): number {
    const change = { number: this.#mark++, timeNs: this.nowNs(), edits, isBarrier };
    this.#changes.add(change);
    for (const { directory } of edits)
      this.#changesOf.set(directory, (this.#changesOf.get(directory) ?? new Set()).add(change));
    return this.#mark;
  }

  /** Makes the oldest `count` changes durable. */
  commitFirst(count: number): void {
    const remaining = this.#changes.size - count;
    this.#commitWhile(() => this.#changes.size > remaining);
  }

  /** Makes the changes before `mark` durable. */
  commit(mark: number): void {
    this.#commitWhile(({ number }) => number < mark);
  }

  /** Makes the changes durable that a periodic commit has covered. */
  commitExpired(): void {
    const endNs = this.nowNs() - COMMIT_INTERVAL_NS;
    this.#commitWhile(({ timeNs }) => timeNs < endNs);
  }

  /**
   * Makes the changes of one directory before `mark` durable, and returns whether there were any. A rename
   * between directories is atomic, so it takes the earlier changes of the other directory with it.
   */
  commitDirectory(directory: Directory, mark: number): boolean {
    const sizeBefore = this.#changes.size;
    this.#persistBefore(this.#changesOf.get(directory), mark);
    return this.#changes.size < sizeBefore;
  }

  /** The directories with changes that are not durable. */
  get editedDirectories(): Iterable<Directory> {
    return this.#changesOf.keys();
  }

  /** Forgets the changes that are not durable. */
  drop(): void {
    this.#dataWrites.clear();
    this.#changes.clear();
    this.#changesOf.clear();
  }

  #commitWhile(isCovered: (change: Change) => boolean): void {
    for (const change of this.#changes) {
      if (!isCovered(change)) return;
      this.#persist(change);
    }
  }

  #persistBefore(changes: Iterable<Change> | undefined, mark: number): void {
    for (const change of changes ?? []) {
      if (change.number >= mark) return;
      if (change.isBarrier) this.#persistBefore(this.#changes, change.number);
      for (const edit of change.edits)
        this.#persistBefore(this.#changesOf.get(edit.directory), change.number);
      this.#persist(change);
    }
  }

  #persist(change: Change): void {
    this.#changes.delete(change);
    for (const edit of change.edits) {
      apply(edit, edit.directory.durable);
      const others = this.#changesOf.get(edit.directory);
      if (others?.delete(change) && others.size === 0) this.#changesOf.delete(edit.directory);
    }
  }
}

export function apply({ name, entry }: Edit, names: Map<string, Entry>): void {
  if (entry === null) names.delete(name);
  else names.set(name, entry);
}
