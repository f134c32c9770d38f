/**
 * A real server may open the developer's own database, such as `db.sqlite3` beside its source. Each
 * command therefore remembers the user's files before its first run, and saves a copy of those that a run
 * changes. A database may consist of many files, and a part of them is no database, so later runs add to the
 * same copies.
 */
import type { Catalog } from '../catalog.ts';
import { BadInputError } from '../core/errors.ts';
import { type Listing, statsOf, type Tier } from '../deployments/user-files/file-listing.ts';
import { type Prefix, prefixOf, startsWith } from '../deployments/user-files/file-prefix.ts';
import {
  realPath,
  shownPaths,
  UserFiles,
  unwatchedLines,
  WAL_SUFFIX,
} from '../deployments/user-files/user-files.ts';
import { declaredTests } from '../target/declared-tests.ts';
import { describedClientOf } from '../target/described-client.ts';
import type { Parts } from './assemble.ts';
import { EarlierContents } from './earlier-contents.ts';

const IF_HARMLESS = 'Keep test data in {data}, and list each file that holds no real data under "mayChange".';
const IF_LOG =
  'To silence this for a log, a cache or a pid file, list it under "mayChange". Keep data in {data}.';
/** A store under `mayChange` keeps the records of the check, and the run would then be refused. */
export const IF_NO_STORE = [
  'This workload must start without data, so its store cannot be a file of yours.',
  'For a file that is not a store, read "Your own files" in docs/reference/safety.md.',
] as const;
/** Reading more than this to recognize a growing log would delay the start by seconds. */
const LOG_BYTES_MAX = 2 ** 30;

