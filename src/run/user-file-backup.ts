/**
 * A real server may open the developer's own database, such as `db.sqlite3` beside its source. Each
 * command therefore remembers the user's files before its first run, and saves a copy of those that a run
 * changes. A database may consist of many files, and a part of them is no database, so later runs add to the
 * same copies.
 */
import path from 'node:path';
import type { Catalog } from '../catalog.ts';
import { BadInputError } from '../core/errors.ts';
import type { Parts } from './assemble.ts';
import { EarlierContents } from './earlier-contents.ts';
import type { Listing } from './file-listing.ts';
import { UserFiles, WAL_SUFFIX } from './user-files.ts';

const NAMED_MAX = 5;
const IF_HARMLESS = 'Keep test data in {data}, and list each file that holds no real data under "mayChange".';

/** A command has one catalog. The backups are by the file of the target. */
const backups = new WeakMap<Catalog, Map<string, UserFileBackup>>();

/** The copies are named last, because a server may write its files late, or only when it stops. */
export class UserFileChanged extends BadInputError {
  readonly #lines: readonly string[];

  constructor(lines: readonly string[]) {
    super('client-misfit', lines.join('\n'));
    this.#lines = lines;
  }

  with(copies: readonly string[]): UserFileChanged {
    return new UserFileChanged([...this.#lines, ...copies]);
  }
}

export class UserFileBackup {
  readonly files: UserFiles;
  readonly #listing: Listing;
  readonly #known: ReadonlySet<string>;
  readonly #earlier: EarlierContents;
  readonly #changed = new Set<string>();
  readonly #noted = new Set<string>();

  /** Call before the nodes start. Undefined unless a target file runs on the user's own files. */
  static of(parts: Parts, catalog: Catalog): UserFileBackup | undefined {
    const files = UserFiles.of(parts);
    if (files === undefined) return undefined;
    const byTarget = backups.get(catalog) ?? new Map<string, UserFileBackup>();
    const backup = byTarget.get(parts.target.file) ?? new UserFileBackup(files);
    backups.set(catalog, byTarget.set(parts.target.file, backup));
    return backup;
  }

  constructor(files: UserFiles) {
    this.files = files;
    const listing = files.list();
    const known = listing.files.filter((file) => files.matters(file));
    const data = known.filter((file) => !files.isLogOrCache(file));
    this.#listing = listing;
    this.#known = new Set(known);
    this.#earlier = new EarlierContents(files.base, [
      data.filter((file) => !listing.isHidden(file)),
      data.filter((file) => listing.isHidden(file)),
      known.filter((file) => files.isLogOrCache(file)),
    ]);
  }

  /** See `RunEvidence.userFileCopies`. */
  get copyDirectory(): string | null | undefined {
    return this.#earlier.copyDirectory;
  }

  hasCopy(file: string): boolean {
    return this.#earlier.hasCopy(file);
  }

  /** Saves nothing until a data file has changed, so a log that only grows leaves no copy. */
  save(changed: readonly string[]): void {
    // A database is complete only with the write-ahead log of the same moment.
    for (const database of changed.map((file) => file.replace(WAL_SUFFIX, '')))
      for (const file of [database, `${database}-wal`]) if (this.#known.has(file)) this.#changed.add(file);
    if ([...this.#changed].every((file) => this.files.isLogOrCache(file))) return;
    this.#earlier.save([...this.#changed], this.#listing.newFilesIn(this.files.list()));
  }

  /** Makes a run, saves the files that it has changed, and names each of them once in a command. */
  async during<T>(run: () => Promise<T>, onNote: (text: string) => void): Promise<T> {
    const before = this.files.list();
    const [outcome] = await Promise.allSettled([run()]);
    const changed = [...before.changedFiles(), ...before.newFilesIn(this.files.list())];
    this.save(changed);
    const copies = this.#earlier.takeSentences();
    const hasFailed = outcome.status === 'rejected';
    if (hasFailed && outcome.reason instanceof UserFileChanged) throw outcome.reason.with(copies);
    // A file that may change can still explain an error, such as old data.
    const lines = this.#noteOf(
      hasFailed ? changed : changed.filter((file) => this.files.matters(file)),
      copies,
    );
    if (lines.length > 0) onNote(lines.join('\n'));
    if (hasFailed) throw outcome.reason;
    return outcome.value;
  }

  #noteOf(changed: readonly string[], copies: readonly string[]): readonly string[] {
    const files = changed.filter((file) => !this.#noted.has(file));
    if (files.length === 0) return copies;
    for (const file of files) this.#noted.add(file);
    const names = files.slice(0, NAMED_MAX).map((file) => path.relative('', file));
    const more = files.length > NAMED_MAX ? ` and ${files.length - NAMED_MAX} more` : '';
    return [
      `${names.join(', ')}${more} changed during the run; {dir} is your directory, not a copy`,
      ...(files.some((file) => this.files.matters(file)) ? [IF_HARMLESS] : []),
      ...copies,
    ];
  }
}
