/**
 * A copy-on-write view of the user's files. All programs of one cluster share it, so they see each other's
 * writes, also after a restart. The next cluster starts from the real files again.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { FaultlineError, messageOf } from '../../core/errors.ts';
import { oncePerSeries } from '../../core/run-series.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import { warning, withWarnings } from '../../core/warnings/warning.ts';
import { missingPrograms } from '../../runtimes/host-programs.ts';
import type { ClusterSpec } from '../deployment.ts';
import { isBuildOutput, isSkipped, namesIn, statsOf } from './file-listing.ts';
import { isText, prefixOf, startsWith } from './file-prefix.ts';
import { type Mount, OverlayNamespace } from './overlay-namespace.ts';
import { contains, realPath, shownPaths, type UserFiles, unwatchedLines, WAL_SUFFIX } from './user-files.ts';
import { writeBack } from './write-back.ts';

/** An SQLite database is complete only with these files. */
const DATABASE_SUFFIXES = ['', '-wal', '-shm', '-journal'] as const;
const WARNED_FILES_MAX = 5;

export type ViewSpec = Pick<ClusterSpec, 'runDir' | 'series' | 'isForCheck' | 'onNote' | 'onWarning'> &
  Partial<Pick<ClusterSpec, 'needs'>>;

export class PrivateView {
  readonly #files: UserFiles;
  readonly #spec: ViewSpec;
  readonly #namespace: OverlayNamespace;
  readonly #sinceMs = Date.now();
  #startedMs = Infinity;
  /** The files that may hold data and were written after the start. Known once the view is closed. */
  #written: readonly string[] = [];

  private constructor(files: UserFiles, spec: ViewSpec, namespace: OverlayNamespace) {
    this.#files = files;
    this.#spec = spec;
    this.#namespace = namespace;
  }

  /** Undefined if the run needs no view, or cannot have one. The guard of the files then protects them. */
  static async open(files: UserFiles | undefined, spec: ViewSpec): Promise<PrivateView | undefined> {
    if (files === undefined) return undefined;
    try {
      const mounts = mountsFor(files, keptPaths(files, spec), realPath(spec.runDir));
      if (mounts.length === 0) return undefined;
      const missing = missingPrograms(['unshare', 'nsenter', 'mount']);
      if (missing.length > 0) throw new Error(`${missing.join(' and ')} of util-linux must be installed`);
      return new PrivateView(files, spec, await OverlayNamespace.make(mounts, spec.runDir));
    } catch (error) {
      const line = `the nodes can write to your files, because a private view cannot be mounted: ${messageOf(error)}`;
      await oncePerSeries(spec.series, ['no view', files.directory], async () =>
        spec.onWarning?.([line, ...unwatchedLines(files.list())].join('\n')),
      );
      return undefined;
    }
  }

  /** The prefix of a command that runs in the view. */
  wrapper(cwd: string = process.cwd()): string[] {
    return this.#namespace.wrapper(cwd);
  }

  /** What the nodes write before they have started, such as a build, is not taken for their data. */
  onNodesStarted(): void {
    this.#startedMs = Date.now();
  }

