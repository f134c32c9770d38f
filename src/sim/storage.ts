/**
 * What a simulated disk holds, and what of it survives a crash. Names are a layer of their own: a created,
 * renamed or removed name is durable only after its directory is synced. `Env` programs use only the root
 * directory; Node programs use the whole tree.
 */
import type { CrashPoint, DiskErrors, FileStep } from '../core/cluster.ts';
import type { Random } from '../core/random.ts';
import { type Range, WHOLE_FILE } from './block-map.ts';
import type { Conditions } from './conditions.ts';
import { Directory, type Entry } from './directory.ts';
import { Inode } from './inode.ts';
import { apply, type Edit, Journal, type Slot } from './journal.ts';
import { Writeback } from './writeback.ts';

export type { Slot };

/** A file occupies whole blocks, so its last block has room even on a full disk. Small, to fill up soon. */
const BLOCK_BYTES = 512;
/** Linux writes back data that is 30 s old, looks for such data every 5 s, and commits within another 5 s. */
const WRITEBACK_NS = 40e9;

/** What a sync of one file covers. */
export interface SyncScope {
  /** As for `fdatasync`. */
  readonly isDataOnly: boolean;
  readonly range: Range;
}

/** Ends a sync, and returns whether it had any changes to make durable. */
export type SyncEnd = (random: Random) => boolean;

/** What a disk holds outside its root: the entries that its node has changed elsewhere in the file tree. */
export interface Annex {
  /** By absolute path. */
  entries(): [path: string, entry: Entry][];
  /** Durably removes them. */
  wipe(): void;
}

export class Storage {
  readonly root = new Directory();
  annex: Annex | null = null;
  readonly journal: Journal;
  /** The open files of `O_TMPFILE` that can still get their first name. */
  readonly linkable = new Set<Inode>();
  /** The node is a container, and each directory in the root is one of its volumes. */
  holdsVolumes = false;
  /** Whether a server's initial files have been written. A wipe resets it. */
  isInitialized = false;
  /**
   * Set for Node and native programs. A crash then keeps or loses whole sectors, and a file that loses its
   * name counts as lost. `Env` has a contract of its own.
   */
  isStrict = false;
  /** The disk is ext4, which guarantees more than POSIX does. */
  isJournaled = false;
  /** A power failure can tear a write inside a sector. */
  tearsSectors = false;
  /** See `WhatIf.formerDisk`. */
  hasFormerRules = false;
  /** The number of files' writebacks that have failed. `syncfs` reports a change of it once. */
  errorCount = 0;
  /** Active faults: the disk has no space, or every sync may stall. */
  isFull = false;
  stallMs = 0;
  /** A full disk has no room for overwrites either, as with btrfs or ZFS. */
  isCopyOnWrite = false;
  /** The calls that fail with `EIO`. */
  errors: DiskErrors | null = null;
  /** Where the node will crash. Its `occurrence` is 0 while it counts down `callsLater`. */
  crashPoint: CrashPoint | null = null;
  /** This function is called before each file call at which a crash point could stop a server. */
  onStep: ((step: string) => void) | null = null;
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
  crashCount = 0;
  /** Whether a crash has found anything that it could lose. */
  hasCrashedUnsynced = false;
  readonly #nowNs: () => number;

  constructor(nowNs: () => number = () => 0) {
    this.#nowNs = nowNs;
    this.journal = new Journal(nowNs);
    this.root.links = 1;
  }

