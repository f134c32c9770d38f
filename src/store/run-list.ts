/** Lists stored runs, finds one by name, and suggests near matches. */
import { type Dirent, existsSync, lstatSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { BadInputError, FaultlineError } from '../core/errors.ts';
import { editDistance, nearest } from '../core/nearest.ts';
import { isRunName } from '../core/runs-layout.ts';
import type { Scenario } from '../core/scenario.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { fileError, isMissing } from './file-errors.ts';
import { FILES, LATEST, RUNS_DIR, SUITES_DIR } from './run-directory.ts';
import { RESULT_FORMAT, SCENARIO_FORMAT } from './run-formats.ts';
import { stampOf } from './run-name.ts';
import { readStored, type StoredFormat } from './stored-json.ts';

export interface RunEntry {
  readonly name: string;
  readonly dir: string;
  readonly scenario: Scenario;
  /** Null if the run did not finish. */
  readonly valid: Verdict | null;
}

const SUGGESTED_MAX = 3;

/** All runs in the directory, newest first. Omits runs whose scenario cannot be read. */
export function listRuns(runsDir: string = RUNS_DIR): RunEntry[] {
  return runNames(runsDir).flatMap((name) => {
    const dir = join(runsDir, name);
    const scenario = readIfValid(dir, FILES.scenario, SCENARIO_FORMAT);
    if (scenario === null) return [];
    const result = readIfValid(dir, FILES.result, RESULT_FORMAT);
    return [{ name, dir, scenario, valid: result?.valid ?? null }];
  });
}

/** The directory of a run, which a file directly in it also names. Throws `no-such-run` with suggestions. */
export function findRun(typed: string, runsDir: string = RUNS_DIR): string {
  const dirOrName = [typed, join(runsDir, typed)].some(isFileInRun) ? dirname(typed) : typed;
  const parent = dirOrName === LATEST ? runsDir : dirname(dirOrName);
  const latest = basename(dirOrName) === LATEST ? latestIn(parent) : null;
  if (latest !== null && isRun(latest)) return latest;
  const named = join(runsDir, dirOrName);
  if (latest === null) for (const dir of [dirOrName, named]) if (isRun(dir)) return dir;
  throw new BadInputError(
    'no-such-run',
    noSuchRun(latest ?? dirOrName, { runsDir, names: runNames(runsDir), named }),
  );
}

/** The report counts even if it is missing, because `report` and `open` render it. */
function isFileInRun(file: string): boolean {
  if (!isRun(dirname(file))) return false;
  return basename(file) === FILES.report || statSync(file, { throwIfNoEntry: false })?.isFile() === true;
}

/**
 * For commands that take either a run or a file: true for a file that faultline has stored in a run, and that
 * is no input by itself. A history and a shrunk run are such inputs.
 */
export function standsForRun(file: string): boolean {
  const names: string[] = Object.values(FILES).filter(
    (each) => each !== FILES.history && each !== FILES.shrunk,
  );
  return names.includes(basename(file)) && isFileInRun(file);
}

/**
 * The most recently started run, even if it is damaged: an earlier one must not answer in its place. The link
 * counts unless a run has arrived since it was made. In a CI artifact, `latest` is a copy of a run.
 */
function latestIn(runsDir: string): string | null {
  const link = join(runsDir, LATEST);
  const name = newestName(runsDir);
  if (name === undefined) {
    if (isRun(link)) return realpathSync(link);
    const [renamed] = runNames(runsDir);
    return renamed === undefined ? null : join(runsDir, renamed);
  }
  const newest = join(runsDir, name);
  if (!isRun(link) || !isRun(newest)) return newest;
  const stats = lstatSync(link);
  const isCurrent = stats.isSymbolicLink()
    ? stats.mtimeMs > lstatSync(join(newest, FILES.scenario)).mtimeMs
    : isNewerCopy(runsDir);
  return isCurrent ? realpathSync(link) : newest;
}

/** An empty directory belongs to a run that is just starting, or never did. */
function newestName(runsDir: string): string | undefined {
  return directoryNames(runsDir).find(
    (name) => isRunName(name) && directoryEntries(join(runsDir, name)).length > 0,
  );
}

/** Whether the directory `latest` holds a later run than all others, because it came without its original. */
function isNewerCopy(runsDir: string): boolean {
  const name = newestName(runsDir);
  if (name === undefined) return true;
  const result = readIfValid(join(runsDir, LATEST), FILES.result, RESULT_FORMAT);
  const startedAt = new Date(result?.provenance.startedAt ?? Number.NaN);
  return !Number.isNaN(startedAt.getTime()) && stampOf(startedAt) > name;
}

interface Lookup {
  readonly runsDir: string;
  readonly names: readonly string[];
  readonly named: string;
}

function noSuchRun(typed: string, { runsDir, names, named }: Lookup): string {
  const directory = existsSync(typed) ? typed : existsSync(named) ? named : null;
  const what =
    directory === null
      ? `there is no run "${typed}" in ${runsDir}`
      : `${directory} is not a run: it has no ${FILES.scenario}`;
  const near = nearestRuns(typed, names);
  const suites = join(runsDir, SUITES_DIR);
  if (near.length === 0 && existsSync(suites))
    return `${what}; the runs of suites are under ${suites}, so give the directory that the suite printed`;
  if (near.length === 0) return `${what}; there are no runs in ${runsDir} yet`;
  return `${what}; did you mean ${near.map((name) => `"${name}"`).join(' or ')}?`;
}

/** Runs whose name contains the input, or else `latest` or the closest by edit distance; newest first. */
function nearestRuns(typed: string, names: readonly string[]): string[] {
  const word = typed.split('/').filter(Boolean).pop() ?? '';
  const holding = word === '' ? [] : names.filter((name) => name.includes(word));
  if (holding.length > 0) return holding.slice(0, SUGGESTED_MAX);
  if (names.length > 0 && word !== LATEST && nearest(word, [LATEST]) !== undefined) return [LATEST];
  const ranked = names.map((name) => ({ name, distance: editDistance(word, name) }));
  ranked.sort((a, b) => a.distance - b.distance);
  return ranked.slice(0, SUGGESTED_MAX).map(({ name }) => name);
}

/** Names of the run directories, newest first: a name starts with its timestamp. */
export function runNames(runsDir: string): string[] {
  return directoryNames(runsDir).filter((name) => isRun(join(runsDir, name)) && !isDuplicate(runsDir, name));
}

/** Whether the directory is the copy that an artifact has in place of the link `latest`. */
export function isDuplicate(runsDir: string, name: string): boolean {
  return name === LATEST && !isNewerCopy(runsDir);
}

function directoryNames(runsDir: string): string[] {
  const directories = directoryEntries(runsDir).filter((entry) => entry.isDirectory());
  return directories
    .map(({ name }) => name)
    .sort()
    .reverse();
}

function directoryEntries(dir: string): Dirent[] {
  try {
    return readdirSync(dir, { withFileTypes: true });
  } catch (thrown) {
    if (isMissing(thrown)) return [];
    throw fileError(thrown, { verb: 'read', path: dir });
  }
}

function isRun(dir: string): boolean {
  return existsSync(join(dir, FILES.scenario));
}

/** Null if the file is missing or unreadable, so that one damaged run does not abort a listing. */
function readIfValid<T>(dir: string, name: string, format: StoredFormat<T>): T | null {
  try {
    return readStored(dir, name, format);
  } catch (thrown) {
    if (thrown instanceof FaultlineError) return null;
    throw thrown;
  }
}
