/** The user's files that a run can reach: `{dir}`, and the paths beside it that are named or linked. */
import { realpathSync, type Stats } from 'node:fs';
import path from 'node:path';
import type { ResolvedTarget } from '../../clients/resolve-target.ts';
import { globalValue } from '../../clients/template.ts';
import type { ClusterSpec } from '../deployment.ts';
import { ENTRIES_MAX, isSkipped, Listing, statsOf } from './file-listing.ts';
import { ownOutputFiles } from './own-output.ts';

/**
 * A log grows just as an append-only database does, so only its name can tell them apart. The name may spare
 * a run its stop, but does not decide whether lost content gets a copy.
 */
const LOG = /(^|\/)logs?\/|\.(log|out|pid)$/;
const CACHE = /(^|\/)caches?\/|\.cache$/;
const GLOBAL_PLACEHOLDER = /\{((?:settings|env)\.[\w-]+)\}/g;
const NAMED_PATH = /\{dir\}\/([^\s"'\\:;,&|<>{}]+)/g;
/** A path that has spaces, commas or colons reaches to the end of its text. */
const NAMED_TEXT = /\{dir\}\/([^"'\\{]+)/g;
const WORD = /[^\s"'\\:;,&|<>{}=?[\]]+/g;
const NAMED_MAX = 5;
/** In WAL mode, SQLite writes to a new file, and changes the database only later. */
export const WAL_SUFFIX = /-wal$/;

export class UserFiles {
  readonly directory: string;
  /** The paths of `mayChange`, and those that they link to. */
  readonly allowed: readonly string[];
  /** The paths that the target starts with `{dir}`, and the existing ones that it mentions otherwise. */
  readonly mentioned: readonly string[];
  readonly #named: readonly string[];
  readonly #givenRoots: readonly string[];
  #roots: readonly string[] | undefined;
  #ownOutput: ReadonlySet<string> | undefined;

  /** Undefined unless the target is a target file. */
  static of(spec: Pick<ClusterSpec, 'target' | 'targetPath' | 'settings'>): UserFiles | undefined {
    const description = (spec.target as Partial<ResolvedTarget>).resolvedFrom;
    if (!description) return undefined;
    const { install, mayChange = [], tests } = description;
    const own = path.dirname(spec.targetPath);
    const text = JSON.stringify([description, spec.settings]).replace(GLOBAL_PLACEHOLDER, (whole, name) =>
      name.startsWith('env.') && !(name.slice(4) in process.env)
        ? whole
        : String(globalValue(name, spec.settings)),
    );
    return new UserFiles(install?.from ?? own, mayChange, text, tests === undefined ? [] : [own]);
  }

  /** `targetText` is searched for paths. Programs also run in the `otherDirectories`. */
  constructor(
    directory: string,
    mayChange: readonly string[],
    targetText: string,
    otherDirectories: readonly string[] = [],
  ) {
    const located = (name: string): string => path.resolve(directory, name);
    const found = (pattern: RegExp): string[] =>
      [...targetText.matchAll(pattern)]
        .map(([word, name]) => (name === undefined ? word : `./${name}`))
        .filter((name) => !name.split('/').includes('node_modules'));
    // An absolute word outside the directory is more likely a program, or the path of a request.
    const words = [...found(NAMED_TEXT), ...found(WORD).filter((word) => !isSkipped(word))]
      .filter((word) => !path.isAbsolute(word) || contains(directory, word))
      .map(located)
      .filter((each) => !contains(each, directory) && statsOf(each) !== undefined);
    this.directory = directory;
    this.allowed = [...new Set(mayChange.map(located).flatMap((each) => [each, realPath(each)]))];
    this.#named = found(NAMED_PATH).map(located);
    this.mentioned = [...new Set([...this.#named, ...words])].sort();
    const beside = [...this.mentioned, ...otherDirectories].filter((each) => !contains(directory, each));
    this.#givenRoots = [directory, ...beside];
  }

  /** `directory`, and the paths outside it. Those may be files, or be missing. */
  get roots(): readonly string[] {
    if (this.#roots !== undefined) return this.#roots;
    const real = realPath(this.directory);
    const linked = this.#listFrom(this.#givenRoots)
      .links.map(realPath)
      .filter((each) => !contains(real, each) && !contains(each, real))
      .filter((each) => statsOf(each)?.isFile() || statsOf(each)?.isDirectory());
    this.#roots = [...this.#givenRoots, ...linked];
    return this.#roots;
  }

  /** The directory that contains all of the files. */
  get base(): string {
    return commonPath(this.directory, this.roots);
  }

  list(): Listing {
    return this.#listFrom(this.roots);
  }

  #listFrom(roots: readonly string[]): Listing {
    return new Listing(
      roots,
      this.mentioned.filter((each) => !contains(each, this.directory)),
    );
  }

  /** Whether a change of this file concerns the user. Even a read changes SQLite's shared memory. */
  matters(file: string): boolean {
    const database = file.replace(/-(wal|journal)$/, '');
    const isAllowed = this.allowed.some((each) => contains(each, file) || each === database);
    if (isAllowed || file.endsWith('-shm')) return false;
    const stats = statsOf(file);
    return stats === undefined || (stats.isFile() && !this.isOwnOutput(file));
  }

  /** Whether the file receives what faultline prints. */
  isOwnOutput(file: string): boolean {
    this.#ownOutput ??= new Set(ownOutputFiles().map(identity));
    return this.#ownOutput.has(identityOf(file) ?? '');
  }

  isLog(file: string): boolean {
    return LOG.test(path.relative(this.directory, file));
  }

  isLogOrCache(file: string): boolean {
    return this.isLog(file) || CACHE.test(path.relative(this.directory, file));
  }

  /**
   * The file or directory that a server was given for its data, of which it has changed `file`: the path that
   * the target names, or else the directory that `file` shares with the other changes near it.
   */
  dataPath(file: string, changed: readonly string[]): string {
    const named = this.#named.filter((each) => contains(each, file) && !contains(each, this.directory));
    if (named.length > 0) return named.reduce((a, b) => (contains(a, b) ? b : a));
    const base = contains(this.directory, file) ? this.directory : this.base;
    const top = path.join(base, path.relative(base, file).split('/')[0]!);
    const near = changed.filter((each) => contains(top, each) && each !== `${file}-wal`);
    return commonPath(file, near);
  }
}

/** Says which of the user's files a listing lacks. Empty if it has all but build output. */
export function unwatchedLines({ incomplete }: Listing): string[] {
  if (incomplete.length === 0) return [];
  return [
    `faultline does not watch all of your files in ${shownPaths(incomplete.toSorted())}, because it lists ` +
      `only ${ENTRIES_MAX} entries; a change there gets no stop and no copy, unless the target names the file`,
  ];
}

/** The first few paths, relative to the working directory. */
export function shownPaths(paths: readonly string[]): string {
  const names = paths.slice(0, NAMED_MAX).map((each) => path.relative('', each) || '.');
  return names.join(', ') + (paths.length > NAMED_MAX ? ` and ${paths.length - NAMED_MAX} more` : '');
}

/** Resolves the symbolic links in the part of the path that exists. */
export function realPath(file: string): string {
  try {
    return realpathSync(file);
  } catch {
    return path.join(realPath(path.dirname(file)), path.basename(file));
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

export function commonPath(first: string, others: readonly string[]): string {
  let common = first;
  while (!others.every((each) => contains(common, each))) common = path.dirname(common);
  return common;
}

function identity({ dev, ino, birthtimeMs }: Stats): string {
  return `${dev} ${ino} ${birthtimeMs}`;
}