  get isUnsynced(): boolean {
    if ((this.isStrict && this.journal.size > 0) || hasUnsyncedFile(this.root)) return true;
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
  writeBack(inode: Inode, count: number, random: Random, range: Range = WHOLE_FILE): boolean {
    const isFailed = this.errors !== null && inode.hasDirtyData(count, range) && this.fails('fsync', random);
    if (isFailed) {
      inode.failSync(count, range);
      this.errorCount++;
    } else if (range === WHOLE_FILE || inode.writeback === null) inode.synced(count);
    else inode.rangeSynced(count, range);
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
    const reservedEnd = this.hasFormerRules || inode.reservedEnd <= inode.size ? 0 : inode.reservedEnd;
    // No full disk refuses a write to reserved space, not even with copy on write.
    if (reservedEnd === 0 || end > reservedEnd) this.writtenNs = this.#nowNs();
    if (!this.isFull) return end;
    const allocated = Math.max(this.isCopyOnWrite ? 0 : inode.size, reservedEnd);
    const room = Math.ceil(allocated / BLOCK_BYTES) * BLOCK_BYTES;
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

  /** Durably removes everything. Returns the number of files. */
  wipe(): number {
    const count = this.#files().length;
    this.namesSynced(this.journal.size);
    this.annex?.wipe();
    this.root.entries.clear();
    this.root.durable.clear();
    this.journal.drop();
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
    if (entry instanceof Inode && to.directory.entries.has(to.name)) this.allocateDelayed(entry);
    if (entry instanceof Inode) entry.seal();
    const edits = [
      { directory: from.directory, name: from.name, entry: null },
      { directory: to.directory, name: to.name, entry },
    ];
    // Reordering moves of directories could make one its own ancestor.
    this.#change(edits, entry instanceof Directory && from.directory !== to.directory);
  }

  /** Two existing entries swap their names. Unlike a replacing rename, this starts no writeback on ext4. */
  exchange(first: Slot, second: Slot): void {
    const edits = [
      { directory: first.directory, name: first.name, entry: second.directory.entries.get(second.name)! },
      { directory: second.directory, name: second.name, entry: first.directory.entries.get(first.name)! },
    ];
    const movesDirectory = edits.some(({ entry }) => entry instanceof Directory);
    this.#change(edits, movesDirectory && first.directory !== second.directory);
  }

  /** The file is on this disk from now on. */
  adopt(inode: Inode): void {
    if (this.isStrict && !this.hasFormerRules) inode.writeback ??= new Writeback(this, inode.size);
  }

  #change(edits: readonly Edit[], isBarrier = false): void {
    this.journal.add(edits, isBarrier);
    for (const edit of edits) {
      const replaced = edit.directory.entries.get(edit.name);
      if (replaced !== undefined) replaced.links--;
      if (edit.entry !== null) edit.entry.links++;
      apply(edit, edit.directory.entries);
      if (edit.entry instanceof Inode) this.adopt(edit.entry);
      for (const each of [replaced, edit.entry]) if (each instanceof Inode) each.writeback?.touch();
    }
  }

  // ---- durability -------------------------------------------------------------------------------

  /** The number of changes in the journal that are not durable. */
  get nameChangeCount(): number {
    return this.journal.size;
  }

  /** Makes the oldest `count` changes in the journal durable. */
  namesSynced(count: number): void {
    this.journal.commitFirst(count);
  }

  /** As ext4 does for a file that replaces another, or is closed after a truncation to nothing. */
  allocateDelayed(inode: Inode): void {
    if (this.hasFormerRules && this.isJournaled) inode.synced(inode.pendingCount);
    this.#writeBackExpired(inode);
    inode.writeback?.allocateDelayed(inode.size, inode.mark);
  }

  /** Starts a sync of a file. It covers what has been written so far. */
  startSync(inode: Inode, { isDataOnly, range }: SyncScope): SyncEnd {
    this.#writeBackExpired(inode);
    const [mark, startMark] = [inode.mark, this.journal.startSync()];
    const neededMark = inode.writeback?.startSync(range, isDataOnly) ?? startMark;
    return (random) => {
      const count = inode.pendingBefore(mark);
      this.#endSync(startMark, neededMark);
      this.writeBack(inode, count, random, range);
      return count > 0;
    };
  }

  /** Starts a sync of a directory's names. On ext4 it commits the whole journal. */
  startDirectorySync(directory: Directory): SyncEnd {
    const mark = this.journal.startSync();
    return () => {
      const hadChanges = this.journal.commitDirectory(directory, mark);
      this.#endSync(mark, mark);
      return hadChanges;
    };
  }

  /** Starts a sync of all files and names. The blocks of a failed sync are clean, so it leaves them out. */
  startDiskSync(): SyncEnd {
    const inodes = [...this.#files().map(([, inode]) => inode), ...this.linkable];
    const dirty = new Set(inodes.filter((inode) => inode.pendingCount > 0));
    const ends = [...dirty].map((inode) => this.startSync(inode, { isDataOnly: false, range: WHOLE_FILE }));
    const [mark, hasChanges] = [this.journal.startSync(), ends.length + this.journal.size > 0];
    return (random) => {
      for (const end of ends) end(random);
      this.journal.commit(mark);
      this.#endSync(mark, mark);
      return hasChanges;
    };
  }

  #endSync(startMark: number, neededMark: number): void {
    this.journal.syncedMark = Math.max(this.journal.syncedMark, startMark);
    if (this.isJournaled) this.journal.commit(neededMark);
  }

  /** Applies the periodic commits and writeback of ext4. No program can observe them earlier. */
  #writeBackExpired(inode?: Inode): void {
    if (!this.isJournaled || this.hasFormerRules) return;
    this.journal.commitExpired();
    inode?.settle(this.#nowNs() - WRITEBACK_NS);
  }

  /** Makes everything durable. */
  keepAll(): void {
    this.namesSynced(this.journal.size);
    for (const [, inode] of this.#files()) inode.keepAll();
  }

  /** A power failure. A prefix of the journal may survive. Returns the number of bytes lost. */
  crash(random: Random, loseAllRatio: number): number {
    this.linkable.clear();
    const named = this.isStrict ? this.#files() : [];
    this.#writeBackExpired();
    this.crashCount++;
    this.hasCrashedUnsynced ||= this.journal.size > 0;
    this.namesSynced(random.chance(loseAllRatio) ? 0 : random.int(this.journal.size + 1));
    for (const directory of this.journal.editedDirectories) revert(directory);
    const entries = entriesBelow(this.root, '', this.annex?.entries());
    for (const [, entry] of entries) entry.links = 0;
    for (const [, entry] of entries) entry.links++;
    const survivors = new Map(this.#files());
    const nameless = new Set(named.flatMap(([path, inode]) => (survivors.get(path) === inode ? [] : inode)));
    let lost = 0;
    for (const inode of nameless) lost += inode.size;
    for (const inode of survivors.values()) {
      this.#writeBackExpired(inode);
      this.hasCrashedUnsynced ||= inode.pendingCount > 0;
      const bytes =
        inode.writeback === null
          ? inode.crash(random, loseAllRatio, this.isStrict)
          : inode.crashBySectors(random, loseAllRatio, this.tearsSectors);
      if (!nameless.has(inode)) lost += bytes;
    }
    this.journal.drop();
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

  /** The directories below the root, by path. */
  directories(): Map<string, Directory> {
    const entries = entriesBelow(this.root, '', this.annex?.entries());
    return new Map(entries.filter((each): each is [string, Directory] => each[1] instanceof Directory));
  }

  /** Sorted by path. */
  #files(): [string, Inode][] {
    return entriesBelow(this.root, '', this.annex?.entries())
      .filter((each): each is [string, Inode] => each[1] instanceof Inode)
      .sort(([a], [b]) => (a < b ? -1 : 1));
  }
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
