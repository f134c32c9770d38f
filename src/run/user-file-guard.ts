/**
 * On `local`, a server may open the developer's own database, such as `db.sqlite3` beside its source. The
 * check of the client then stops after the first request that changes such a file, and existing tests stop
 * after their first execution. The guard saves what the file held before.
 */
import { fstatSync, lstatSync, type Stats } from 'node:fs';
import path from 'node:path';
import type { ResolvedTarget } from '../clients/resolve-target.ts';
import { BadInputError } from '../core/errors.ts';
import { declaredTests } from '../target/declared-tests.ts';
import type { Parts } from './assemble.ts';
import { changedFiles, type Versions, versionsIn } from './changed-files.ts';
import { EarlierContents } from './earlier-contents.ts';

/** A log grows just as an append-only database does, so only its name can tell them apart. */
const LOG_OR_CACHE = /(^|\/)(logs?|caches?)\/|\.(log|out|cache|pid)$/;
/** In WAL mode, SQLite writes to a new file, and changes the database only later. */
const WAL_SUFFIX = /-wal$/;

/** What each stage may have left in a file. */
const LEFT_BEHIND = {
  'set-up': 'faultline has not undone what "login" or "setUp" wrote there.',
  client: 'The check of the client may have left a test record there, which faultline does not remove.',
  start: 'Your tests have not run. faultline has not undone what the start of the server wrote there.',
  tests: 'faultline has not undone what your tests or the server wrote there.',
} as const;

export class UserFileChanged extends BadInputError {}

export class UserFileGuard {
  readonly #directory: string;
  /** The identity of each guarded file. A file that the server's start replaces is no longer the user's. */
  readonly #guarded = new Map<string, string>();
  readonly #earlier: EarlierContents;
  readonly #changed = new Set<string>();
  /** The sentences that name the copies so far. */
  readonly #copyLines: string[] = [];
  #versions: Versions = new Map();

  /** Call before the nodes start. Undefined unless a target file runs on the user's own files. */
  static create({ target, deployment }: Parts): UserFileGuard | undefined {
    const description = (target.plugin as Partial<ResolvedTarget>).resolvedFrom;
    if (!description || deployment.name !== 'local') return undefined;
    return new UserFileGuard(
      description.install?.from ?? path.dirname(target.file),
      description.mayChange ?? [],
    );
  }

  /** Existing tests have no check of the client. They first run during the start, which this covers. */
  static forExistingTests(parts: Parts): UserFileGuard | undefined {
    if (declaredTests(parts.target.plugin, parts.workload.name) === undefined) return undefined;
    const guard = UserFileGuard.create(parts);
    guard?.begin();
    return guard;
  }

  constructor(directory: string, mayChange: readonly string[]) {
    this.#directory = directory;
    const allowed = mayChange.map((each) => path.join(path.resolve(directory, each), '/'));
    const ownOutput = [1, 2].map((fd) => identity(fstatSync(fd)));
    for (const file of versionsIn(directory).keys()) {
      if (LOG_OR_CACHE.test(path.relative(directory, file))) continue;
      // Even a read changes SQLite's shared memory.
      if (file.endsWith('-shm')) continue;
      if (allowed.some((each) => `${file}/`.startsWith(each))) continue;
      const stats = lstatSync(file, { throwIfNoEntry: false });
      if (stats?.isFile() && !ownOutput.includes(identity(stats))) this.#guarded.set(file, identity(stats));
    }
    this.#earlier = new EarlierContents(directory, this.#guarded.keys());
  }

  /** Call before the first request, because a server may save a write by replacing its file. */
  begin(): void {
    for (const [file, known] of this.#guarded) {
      const stats = lstatSync(file, { throwIfNoEntry: false });
      if (stats === undefined || identity(stats) !== known) this.#guarded.delete(file);
    }
    this.acceptChanges();
  }

  /** The files stay guarded against further changes. */
  acceptChanges(): void {
    this.#versions = versionsIn(this.#directory);
  }

  /** Saves the earlier content of each newly changed file, and returns the sentences that name the copies. */
  saveChangedFiles(): string[] {
    const known = this.#changed.size;
    for (const changed of changedFiles(this.#versions, versionsIn(this.#directory))) {
      const database = changed.replace(WAL_SUFFIX, '');
      if (!this.#guarded.has(database)) continue;
      // A database is complete only with the write-ahead log of the same moment.
      for (const file of [database, `${database}-wal`]) if (this.#guarded.has(file)) this.#changed.add(file);
    }
    const lines = this.#earlier.save([...this.#changed].slice(known));
    this.#copyLines.push(...lines);
    return lines;
  }

  /** Throws `UserFileChanged` if a guarded file has changed. */
  check(stage: keyof typeof LEFT_BEHIND): void {
    this.saveChangedFiles();
    const [file] = this.#changed;
    if (file === undefined) return;
    const name = path.relative(this.#directory, file);
    const lines = [
      `the run stopped before its load, because your file ${path.relative('', file)} has changed`,
      'That file may hold real data. On local, {dir} is not a copy.',
      LEFT_BEHIND[stage],
      ...this.#copyLines,
      `Make the server use {data}/${path.basename(file)} instead; "prepare" can create or copy it.`,
      `If tests may write to your file, add this line to the target: mayChange: [${JSON.stringify(name)}]`,
    ];
    throw new UserFileChanged('client-misfit', lines.join('\n'));
  }
}

function identity({ dev, ino, birthtimeMs }: Stats): string {
  return `${dev} ${ino} ${birthtimeMs}`;
}
