/**
 * On `local`, a server may open the developer's own database, such as `db.sqlite3` beside its source. The
 * check of the client then stops after the first request that changes such a file, and existing tests stop
 * after their first execution. The guard saves what the file held before. A database may consist of many
 * files, and a part of them is no database, so the guard then saves every other file that has changed too.
 *
 * The start of a server may rewrite files on purpose, so its changes get copies without a stop.
 *
 * A hidden file may be data (`.data/db.json`) or a tool's cache (`.eslintcache`). Its change gets a copy and
 * a note, and stops the run only if no copy can be saved.
 */
import { fstatSync, lstatSync, type Stats } from 'node:fs';
import path from 'node:path';
import type { ResolvedTarget } from '../clients/resolve-target.ts';
import { BadInputError } from '../core/errors.ts';
import { declaredTests } from '../target/declared-tests.ts';
import type { Parts } from './assemble.ts';
import { fileVersion, newFiles, versionsIn } from './changed-files.ts';
import { EarlierContents } from './earlier-contents.ts';
import { OpenedStores } from './opened-stores.ts';

/** A log grows just as an append-only database does, so only its name can tell them apart. */
const LOG_OR_CACHE = /(^|\/)(logs?|caches?)\/|\.(log|out|cache|pid)$/;
/** In WAL mode, SQLite writes to a new file, and changes the database only later. */
const WAL_SUFFIX = /-wal$/;

/** What each stage may have left in a file. */
const LEFT_BEHIND = {
  'set-up': 'faultline has not undone what the server, "login" or "setUp" wrote there.',
  client: 'The check of the client may have left a test record there, which faultline does not remove.',
  start: 'Your tests have not run. faultline has not undone what the start of the server wrote there.',
  tests: 'faultline has not undone what your tests or the server wrote there.',
} as const;

const HIDDEN_FILE_ADVICE =
  'A hidden file may be a cache, so its change does not stop the run. If it holds real data, restore it ' +
  'after the run, and keep test data in {data}. If not, list it under "mayChange".';

type OnNote = (text: string) => void;

export class UserFileChanged extends BadInputError {}

export class UserFileGuard {
  readonly #directory: string;
  /** The identity of each guarded file. A file that the server's start replaces is no longer the user's. */
  readonly #guarded = new Map<string, string | undefined>();
  readonly #listing: ReturnType<typeof versionsIn>;
  readonly #onNote: OnNote;
  readonly #earlier: EarlierContents;
  readonly #changed = new Set<string>();
  readonly #versions = new Map<string, string | undefined>();
  /** The files that have no copy yet, whether or not they are guarded. */
  readonly #unsaved = new Set<string>();
  readonly #isExempt: (file: string) => boolean;
  /** All files but the logs and caches, whether or not they are still guarded. */
  readonly #dataFiles: readonly string[];
  #stores: OpenedStores | undefined;
  /** A client may swallow the error, so every later check repeats it. */
  #stop: UserFileChanged | undefined;

  /** Call before the nodes start. Undefined unless a target file runs on the user's own files. */
  static create({ target, deployment }: Parts, onNote: OnNote): UserFileGuard | undefined {
    const description = (target.plugin as Partial<ResolvedTarget>).resolvedFrom;
    if (!description || deployment.name !== 'local') return undefined;
    return new UserFileGuard(
      description.install?.from ?? path.dirname(target.file),
      description.mayChange ?? [],
      onNote,
    );
  }

  /** Existing tests have no check of the client. They first run during the start, which this covers. */
  static forExistingTests(parts: Parts, onNote: OnNote): UserFileGuard | undefined {
    if (declaredTests(parts.target.plugin, parts.workload.name) === undefined) return undefined;
    const guard = UserFileGuard.create(parts, onNote);
    guard?.begin();
    return guard;
  }