/** A command has one catalog. The backups are by the file of the target, and the paths that it names. */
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
  /** Whether the workload of the latest run must start without data. */
  needsEmptyStore = false;
  readonly #listing: Listing;
  readonly #known: ReadonlySet<string>;
  readonly #earlier: EarlierContents;
  /** How each file began that is named like a log or a cache. */
  readonly #prefixes = new Map<string, Prefix | undefined>();
  readonly #changed = new Set<string>();
  readonly #noted = new Set<string>();
  /** The lines about unwatched files, until the user has seen them. */
  #unwatched: readonly string[];
  #onNote: (text: string) => void = () => {};

  /** Call before the nodes start. Undefined unless a target file runs on the user's own files. */
  static of({ target, settings, workload, deployment }: Parts, catalog: Catalog): UserFileBackup | undefined {
    const isolated = deployment.isolatesUserFilesFrom;
    const hasClientProgram = typeof target.plugin.clients[workload.name] === 'object';
    if (isolated === 'all' || (isolated === 'nodes' && !hasClientProgram)) return undefined;
    const files = UserFiles.of({ target: target.plugin, targetPath: target.file, settings });
    if (files === undefined) return undefined;
    const hasView = deployment.hasPrivateView === true;
    const key = JSON.stringify([target.file, files.mentioned, hasView]);
    const byTarget = backups.get(catalog) ?? new Map<string, UserFileBackup>();
    const backup = byTarget.get(key) ?? new UserFileBackup(files, hasView);
    backups.set(catalog, byTarget.set(key, backup));
    backup.needsEmptyStore =
      declaredTests(target.plugin, workload.name) === undefined &&
      describedClientOf(target.plugin, workload.name)?.resources === undefined;
    return backup;
  }

  /** With a private view, the backup is only a fall-back, and the view says what that does not watch. */
  constructor(files: UserFiles, hasView = false) {
    this.files = files;
    const listing = files.list();
    const known = listing.files.filter((file) => files.matters(file));
    const isLogOrCache = (file: string): boolean => files.isLogOrCache(file);
    const dataOf = (tier: Tier): string[] =>
      known.filter((file) => listing.standingOf(file)!.tier === tier && !isLogOrCache(file));
    this.#listing = listing;
    this.#known = new Set(known);
    this.#unwatched = hasView ? [] : unwatchedLines(listing);
    this.#earlier = new EarlierContents(files.base, [
      { files: dataOf('named') },
      { files: dataOf('visible') },
      // 300 small files in an unmarked `build/` may have displaced a larger database that stands alone.
      { files: dataOf('visible'), weightOf: (file) => listing.standingOf(file)!.crowding },
      { files: dataOf('hidden') },
      { files: dataOf('built') },
      // A name such as `cache/dump.rdb` must not let other caches displace a file that the target names.
      { files: known.filter((file) => isLogOrCache(file) && listing.standingOf(file)!.tier === 'named') },
      { files: known.filter(isLogOrCache) },
    ]);
    this.#readPrefixes(known.filter(isLogOrCache));
  }

  #readPrefixes(files: readonly string[]): void {
    const sized = files.map((file) => ({ file, size: statsOf(file)?.size ?? 0 }));
    let totalBytes = 0;
    for (const { file, size } of sized.sort((a, b) => a.size - b.size)) {
      totalBytes += size;
      if (totalBytes <= LOG_BYTES_MAX) this.#prefixes.set(file, prefixOf(file, size));
    }
  }

  /** See `RunEvidence.userFileCopies`. */
  get copyDirectory(): string | null | undefined {
    return this.#earlier.copyDirectory;
  }

  hasCopy(file: string): boolean {
    return this.#earlier.hasCopy(file);
  }

  /** Saves nothing while only logs have grown, because those have lost nothing. */
  save(changed: readonly string[]): void {
    // A database is complete only with the write-ahead log of the same moment.
    for (const database of changed.map((file) => file.replace(WAL_SUFFIX, '')))
      for (const file of [database, `${database}-wal`]) if (this.#known.has(file)) this.#changed.add(file);
    const needsNoCopy = (file: string): boolean =>
      this.#listing.isToolCache(file) || startsWith(file, this.#prefixes.get(file));
    if ([...this.#changed].every(needsNoCopy)) return;
    this.#earlier.save([...this.#changed], this.#listing.newFilesIn(this.files.list()));
  }

  /** Names the changed files and their new copies now, because the user may kill the command later. */
  announce(changed: readonly string[]): void {
    const lines = this.#noteOf(changed, this.#earlier.takeSentences());
    if (lines.length > 0) this.#onNote(lines.join('\n'));
  }

  /** Makes a run, saves the files that it has changed, and names each of them once in a command. */
  async during<T>(run: () => Promise<T>, onNote: (text: string) => void): Promise<T> {
    this.#onNote = onNote;
    for (const line of this.#unwatched) onNote(line);
    this.#unwatched = [];
    const before = this.files.list();
    const saveChanges = (): string[] => {
      const after = this.files.list();
      const changed = [...before.changedFiles(), ...before.newFilesIn(after)];
      this.save(changed);
      return changed.filter((file) => !before.isToolCache(file) && !after.isToolCache(file));
    };
    const announceData = (changed: readonly string[]): void =>
      this.announce(changed.filter((file) => this.files.matters(file)));
    // A second Ctrl-C ends the process at once, and the earlier contents are only in its memory.
    const onExit = (): void => announceData(saveChanges());
    process.once('exit', onExit);
    const [outcome] = await Promise.allSettled([run()]).finally(() => process.off('exit', onExit));
    const changed = saveChanges();
    if (outcome.status === 'fulfilled') {
      announceData(changed);
      return outcome.value;
    }
    if (outcome.reason instanceof UserFileChanged) throw outcome.reason.with(this.#earlier.takeSentences());
    // A file that may change can still explain an error, such as old data.
    this.announce(changed.filter((file) => !this.files.isOwnOutput(file)));
    throw outcome.reason;
  }

  #noteOf(changed: readonly string[], copies: readonly string[]): readonly string[] {
    const files: string[] = [];
    for (const file of changed) {
      if (!this.#noted.has(realPath(file))) files.push(file);
      this.#noted.add(realPath(file));
    }
    if (files.length === 0) return copies;
    const data = files.filter((file) => this.files.matters(file));
    const storeAdvice = this.needsEmptyStore ? ['Keep test data in {data}.', ...IF_NO_STORE] : [IF_HARMLESS];
    const advice = data.every((file) => this.files.isLogOrCache(file)) ? [IF_LOG] : storeAdvice;
    // A store that only appends, such as an append-only file under logs/, looks like a log.
    const grown = data.flatMap((file) => {
      const prefix = this.#prefixes.get(file);
      if (!prefix?.size || this.hasCopy(file) || !startsWith(file, prefix)) return [];
      return `${shownPaths([file])} has only grown, so it has no copy: its first ${prefix.size} bytes are its earlier content`;
    });
    return [
      `${shownPaths(files)} changed during the run; {dir} is your directory, not a copy`,
      ...(data.length > 0 ? advice : []),
      ...grown,
      ...copies,
    ];
  }
}