  /** See `ClusterEvidence.diskReach`. The files may be mere output, so the verdict stands. */
  get diskReach(): CheckResult | undefined {
    const hasDiskFaults = this.#spec.needs?.some((each) => each.startsWith('disk.'));
    if (!hasDiskFaults || this.#written.length === 0) return undefined;
    const files = this.#written.slice(0, WARNED_FILES_MAX).map((file) => path.relative('', file));
    const summary = `no disk fault reaches ${shownPaths(this.#written)}`;
    return withWarnings<CheckResult>({ checker: 'disk-reach', valid: true, summary, anomalies: [] }, [
      warning('files-beyond-disk-faults', { files }),
    ]);
  }

  /** Call when the programs have exited. */
  async close(): Promise<void> {
    try {
      // A file that has been written back can no longer be compared with its earlier content.
      this.#written = this.#writtenData();
      this.#writeAllowedFiles();
      await this.#noteDiscardedFiles();
    } finally {
      this.#namespace.close();
    }
  }

  /** A mount of the real path would keep a program from creating, renaming or deleting it. */
  #writeAllowedFiles(): void {
    const { root, changes } = this.#namespace;
    const paths = keptPaths(this.#files, this.#spec)
      .flatMap((each) => DATABASE_SUFFIXES.map((suffix) => each + suffix))
      .filter((each) => changes.some(({ directory }) => contains(directory, each)));
    try {
      writeBack({ root, sinceMs: this.#sinceMs }, paths);
    } catch (error) {
      throw new FaultlineError('cannot-write', `cannot write the files of "mayChange": ${messageOf(error)}`);
    }
  }

  async #noteDiscardedFiles(): Promise<void> {
    const { onNote, series } = this.#spec;
    const files = this.#files;
    if (onNote === undefined) return;
    const real = realPath(files.directory);
    const written = this.#written.filter((file) => files.matters(file));
    if (written.length === 0) return;
    const lines = [
      `the run wrote to a private copy of ${shownPaths(written)}; your own files are unchanged`,
      'Disk faults and wipes reach only {data}, so keep the data of a server there. ' +
        'List only a log or a report under "mayChange", because the run then changes the real file.',
    ];
    await oncePerSeries(series, ['discarded files', real], async () => onNote(lines.join('\n')));
  }

  #writtenData(): string[] {
    const { directory: given } = this.#files;
    const real = realPath(given);
    const asGiven = (file: string): string =>
      contains(real, file) ? path.join(given, path.relative(real, file)) : file;
    const written = this.#namespace.changes
      .flatMap(({ directory, upper }) => this.#writtenFiles(directory, upper))
      .filter((file) => !file.endsWith('-shm') && !(this.#files.isLog(asGiven(file)) && this.#gotLines(file)))
      .map((file) => asGiven(file).replace(WAL_SUFFIX, ''));
    return [...new Set(written)];
  }

  /** Whether the run has only appended text to the file, which tells `logs/app.txt` from `logs/app.db`. */
  #gotLines(file: string): boolean {
    const [viewed, size] = [this.#namespace.root + file, statsOf(file)?.size];
    return isText(viewed) && (size === undefined || startsWith(viewed, prefixOf(file, size)));
  }

  #writtenFiles(directory: string, upper: string): string[] {
    if (isBuildOutput(namesIn(this.#namespace.root + directory))) return [];
    return namesIn(upper).flatMap((name) => {
      const [file, changed] = [path.join(directory, name), `${upper}/${name}`];
      const stats = isSkipped(name) ? undefined : statsOf(changed);
      if (stats?.isDirectory()) return this.#writtenFiles(file, changed);
      return stats?.isFile() && stats.ctimeMs >= this.#startedMs ? [file] : [];
    });
  }
}

/** The real paths whose changes outlast the view. The records of a check must not reach the run after it. */
function keptPaths(files: UserFiles, { isForCheck }: ViewSpec): string[] {
  return isForCheck ? [] : [...new Set(files.allowed.map(realPath))];
}

/** Empty if every file may change. */
function mountsFor(files: UserFiles, allowed: readonly string[], runDir: string): Mount[] {
  const isWritten = (each: string): boolean => [runDir, ...allowed].some((outer) => contains(outer, each));
  // An archive is unpacked into the run's directory.
  const roots = files.roots.filter((root) => root !== files.directory || !statsOf(realPath(root))?.isFile());
  const directories = roots
    .map(realPath)
    .filter((root) => !isWritten(root))
    .map(nearestDirectory);
  if (directories.includes('/')) throw new Error('the target names a path in the root directory');
  const outermost = directories.filter((each) => !directories.some((o) => o !== each && contains(o, each)));
  const isCovered = (each: string): boolean => outermost.some((outer) => contains(outer, each));
  const kinds = new Map<string, Mount['kind']>(outermost.map((each) => [each, 'overlay']));
  for (const each of mountPoints().filter(isCovered)) {
    const stats = statsOf(each);
    if (stats !== undefined) kinds.set(each, stats.isDirectory() && !isWritten(each) ? 'overlay' : 'real');
  }
  // The file of a socket in an overlay does not lead to the server that listens on the real one.
  for (const each of [runDir, ...listeningSockets()].filter(isCovered)) kinds.set(each, 'real');
  return [...kinds].map(([path, kind]) => ({ kind, path }));
}

/** A server creates, renames and deletes files beside its database, so the whole directory is covered. */
function nearestDirectory(file: string): string {
  return statsOf(file)?.isDirectory() ? file : nearestDirectory(path.dirname(file));
}

function mountPoints(): string[] {
  const unescaped = (text: string): string =>
    text.replace(/\\([0-7]{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8)));
  const lines = readFileSync('/proc/self/mountinfo', 'utf8').trim().split('\n');
  return lines.map((line) => unescaped(line.split(' ')[4]!));
}

function listeningSockets(): string[] {
  const paths = readFileSync('/proc/net/unix', 'utf8').matchAll(/^\S+:(?: +\w+){6} (\/.*)$/gm);
  return [...paths].map(([, file]) => realPath(file!)).filter((file) => statsOf(file)?.isSocket());
}