  constructor(directory: string, mayChange: readonly string[], onNote: OnNote) {
    this.#onNote = onNote;
    this.#directory = directory;
    const allowed = mayChange.map((each) => path.join(path.resolve(directory, each), '/'));
    const ownOutput = [1, 2].map((fd) => identity(fstatSync(fd)));
    this.#isExempt = (file) => {
      // Even a read changes SQLite's shared memory.
      if (file.endsWith('-shm') || allowed.some((each) => `${file}/`.startsWith(each))) return true;
      const stats = lstatSync(file, { throwIfNoEntry: false });
      return !stats?.isFile() || ownOutput.includes(identity(stats));
    };
    this.#listing = versionsIn(directory);
    const { visible, hidden } = this.#listing;
    for (const file of [...visible.keys(), ...hidden.keys()]) {
      if (this.#isExempt(file)) continue;
      this.#unsaved.add(file);
      if (!LOG_OR_CACHE.test(path.relative(directory, file))) this.#guarded.set(file, identityOf(file));
    }
    this.#dataFiles = [...this.#guarded.keys()];
    const groups = [visible, hidden].map((each) =>
      [...each.keys()].filter((file) => this.#guarded.has(file)),
    );
    const logsAndCaches = [...this.#unsaved].filter((file) => !this.#guarded.has(file));
    this.#earlier = new EarlierContents(directory, [...groups, logsAndCaches]);
  }

  get hasCopies(): boolean {
    return this.#earlier.hasCopies;
  }

  /** Call before the first request, because a server may save a write by replacing its file. */
  begin(): void {
    for (const [file, known] of this.#guarded) if (identityOf(file) !== known) this.#guarded.delete(file);
    const isTouched = (file: string): boolean => !this.#guarded.has(file) || this.#hasChanged(file);
    const visible = this.#dataFiles.filter((file) => this.#listing.visible.has(file));
    const effects = {
      touched: visible.filter(isTouched),
      untouched: visible.filter((file) => !isTouched(file)),
    };
    this.#stores = new OpenedStores(this.#directory, effects, this.#isExempt);
    this.acceptChanges();
  }

  /** The files stay guarded against further changes. */
  acceptChanges(): void {
    this.#stores?.acceptChanges();
    for (const database of this.#guarded.keys())
      for (const file of [database, `${database}-wal`]) this.#versions.set(file, fileVersion(file));
  }

  /** Saves the earlier content of each newly changed file, and names the copies in notes. */
  saveChangedFiles(): void {
    for (const line of this.#save(this.#newlyChanged())) this.#onNote(line);
  }

  /** Throws `UserFileChanged` if a guarded file has changed, unless it is hidden and has a copy. */
  check(stage: keyof typeof LEFT_BEHIND): void {
    if (this.#stop !== undefined) throw this.#stop;
    const changed = this.#newlyChanged();
    const store = this.#stores?.changedStore();
    if (changed.length === 0 && store === undefined) return;
    const copyLines = this.#save(changed);
    const file =
      changed.find((each) => !this.#listing.hidden.has(each) || !this.#earlier.hasCopy(each)) ?? store;
    if (file === undefined) {
      for (const line of [...copyLines, HIDDEN_FILE_ADVICE]) this.#onNote(line);
      return;
    }
    const name = this.#dataName(file);
    const noun = file === store ? 'directory' : 'file';
    const change = fileVersion(file) === undefined ? 'was deleted' : 'has changed';
    const serverAdvice = `use {data}/${path.basename(name)} instead; "prepare" can create or copy it.`;
    const advice =
      stage === 'tests'
        ? [
            'Your tests run in the directory of the target. If they did this, give them a file of their own.',
            `If the server did, make it ${serverAdvice}`,
          ]
        : [`Make the server ${serverAdvice}`];
    const lines = [
      `the run stopped before its load, because your ${noun} ${path.relative('', file)} ${change}`,
      `That ${noun} may hold real data. On local, {dir} is not a copy.`,
      LEFT_BEHIND[stage],
      ...copyLines,
      ...advice,
      `If tests may write to your ${noun}, add this line to the target: mayChange: [${JSON.stringify(name)}]`,
    ];
    this.#stop = new UserFileChanged('client-misfit', lines.join('\n'));
    throw this.#stop;
  }

  /** Saves nothing until a data file has changed, so a log that only grows leaves no copy. */
  #save(changed: readonly string[]): string[] {
    if (this.#changed.size === 0 && !this.#dataFiles.some((file) => this.#hasChanged(file))) return [];
    const others = [...this.#unsaved].filter((file) => this.#hasChanged(file));
    const files = [...changed, ...others].filter((file) => this.#unsaved.delete(file));
    return this.#earlier.save(files, this.#newFiles());
  }

  /** Compares a file with its version before the run. */
  #hasChanged(file: string): boolean {
    const { visible, hidden } = this.#listing;
    return fileVersion(file) !== (visible.get(file) ?? hidden.get(file));
  }

  #newFiles(): string[] {
    const now = versionsIn(this.#directory);
    return (['visible', 'hidden'] as const).flatMap((part) => newFiles(this.#listing[part], now[part]));
  }

  /** If other files of the same top directory have changed, their common directory is the data. */
  #dataName(file: string): string {
    const name = path.relative(this.#directory, file);
    const top = `${name.split('/')[0]}/`;
    const others = this.#dataFiles
      .filter((each) => !WAL_SUFFIX.test(each) && this.#listing.visible.has(each) && this.#hasChanged(each))
      .map((each) => path.relative(this.#directory, each))
      .filter((each) => each.startsWith(top));
    let common = name;
    while (!others.every((each) => `${each}/`.startsWith(`${common}/`))) common = path.dirname(common);
    return common;
  }

  /** Looks at each file by its path, because a listing that is cut short cannot show a deletion. */
  #newlyChanged(): string[] {
    const known = this.#changed.size;
    for (const [watched, version] of this.#versions) {
      const database = watched.replace(WAL_SUFFIX, '');
      if (!this.#guarded.has(database) || fileVersion(watched) === version) continue;
      // A database is complete only with the write-ahead log of the same moment.
      for (const file of [database, `${database}-wal`]) if (this.#guarded.has(file)) this.#changed.add(file);
    }
    return [...this.#changed].slice(known);
  }
}

function identity({ dev, ino, birthtimeMs }: Stats): string {
  return `${dev} ${ino} ${birthtimeMs}`;
}

function identityOf(file: string): string | undefined {
  const stats = lstatSync(file, { throwIfNoEntry: false });
  return stats && identity(stats);
}
