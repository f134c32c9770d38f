/** Finds the directories that suites have written, in `runs/suites` or wherever `--out` has put them. */
import { type Dirent, existsSync, lstatSync, readdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { RUNS_DIR, SUITE_FILES, SUITES_DIR } from '../core/runs-layout.ts';
import { listFiles } from '../store/contained-file.ts';
import { readIfValid, SUITE_HEAD } from '../store/suite-links.ts';
import { fileIn } from './run-files.ts';

/** What the page of a suite links to, and its outcome. */
const PUBLISHED: readonly string[] = [
  SUITE_FILES.page,
  SUITE_FILES.outcome,
  SUITE_FILES.failures,
  SUITE_FILES.runs,
];

export interface SuiteDirectory {
  /** Its segment of a URL. */
  readonly name: string;
  readonly dir: string;
  /** It lies outside `runs/suites`, so it may also hold a user's files, as after `--out .`. */
  readonly isShared: boolean;
}

/**
 * The suite that owns `runsDir`, the suites directly in `runsDir` or `searchedDir`, and then those in
 * `runs/suites`, latest first. Each call looks again, because a night may start while the server runs.
 */
export function suiteDirectories(runsDir: string, searchedDir?: string): SuiteDirectory[] {
  const stored = subdirectories(path.join(runsDir, SUITES_DIR))
    .reverse()
    .map((dir) => ({ name: path.basename(dir), dir, isShared: false }));
  const parents = searchedDir === undefined ? [runsDir] : [runsDir, searchedDir];
  // The trailing `.` follows a link that the user has named.
  const others = parents.flatMap((parent) => subdirectories(`${parent}${path.sep}.`).filter(isSuite));
  const names = new Set(stored.map(({ name }) => name));
  const shared = [ownSuite(runsDir) ?? [], others.map(sharedDirectory)].flat().map((suite) => {
    let { name } = suite;
    while (names.has(name)) name += '_';
    names.add(name);
    return { ...suite, name };
  });
  return [...shared, ...stored];
}

/** The suite whose failures are stored in `runsDir`. */
export function ownSuite(runsDir: string): SuiteDirectory | undefined {
  const dir = path.join(runsDir, '..');
  const isOwned = path.basename(path.resolve(runsDir)) === RUNS_DIR && isSuite(dir);
  return isOwned ? sharedDirectory(dir) : undefined;
}

/** `dir` itself, unless it is the directory of a suite. */
export function runsDirIn(dir: string): string {
  return isSuite(dir) ? path.join(dir, RUNS_DIR) : dir;
}

export function isSuite(dir: string): boolean {
  return (
    existsSync(path.join(dir, SUITE_FILES.head)) && readIfValid(dir, SUITE_FILES.head, SUITE_HEAD) !== null
  );
}

/** Null unless the site has this file. The real path decides, because a link may lead to a user's file. */
export function publishedFile(suite: SuiteDirectory, parts: readonly string[]): string | null {
  const file = fileIn(suite.dir, parts);
  if (file === null) return null;
  return isPublished(suite, path.relative(realpathSync(suite.dir), file).split(path.sep)[0]!) ? file : null;
}

function isPublished({ isShared }: SuiteDirectory, entry: string): boolean {
  return !isShared || PUBLISHED.includes(entry);
}

export function publishedFiles(suite: SuiteDirectory): string[] {
  return readdirSync(suite.dir, { withFileTypes: true })
    .filter(({ name }) => isPublished(suite, name))
    .flatMap((entry) => {
      if (entry.isDirectory()) return listFiles(suite.dir, entry.name);
      return entry.isFile() ? [entry.name] : [];
    });
}

/** The server rejects a segment that starts with a dot. */
function sharedDirectory(dir: string): SuiteDirectory {
  return { name: path.basename(path.resolve(dir)).replace(/^\.|^$/, '_'), dir, isShared: true };
}

function subdirectories(dir: string): string[] {
  return entriesOf(dir)
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => path.join(dir, name))
    .sort();
}

/** Follows no link: it may lead anywhere. */
export function entriesOf(dir: string): Dirent[] {
  if (lstatSync(dir, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  return readdirSync(dir, { withFileTypes: true });
}
