/** Lists stored runs, finds one by name, and suggests near matches. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { BadInputError, FaultlineError } from '../core/errors.ts';
import { editDistance } from '../core/nearest.ts';
import type { Scenario } from '../core/scenario.ts';
import type { Verdict } from '../core/verdict.ts';
import { fileError, isMissing } from './file-errors.ts';
import { FILES, LATEST, RUNS_DIR } from './run-directory.ts';
import { RESULT_FORMAT, SCENARIO_FORMAT } from './run-formats.ts';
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

/** The directory of a run. Throws `no-such-run` with suggestions. */
export function findRun(dirOrName: string, runsDir: string = RUNS_DIR): string {
  const named = join(runsDir, dirOrName);
  for (const dir of [dirOrName, named]) if (isRun(dir)) return dirOrName === LATEST ? realpathSync(dir) : dir;
  const names = runNames(runsDir);
  if (dirOrName === LATEST && names[0] !== undefined) return join(runsDir, names[0]);
  throw new BadInputError('no-such-run', noSuchRun(dirOrName, { runsDir, names, named }));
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
  if (near.length === 0) return `${what}; there are no runs in ${runsDir} yet`;
  return `${what}; did you mean ${near.map((name) => `"${name}"`).join(' or ')}?`;
}

/** Runs whose name contains the input, or else the closest by edit distance; newest first. */
function nearestRuns(typed: string, names: readonly string[]): string[] {
  const word = typed.split('/').filter(Boolean).pop() ?? '';
  const holding = word === '' ? [] : names.filter((name) => name.includes(word));
  if (holding.length > 0) return holding.slice(0, SUGGESTED_MAX);
  const ranked = names.map((name) => ({ name, distance: editDistance(word, name) }));
  ranked.sort((a, b) => a.distance - b.distance);
  return ranked.slice(0, SUGGESTED_MAX).map(({ name }) => name);
}

/** Names of the run directories, newest first: a name starts with its timestamp. */
export function runNames(runsDir: string): string[] {
  try {
    const directories = readdirSync(runsDir, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    const names = directories.map((entry) => entry.name).filter((name) => isRun(join(runsDir, name)));
    return names.sort().reverse();
  } catch (thrown) {
    if (isMissing(thrown)) return [];
    throw fileError(thrown, { verb: 'read', path: runsDir });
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
