/**
 * A log-structured merge tree (O'Neil et al., 1996) for data that is derived from a log. It has no
 * write-ahead log of its own: after a crash it opens as of an earlier `commit`, and the owner replays the
 * rest from that position. For the same reason it does not repair damage, but reports it and closes.
 *
 * Keys are well-formed Unicode, and sort like JavaScript strings.
 */
import { assert } from '../../core/errors.ts';
import { hashString } from '../../core/random.ts';
import { MalformedError } from '../wire/reader.ts';
import type { DurableEnv } from './journal.ts';
import type { Value } from './lsm/block.ts';
import { closableEnv } from './lsm/closable-env.ts';
import { decodeManifest, encodeManifest, type Manifest } from './lsm/manifest.ts';
import { Memtable } from './lsm/memtable.ts';
import { type Cursor, Merge } from './lsm/merge.ts';
import { Table, type TableHost } from './lsm/table.ts';
import { TableWriter } from './lsm/table-writer.ts';
import { numberedFile, numbersOf } from './numbered-file.ts';
import { Persistence } from './persistence.ts';
import { replaceFile } from './replace-file.ts';

export interface LsmStoreOptions {
  /** The prefix of its files. */
  readonly name: string;
  /** The memory for unflushed writes: half for the active memtable, and half for the one being flushed. */
  bufferBytes(): number;
  /** A file is corrupt or missing, or the disk has failed. The store is closed, and calls nothing back. */
  onDamage(why: string): void;
}

const BLOCK_BYTES = { min: 64, max: 16 << 10 } as const;
const COMPACTION_TABLES_MIN = 4;
/** With this many tables, writers wait for compaction. */
const TABLES_MAX = 32;

export class LsmStore {
  /** That of the last commit; empty if there is none. */
  position: readonly number[] = [];
  readonly #env: DurableEnv;
  readonly #options: LsmStoreOptions;
  readonly #host: TableHost;
  readonly #persistence: Persistence;
  readonly #manifestFile: string;
  #memtable = new Memtable();
  #flushing: Memtable | null = null;
  /** Newest first. */
  #tables: readonly Table[] = [];
  #flushedPosition: readonly number[] = [];
  #lastNumber = 0;
  #isFlushDue = false;
  #isCompacting = false;
  #isClosed = false;
  /** The changes that wait for a manifest. The first is being written. */
  readonly #saves: (() => void)[] = [];
  #waitingForRoom: (() => void)[] = [];

