/**
 * Stops a run before its load reaches the developer's own database. The check of the client stops after the
 * first request that changes one of the user's files, and existing tests stop after their first execution.
 *
 * A hidden file may be data (`.data/db.json`) or a tool's cache (`.eslintcache`). Its change stops the run
 * only if no copy can be saved.
 */
import path from 'node:path';
import type { Catalog } from '../catalog.ts';
import { fileVersion, type Listing } from '../deployments/user-files/file-listing.ts';
import { identityOf, WAL_SUFFIX } from '../deployments/user-files/user-files.ts';
import { declaredTests } from '../target/declared-tests.ts';
import type { Parts } from './assemble.ts';
import { successorFiles } from './opened-stores.ts';
import { IF_NO_STORE, UserFileBackup, UserFileChanged } from './user-file-backup.ts';

/** What each stage may have left in a file. */
const LEFT_BEHIND = {
  'set-up': 'faultline has not undone what the server, "login" or "setUp" wrote there.',
  client: 'The check of the client may have left a test record there, which faultline does not remove.',
  start: 'Your tests have not run. faultline has not undone what the start of the server wrote there.',
  tests: 'faultline has not undone what your tests or the server wrote there.',
} as const;

type Stage = keyof typeof LEFT_BEHIND;

export class UserFileGuard {
  readonly #backup: UserFileBackup;
  readonly #listing: Listing;
  /** The identity of each guarded file. A file that the server's start replaces is no longer the user's. */
  readonly #guarded = new Map<string, string | undefined>();
  #successors: readonly string[] = [];
  readonly #versions = new Map<string, string | undefined>();
  /** A client may swallow the error, so every later check repeats it. */
  #stop: UserFileChanged | undefined;

  /** Call before the nodes start. Undefined unless a target file runs on the user's own files. */
  static create(parts: Parts, catalog: Catalog): UserFileGuard | undefined {
    const backup = UserFileBackup.of(parts, catalog);
    return backup && new UserFileGuard(backup);
  }

  /** Existing tests have no check of the client. They first run during the start, which this covers. */
  static forExistingTests(parts: Parts, catalog: Catalog): UserFileGuard | undefined {
    if (declaredTests(parts.target.plugin, parts.workload.name) === undefined) return undefined;
    const guard = UserFileGuard.create(parts, catalog);
    guard?.begin();
    return guard;
  }

  constructor(backup: UserFileBackup) {
    const { files } = backup;
    this.#backup = backup;
    this.#listing = files.list();
    for (const file of this.#listing.files)
      if (files.matters(file) && !files.isLogOrCache(file) && !this.#listing.isToolCache(file))
        this.#guarded.set(file, identityOf(file));
  }

  /** Call before the first request, because a server may save a write by replacing its file. */
  begin(): void {
    for (const [file, known] of this.#guarded) if (identityOf(file) !== known) this.#guarded.delete(file);
    this.#successors = successorFiles(this.#backup.files, this.#listing, [...this.#guarded.keys()]);
    this.acceptChanges();
  }

  /** The files stay guarded against further changes. */
  acceptChanges(): void {
    const databases = [...this.#guarded.keys()].flatMap((file) => [file, `${file}-wal`]);
    for (const file of [...databases, ...this.#successors]) this.#versions.set(file, fileVersion(file));
  }

  /** Throws `UserFileChanged` if a guarded file has changed, unless it is hidden and has a copy. */
  check(stage: Stage): void {
    if (this.#stop !== undefined) throw this.#stop;
    const changed = [...this.#versions]
      .filter(([file, version]) => fileVersion(file) !== version)
      .map(([file]) => file.replace(WAL_SUFFIX, ''));
    const isHarmless = (file: string): boolean => this.#listing.isHidden(file) && this.#backup.hasCopy(file);
    if (changed.every(isHarmless)) return;
    const sinceStart = this.#listing.changedFiles();
    this.#backup.save([...changed, ...sinceStart]);
    const file = changed.find((each) => !isHarmless(each));
    if (file === undefined) return void this.#backup.announce(changed);
    this.#stop = new UserFileChanged(this.#stopLines(file, sinceStart, stage));
    throw this.#stop;
  }

  #stopLines(file: string, changed: readonly string[], stage: Stage): string[] {
    const { files } = this.#backup;
    const [noun, subject] = this.#listing.has(file) ? ['file', file] : ['directory', path.dirname(file)];
    const change = fileVersion(subject) === undefined ? 'was deleted' : 'has changed';
    const others = changed.filter((each) => !this.#listing.isHidden(each) && !files.isLogOrCache(each));
    const data = files.dataPath(subject, others);
    const name = path.relative(files.directory, data);
    const serverAdvice =
      fileVersion(data) === ''
        ? `use {data} instead of {dir}/${name}.`
        : `use {data}/${path.basename(name)} instead of {dir}/${name}; "prepare" can create or copy it.`;
    const advice =
      stage === 'tests'
        ? [
            'Your tests run in the directory of the target. If they did this, give them a file of their own.',
            `If the server did, make it ${serverAdvice}`,
          ]
        : [`Make the server ${serverAdvice}`];
    const ifAllowed = [
      `If tests may write to ${name}, add this line to the target: mayChange: [${JSON.stringify(name)}]`,
      'faultline does not reset such files, so a later run may find the data of an earlier one.',
    ];
    return [
      `the run stopped before its load, because your ${noun} ${path.relative('', subject)} ${change}`,
      `That ${noun} may hold real data. {dir} is your directory, not a copy.`,
      LEFT_BEHIND[stage],
      ...advice,
      ...(this.#backup.needsEmptyStore ? IF_NO_STORE : ifAllowed),
    ];
  }
}
