/** The user's files that a run can reach: `{dir}`, and the paths beside it that a target names. */
import { fstatSync, type Stats } from 'node:fs';
import path from 'node:path';
import type { ResolvedTarget } from '../clients/resolve-target.ts';
import type { Parts } from './assemble.ts';
import { isSkipped, Listing, statsOf } from './file-listing.ts';

/** A log grows just as an append-only database does, so only its name can tell them apart. */
const LOG_OR_CACHE = /(^|\/)(logs?|caches?)\/|\.(log|out|cache|pid)$/;
const NAMED_PATH = /\{dir\}\/([^\s"'\\:;,&|<>{}]+)/g;
/** In WAL mode, SQLite writes to a new file, and changes the database only later. */
export const WAL_SUFFIX = /-wal$/;

export class UserFiles {
  readonly directory: string;
  /** The directory that contains all of the files. */
  readonly base: string;
  readonly #named: readonly string[];
  readonly #roots: readonly string[];
  readonly #allowed: readonly string[];
  readonly #ownOutput: readonly string[] = [1, 2].map((fd) => identity(fstatSync(fd)));

  /** Undefined unless a target file runs on the user's own files. */
  static of({ target, workload, deployment }: Parts): UserFiles | undefined {
    const description = (target.plugin as Partial<ResolvedTarget>).resolvedFrom;
    const isolated = deployment.isolatesUserFilesFrom;
    const hasClientProgram = typeof target.plugin.clients[workload.name] === 'object';
    if (!description || isolated === 'all' || (isolated === 'nodes' && !hasClientProgram)) return undefined;
    const directory = description.install?.from ?? path.dirname(target.file);
    return new UserFiles(directory, description.mayChange ?? [], JSON.stringify(description));
  }

  /** `targetText` is searched for paths that start with `{dir}`. */
  constructor(directory: string, mayChange: readonly string[], targetText: string) {
    this.directory = directory;
    this.#allowed = mayChange.map((each) => path.resolve(directory, each));
    const named = [...targetText.matchAll(NAMED_PATH)].map(([, name]) => name!);
    this.#named = named.filter((name) => !isSkipped(name)).map((name) => path.resolve(directory, name));
    this.#roots = [directory, ...this.#named.filter((each) => !contains(directory, each))];
    this.base = commonPath(directory, this.#roots);
  }

  list(): Listing {
    return new Listing(this.#roots);
  }

  /** Whether a change of this file concerns the user. Even a read changes SQLite's shared memory. */
  matters(file: string): boolean {
    const database = file.replace(WAL_SUFFIX, '');
    const isAllowed = this.#allowed.some((each) => contains(each, file) || each === database);
    if (isAllowed || file.endsWith('-shm')) return false;
    const stats = statsOf(file);
    return stats === undefined || (stats.isFile() && !this.#ownOutput.includes(identity(stats)));
  }

  isLogOrCache(file: string): boolean {
    return LOG_OR_CACHE.test(path.relative(this.directory, file));
  }

  /**
   * The file or directory that a server was given for its data, of which it has changed `file`: the path that
   * the target names, or else the directory that `file` shares with the other changes near it.
   */
  dataPath(file: string, changed: readonly string[]): string {
    const named = this.#named.filter((each) => contains(each, file) && !contains(each, this.directory));
    if (named.length > 0) return named.reduce((a, b) => (contains(a, b) ? b : a));
    const top = path.join(this.base, path.relative(this.base, file).split('/')[0]!);
    const near = changed.filter((each) => contains(top, each) && each !== `${file}-wal`);
    return commonPath(file, near);
  }
}

/** Tells a replaced file from the original. Undefined if the file is gone. */
export function identityOf(file: string): string | undefined {
  const stats = statsOf(file);
  return stats && identity(stats);
}

export function contains(outer: string, inner: string): boolean {
  return `${inner}/`.startsWith(path.join(outer, '/'));
}

function commonPath(first: string, others: readonly string[]): string {
  let common = first;
  while (!others.every((each) => contains(common, each))) common = path.dirname(common);
  return common;
}

function identity({ dev, ino, birthtimeMs }: Stats): string {
  return `${dev} ${ino} ${birthtimeMs}`;
}
