/**
 * What a simulated disk holds, and what of it survives a crash. Names are a layer of their own: a created,
 * renamed or removed name is durable only after its directory is synced. `Env` programs use only the root
 * directory; Node programs use the whole tree.
 */
import type { CrashPoint, DiskDamage, DiskErrors, FileStep } from '../core/cluster.ts';
import type { Random } from '../core/random.ts';
import type { Conditions } from './conditions.ts';
import { Directory, type Entry } from './directory.ts';
import { Inode } from './inode.ts';

/** A file occupies whole blocks, so its last block has room even on a full disk. Small, to fill up soon. */
const BLOCK_BYTES = 512;

/** Evidence of a corruption. */
export interface FileDamage {
  readonly file: string;
  readonly offset: number;
  readonly bytes: number;
}

/** A name in a directory, which may or may not exist. */
export interface Slot {
  readonly directory: Directory;
  readonly name: string;
}

interface Edit extends Slot {
  /** Null removes the name. */
  readonly entry: Entry | null;
}

/** Edits that reach the disk atomically. */
interface NameChange {
  readonly number: number;
  readonly edits: readonly Edit[];
  /** It can become durable only after all earlier changes. */
  readonly isBarrier: boolean;
}

/** The entries outside its root that a disk holds too: what its node has changed elsewhere in the file tree. */
export interface Annex {
  /** By absolute path. */
  entries(): [path: string, entry: Entry][];
  /** Durably removes them. */
  wipe(): void;
}

export class Storage {
  readonly root = new Directory();
  annex: Annex | null = null;
  /** Not yet durable, oldest first. */
  readonly #changes = new Set<NameChange>();
  /** The same changes by the directories that they edit, so that a sync does not visit the others. */
  readonly #changesOf = new Map<Directory, Set<NameChange>>();
  #changeCount = 0;
  /** The files whose writes before a mark reach the disk with the next commit of the journal. */
  readonly #flushing = new Map<Inode, number>();
  /** Whether a server's initial files have been written. A wipe resets it. */
  isInitialized = false;
  /**
   * Set for Node programs. A crash may then tear even the first unsynced write of a file, and a file that
   * loses its name counts as lost. For `Env` programs either would change the traces of stored runs.
   */
  isStrict = false;
  /**
   * As ext4 by default: a sync commits all earlier changes of names, and a file that replaces another by a
   * rename reaches the disk before its new name. POSIX promises neither.
   */
  isJournaled = false;
  /** Active faults: the disk has no space, or every sync may stall. */
  isFull = false;
  stallMs = 0;
  /** A full disk has no room for overwrites either, as with btrfs or ZFS. */
  isCopyOnWrite = false;
  /** The calls that fail with `EIO`. */
  errors: DiskErrors | null = null;
  /** Where the node will crash. Its `occurrence` is 0 while it counts down `callsLater`. */
  crashPoint: CrashPoint | null = null;
  /** The operation that the crash point interrupted. */
  crashedBefore: string | null = null;
  /** Writes and syncs that the faults affected. */
  refusedWrites = 0;
  stalledSyncs = 0;
  failedCalls = 0;
  /** Queries of the free space that found none. */
  fullReports = 0;
  /** When a full or a slow disk could last have had an effect. */
  writtenNs = -Infinity;
  syncedNs = -Infinity;
  /** The total over all crashes. */
  lostBytes = 0;
  readonly #nowNs: () => number;

  constructor(nowNs: () => number = () => 0) {
    this.#nowNs = nowNs;
    this.root.links = 1;
  }