  constructor(env: DurableEnv, options: LsmStoreOptions) {
    const { name } = options;
    this.#env = closableEnv(env, () => this.#isClosed);
    this.#options = options;
    this.#host = { disk: this.#env.disk, name, onDamage: (why) => this.#onDamage(why) };
    this.#manifestFile = `${name}.manifest`;
    this.#persistence = new Persistence(this.#env, {
      journal: name,
      onDiskError: (operation, error) => this.#onDamage(`a ${operation} of ${name} has failed (${error})`),
    });
  }

  // ---- opening and closing ----------------------------------------------------------------------

  /** Call this or `create` first. It verifies every file. Without a manifest the store is empty. */
  open(done: () => void): void {
    this.#env.disk.read(this.#manifestFile, (error, bytes) => {
      if (error === 'ENOENT') this.#removeUnlisted(done);
      else if (error !== null) this.#onDamage(`${this.#manifestFile} cannot be read (${error})`);
      else this.#onManifest(bytes, done);
    });
  }

  /** Opens the store empty, and removes its earlier files. */
  create(done: () => void): void {
    this.#env.disk.remove(this.#manifestFile, () => this.#removeUnlisted(done));
  }

  #onManifest(bytes: Uint8Array, done: () => void): void {
    let manifest: Manifest;
    try {
      manifest = decodeManifest(bytes);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      this.#onDamage(`${this.#manifestFile} is damaged: ${error.message}`);
      return;
    }
    this.position = manifest.position;
    this.#flushedPosition = manifest.position;
    const openNext = (): void => {
      const file = manifest.tables[this.#tables.length];
      if (file === undefined) this.#removeUnlisted(done);
      else
        Table.open(this.#host, file, (table) => {
          this.#tables = [...this.#tables, table];
          openNext();
        });
    };
    openNext();
  }

  /** Syncs the directory first: a killed process may have left a manifest that is not yet durable. */
  #removeUnlisted(done: () => void): void {
    const { disk, name } = this.#host;
    const list = () =>
      disk.list((error, files) => {
        if (error !== null) {
          this.#onDamage(`the files of ${name} cannot be listed (${error})`);
          return;
        }
        for (const number of numbersOf(files, name)) {
          this.#lastNumber = Math.max(this.#lastNumber, number);
          if (!this.#tables.some((table) => table.number === number)) disk.remove(numberedFile(name, number));
        }
        this.#compact();
        done();
      });
    this.#persistence.persist('sync', (callback) => disk.syncDir(callback), list);
  }

  /** Like a crash: unflushed writes are lost, and no callback follows. */
  close(): void {
    this.#isClosed = true;
  }

  #onDamage(why: string): void {
    if (this.#isClosed) return;
    this.close();
    this.#options.onDamage(why);
  }

  // ---- reads ------------------------------------------------------------------------------------

  /** The value if it is known without a read, or else undefined. Null means that there is none. */
  peek(key: string): Value | undefined {
    const value = this.#unflushed(key);
    if (value !== undefined) return value;
    const hash = hashString(key);
    return this.#tables.some((table) => table.mayContain(hash)) ? undefined : null;
  }

  #unflushed(key: string): Value | undefined {
    const value = this.#memtable.get(key);
    return value === undefined ? this.#flushing?.get(key) : value;
  }

  /** The value as of the call, as a view into a larger buffer. Calls back at once if `peek` knows it. */
  get(key: string, done: (value: Value) => void): void {
    const known = this.#unflushed(key);
    const hash = hashString(key);
    const tables = known === undefined ? this.#tables.filter((table) => table.mayContain(hash)) : [];
    for (const table of tables) table.retain();
    const next = (i: number, value: Value | undefined): void => {
      if (value === undefined && i < tables.length) tables[i]!.get(key, (found) => next(i + 1, found));
      else {
        for (const table of tables) table.release();
        done(value ?? null);
      }
    };
    next(0, known);
  }

  /** A snapshot of the entries from this key on, with the tombstones that still exist. */
  scan(from = ''): Merge {
    const runs = [this.#memtable, ...(this.#flushing === null ? [] : [this.#flushing]), ...this.#tables];
    return new Merge(
      this.#env,
      runs.map((run) => run.cursor(from)),
    );
  }

  /** The memory of the tables' indexes and filters, which is not part of `bufferBytes`. */
  get indexBytes(): number {
    return this.#tables.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0);
  }

  // ---- writes -----------------------------------------------------------------------------------

  /** Copies the value; null deletes the key. `commit` must follow in the same turn. */
  put(key: string, value: Value): void {
    this.#memtable.put(key, value);
  }

  /** Ends a batch of writes, which a crash keeps or loses together with the position (natural numbers). */
  commit(position: readonly number[]): void {
    this.position = position;
    this.#flush();
  }

  /** Makes the last commit durable in the background, without waiting for the buffer to fill. */
  flush(): void {
    this.#isFlushDue = true;
    this.#flush();
  }

  /** The disk is behind. Further writes are accepted, but exceed `bufferBytes`. */
  get isFull(): boolean {
    return this.#isMemtableFull || this.#tables.length >= TABLES_MAX;
  }

  get #isMemtableFull(): boolean {
    return 2 * this.#memtable.memoryBytes > this.#options.bufferBytes();
  }

  /** Calls back once the store is not full, which may be at once. */
  awaitRoom(done: () => void): void {
    this.#flush();
    if (this.isFull) this.#waitingForRoom.push(done);
    else done();
  }

  // ---- background work --------------------------------------------------------------------------

  #flush(): void {
    if (this.#flushing !== null || !(this.#isFlushDue || this.#isMemtableFull)) return;
    this.#isFlushDue = false;
    const { position } = this;
    const memtable = this.#memtable;
    this.#flushing = memtable;
    this.#memtable = new Memtable();
    this.#writeTable([memtable.cursor('')], memtable.count, this.#tables.length > 0, (written) => {
      this.#tables = [...written, ...this.#tables];
      this.#flushedPosition = position;
      this.#flushing = null;
      this.#saveManifest(() => {});
      this.#continue();
    });
  }

  /**
   * Size-tiered: merges the newest tables, up to the oldest that is no larger than those before it together.
   * Sizes therefore at least double, and an entry is rewritten a logarithmic number of times.
   */
  #compact(): void {
    if (this.#isCompacting) return;
    let [count, newerBytes] = [0, 0];
    for (const [i, { bytes }] of this.#tables.entries()) {
      if (bytes <= newerBytes || this.#tables.length >= TABLES_MAX) count = i + 1;
      newerBytes += bytes;
    }
    if (count < COMPACTION_TABLES_MIN) return;
    this.#isCompacting = true;
    const inputs = this.#tables.slice(0, count);
    const cursors = inputs.map((table) => table.cursor(''));
    const capacity = inputs.reduce((sum, table) => sum + table.count, 0);
    this.#writeTable(cursors, capacity, count < this.#tables.length, (written) => {
      const at = this.#tables.indexOf(inputs[0]!);
      assert(this.#tables[at + count - 1] === inputs.at(-1), 'compaction replaces adjacent tables');
      this.#tables = this.#tables.toSpliced(at, count, ...written);
      this.#isCompacting = false;
      this.#env.log({ name: 'tables-compacted', store: this.#options.name, tables: count });
      this.#saveManifest(() => {
        for (const table of inputs) table.release();
      });
      this.#continue();
    });
  }

  #continue(): void {
    this.#flush();
    this.#compact();
    const waiting = this.#waitingForRoom;
    this.#waitingForRoom = [];
    for (const done of waiting) if (!this.#isClosed) this.awaitRoom(done);
  }

  /** Yields one table, or none if no entry is left. */
  #writeTable(
    cursors: readonly Cursor[],
    capacity: number,
    keepsTombstones: boolean,
    done: (written: readonly Table[]) => void,
  ): void {
    const table = new Table(this.#host, ++this.#lastNumber, capacity);
    const blockBytes = Math.max(BLOCK_BYTES.min, Math.min(BLOCK_BYTES.max, this.#options.bufferBytes() / 32));
    const options = { disk: this.#env.disk, persistence: this.#persistence, blockBytes, keepsTombstones };
    new TableWriter(table, options).write(new Merge(this.#env, cursors), () =>
      done(table.count > 0 ? [table] : []),
    );
  }

  #saveManifest(done: () => void): void {
    if (this.#saves.push(done) === 1) this.#writeManifest();
  }

  #writeManifest(): void {
    const covered = this.#saves.length;
    const bytes = encodeManifest({ position: this.#flushedPosition, tables: this.#tables });
    this.#persistence.persist(
      'manifest write',
      (callback) => replaceFile(this.#env.disk, this.#manifestFile, bytes, callback),
      () => {
        for (const done of this.#saves.splice(0, covered)) done();
        if (this.#saves.length > 0) this.#writeManifest();
      },
    );
  }
}