  get isUnsynced(): boolean {
    if ((this.isStrict && this.#changes.size > 0) || hasUnsyncedFile(this.root)) return true;
    return this.annex?.entries().some(([, each]) => each instanceof Inode && each.pendingCount > 0) ?? false;
  }

  // ---- faults -----------------------------------------------------------------------------------

  /** Whether the node crashes before this call. A change of attributes only counts towards `callsLater`. */
  failsBefore(step: FileStep | 'set-attributes', file: string): boolean {
    const point = this.crashPoint;
    if (point === null || (point.occurrence > 0 && point.before !== step)) return false;
    const occurrence = Math.max(0, point.occurrence - 1);
    const callsLater = (point.callsLater ?? 0) - (point.occurrence === 0 ? 1 : 0);
    const isReached = occurrence === 0 && callsLater === 0;
    this.crashPoint = isReached ? null : { ...point, occurrence, callsLater };
    if (isReached) this.crashedBefore = `${step} ${file}`.trimEnd();
    return isReached;
  }

  /** Whether this call fails with `EIO`. */
  fails(call: DiskErrors['call'], random: Random): boolean {
    if (this.errors?.call !== call || !random.chance(this.errors.errorRatio)) return false;
    this.failedCalls++;
    return true;
  }

  /** Ends a sync of the file's first `count` pending writes, and returns whether they are durable. */
  writeBack(inode: Inode, count: number, random: Random): boolean {
    const isFailed = this.errors !== null && inode.hasDirtyData(count) && this.fails('fsync', random);
    if (isFailed) inode.failSync(count);
    else inode.synced(count);
    return !isFailed;
  }

  /** Whether the page cache has data that a failed sync has kept from the disk. */
  get hasUnwrittenBlocks(): boolean {
    return this.#files().some(([, inode]) => inode.hasUnwrittenBlocks);
  }

  /** Drops the clean files from the page cache. Returns the number of bytes that revert. */
  evict(): number {
    return this.#files().reduce((sum, [, inode]) => sum + inode.evict(), 0);
  }

  /** For `statfs`. */
  reportsFull(): boolean {
    if (this.isFull) this.fullReports++;
    return this.isFull;
  }

  /** How far the file can grow with a write that ends at `end`. */
  roomFor(inode: Inode, end: number): number {
    this.writtenNs = this.#nowNs();
    if (!this.isFull) return end;
    const room = this.isCopyOnWrite ? 0 : Math.ceil(inode.size / BLOCK_BYTES) * BLOCK_BYTES;
    if (room >= end) return end;
    this.refusedWrites++;
    return room;
  }

  /**
   * As `roomFor`, but the last free blocks run out in the middle of the first write that the fault affects.
   */
  roomWhileFilling(inode: Inode, end: number, random: Random): number {
    const room = this.roomFor(inode, end);
    if (room === end || this.refusedWrites > 1 || this.isCopyOnWrite) return room;
    return room + BLOCK_BYTES * random.int(Math.ceil((end - room) / BLOCK_BYTES));
  }

  /** Samples the duration of a sync. */
  syncNs(random: Random, { syncBaseMs, syncMeanMs, tailRatio, tailMs }: Conditions): number {
    this.syncedNs = this.#nowNs();
    const tail = tailRatio > 0 && random.chance(tailRatio) ? random.exponential(tailMs) : 0;
    return Math.ceil((syncBaseMs + random.exponential(syncMeanMs) + tail + this.#stallMs(random)) * 1e6);
  }

  #stallMs(random: Random): number {
    if (this.stallMs === 0) return 0;
    this.stalledSyncs++;
    return random.unit() * this.stallMs;
  }

  /** Corrupts one file, if there is one in which a correct program could detect it. */
  damage(damage: DiskDamage, random: Random): FileDamage | null {
    const files = this.#files().filter(([, inode]) => inode.damageable(damage) > 0);
    if (files.length === 0) return null;
    if (damage === 'misdirected-write' || damage === 'lost-write') {
      for (const [file, inode] of random.shuffle(files)) {
        const fault = inode.replaceSector(damage, random);
        if (fault !== null) return { file, offset: fault.offset, bytes: fault.bytes.length };
      }
      return null;
    }
    const [file, inode] = random.pick(files);
    const offset = random.int(inode.damageable(damage));
    return { file, offset, bytes: inode.damage(damage, offset, random) };
  }

  /** Returns the files that were restored. */
  repair(): string[] {
    return this.#files().flatMap(([file, inode]) => (inode.repair() ? file : []));
  }

  /** Durably removes everything. Returns the number of files. */
  wipe(): number {
    const count = this.#files().length;
    this.namesSynced(this.#changes.size);
    this.annex?.wipe();
    this.root.entries.clear();
    this.root.durable.clear();
    this.#dropChanges();
    this.isInitialized = false;
    return count;
  }

  // ---- the root directory, for `Env` ------------------------------------------------------------

  /** The paths of all regular files, sorted. */
  list(): string[] {
    return this.#files().map(([file]) => file);
  }

  file(name: string): Inode | undefined {
    const entry = this.root.entries.get(name);
    return entry instanceof Inode ? entry : undefined;
  }

  /** Null if there is no such file, or if a power failure can lose its name. */
  durableSize(path: string): number | null {
    let entry: Entry | undefined = this.root;
    // The names of a program on `Env` are flat, even with a slash.
    for (const name of this.root.entries.has(path) ? [path] : path.split('/')) {
      if (!(entry instanceof Directory) || entry.durable.get(name) !== entry.entries.get(name)) return null;
      entry = entry.entries.get(name);
    }
    return entry instanceof Inode ? entry.durableSize : null;
  }

  fileOrNew(name: string): Inode {
    const known = this.file(name);
    if (known !== undefined) return known;
    const inode = new Inode();
    this.link({ directory: this.root, name }, inode);
    return inode;
  }

  rename(from: string, to: string): boolean {
    if (!this.root.entries.has(from)) return false;
    this.move({ directory: this.root, name: from }, { directory: this.root, name: to });
    return true;
  }

  remove(name: string): boolean {
    if (!this.root.entries.has(name)) return false;
    this.unlink({ directory: this.root, name });
    return true;
  }

  // ---- names ------------------------------------------------------------------------------------

  link({ directory, name }: Slot, entry: Entry): void {
    this.#change([{ directory, name, entry }]);
  }

  unlink({ directory, name }: Slot): void {
    this.#change([{ directory, name, entry: null }]);
  }

  /** Renames an existing entry, replacing any at `to`. */
  move(from: Slot, to: Slot): void {
    const entry = from.directory.entries.get(from.name)!;
    if (entry instanceof Inode && this.isJournaled && to.directory.entries.has(to.name))
      entry.synced(entry.pendingCount);
    if (entry instanceof Inode) entry.seal();
    const edits = [
      { directory: from.directory, name: from.name, entry: null },
      { directory: to.directory, name: to.name, entry },
    ];
    // Reordering moves of directories could make one its own ancestor.
    this.#change(edits, entry instanceof Directory && from.directory !== to.directory);
  }

  #change(edits: readonly Edit[], isBarrier = false): void {
    for (const edit of edits) {
      const replaced = edit.directory.entries.get(edit.name);
      if (replaced !== undefined) replaced.links--;
      if (edit.entry !== null) edit.entry.links++;
      apply(edit, edit.directory.entries);
    }
    const change = { number: this.#changeCount++, edits, isBarrier };
    this.#changes.add(change);
    for (const { directory } of edits)
      this.#changesOf.set(directory, (this.#changesOf.get(directory) ?? new Set()).add(change));
  }

  // ---- durability -------------------------------------------------------------------------------

  /** The number of name changes that are not durable. */
  get nameChangeCount(): number {
    return this.#changes.size;
  }

  /** Makes the oldest `count` name changes durable. */
  namesSynced(count: number): void {
    const remaining = this.#changes.size - count;
    for (const change of this.#changes) {
      if (this.#changes.size <= remaining) return;
      this.#persist(change);
    }
  }

  /** Identifies the name changes so far, for `syncDirectory`. */
  get nameMark(): number {
    return this.#changeCount;
  }

  /**
   * Makes the changes of one directory before `mark` durable, and returns whether there were any. A rename
   * between directories is atomic, so it takes the earlier changes of the other directory with it.
   */
  syncDirectory(directory: Directory, mark: number): boolean {
    const sizeBefore = this.#changes.size;
    this.#persistBefore(this.#changesOf.get(directory), mark);
    return this.#changes.size < sizeBefore;
  }

  /** As ext4 does when a file is closed that was truncated to nothing and written again. */
  flushWithJournal(inode: Inode): void {
    if (this.isJournaled) this.#flushing.set(inode, inode.mark);
  }

  /** Commits the journal: makes all changes of names before `mark` durable. */
  syncNames(mark: number): void {
    for (const [inode, written] of this.#flushing) inode.syncUpTo(written);
    this.#flushing.clear();
    for (const change of this.#changes) {
      if (change.number >= mark) return;
      this.#persist(change);
    }
  }

  #persistBefore(changes: Iterable<NameChange> | undefined, mark: number): void {
    for (const change of changes ?? []) {
      if (change.number >= mark) return;
      if (change.isBarrier) this.#persistBefore(this.#changes, change.number);
      for (const edit of change.edits)
        this.#persistBefore(this.#changesOf.get(edit.directory), change.number);
      this.#persist(change);
    }
  }

  #persist(change: NameChange): void {
    this.#changes.delete(change);
    for (const edit of change.edits) {
      apply(edit, edit.directory.durable);
      const others = this.#changesOf.get(edit.directory);
      if (others?.delete(change) && others.size === 0) this.#changesOf.delete(edit.directory);
    }
  }

  #dropChanges(): void {
    this.#changes.clear();
    this.#changesOf.clear();
  }

  /** Makes everything durable. */
  keepAll(): void {
    this.namesSynced(this.#changes.size);
    for (const [, inode] of this.#files()) inode.keepAll();
  }

  /** A power failure. A prefix of the unsynced changes may survive. Returns the number of bytes lost. */
  crash(random: Random, loseAllRatio: number): number {
    const named = this.isStrict ? this.#files() : [];
    const kept = random.chance(loseAllRatio) ? 0 : random.int(this.#changes.size + 1);
    this.namesSynced(kept);
    for (const directory of this.#changesOf.keys()) revert(directory);
    this.#dropChanges();
    const entries = entriesBelow(this.root, '', this.annex?.entries());
    for (const [, entry] of entries) entry.links = 0;
    for (const [, entry] of entries) entry.links++;
    const survivors = new Map(this.#files());
    const nameless = new Set(named.flatMap(([path, inode]) => (survivors.get(path) === inode ? [] : inode)));
    let lost = 0;
    for (const inode of nameless) lost += inode.size;
    for (const inode of survivors.values()) {
      const bytes = inode.crash(random, loseAllRatio, this.isStrict);
      if (!nameless.has(inode)) lost += bytes;
    }
    this.lostBytes += lost;
    return lost;
  }

  /** The size of each file, by path. */
  sizes(): Map<string, number> {
    return new Map(this.#files().map(([path, inode]) => [path, inode.size]));
  }

  files(): readonly (readonly [path: string, inode: Inode])[] {
    return this.#files();
  }

  /** Sorted by path. */
  #files(): [string, Inode][] {
    return entriesBelow(this.root, '', this.annex?.entries())
      .filter((each): each is [string, Inode] => each[1] instanceof Inode)
      .sort(([a], [b]) => (a < b ? -1 : 1));
  }
}

function apply({ name, entry }: Edit, names: Map<string, Entry>): void {
  if (entry === null) names.delete(name);
  else names.set(name, entry);
}

function revert(directory: Directory): void {
  // Under its old name a segment is the tail of its log again, where truncation cannot be detected.
  for (const [name, entry] of directory.entries)
    if (entry instanceof Inode && directory.durable.get(name) !== entry) entry.unseal();
  directory.entries = new Map(directory.durable);
}

function entriesBelow(directory: Directory, prefix = '', found: [string, Entry][] = []): [string, Entry][] {
  for (const [name, entry] of directory.entries) {
    found.push([prefix + name, entry]);
    if (entry instanceof Directory) entriesBelow(entry, `${prefix}${name}/`, found);
  }
  return found;
}

function hasUnsyncedFile(directory: Directory): boolean {
  for (const entry of directory.entries.values()) {
    if (entry instanceof Inode && entry.pendingCount > 0) return true;
    if (entry instanceof Directory && hasUnsyncedFile(entry)) return true;
  }
  return false;
}
