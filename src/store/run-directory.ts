/** The layout of a run directory, and how to create a unique one. */
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isRunName } from '../core/runs-layout.ts';
import type { Scenario } from '../core/scenario.ts';
import { createDirectory } from './create-directory.ts';
import { errnoOf, fileError } from './file-errors.ts';
import { runName } from './run-name.ts';

export { RUNS_DIR, SUITES_DIR } from '../core/runs-layout.ts';

/** Symbolic link to the most recently started run. */
export const LATEST = 'latest';

export const FILES = {
  scenario: 'scenario.json',
  resources: 'resources.yaml',
  history: 'history.jsonl',
  plan: 'plan.json',
  result: 'result.json',
  report: 'report.html',
  shrunk: 'shrunk.json',
  schedule: 'schedule.yaml',
  trials: 'trials.jsonl',
  search: 'search.json',
  explanation: 'explanation.json',
  explainedRun: 'explained-run.json',
  calls: 'calls.json',
  messages: 'messages.jsonl',
  logs: 'logs',
} as const;

/**
 * Creates the directory of a new run. `mkdir` is atomic, so concurrent runs cannot collide: the loser takes
 * the next millisecond as its timestamp.
 */
export function createRunDirectory(runsDir: string, scenario: Scenario, startedAt: Date): string {
  createDirectory(runsDir);
  for (let ms = startedAt.getTime(); ; ms++) {
    const dir = join(runsDir, runName(scenario, new Date(ms)));
    try {
      mkdirSync(dir);
      return dir;
    } catch (thrown) {
      if (errnoOf(thrown) !== 'EEXIST') throw fileError(thrown, { verb: 'create', path: dir });
    }
  }
}

/**
 * Points `latest` at the run, atomically. Best effort: some file systems have no links, and anything of that
 * name but a link to a run is not ours to replace. `findRun` does not depend on it.
 */
export function linkLatest(runsDir: string, dir: string): void {
  const name = basename(dir);
  const fresh = join(runsDir, `.${LATEST}-${name}`);
  try {
    if (!isReplaceable(join(runsDir, LATEST))) return;
    symlinkSync(name, fresh);
    renameSync(fresh, join(runsDir, LATEST));
  } catch {
    rmSync(fresh, { force: true });
  }
}

/** The run that `latest` points at, or null. */
export function latestRun(runsDir: string): string | null {
  const link = join(runsDir, LATEST);
  return existsSync(link) ? realpathSync(link) : null;
}

/** Removes a run that this process has created, and the link `latest` if that points at it. */
export function removeRun(dir: string): void {
  const link = join(dirname(dir), LATEST);
  try {
    const isLink = lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink();
    if (isLink && readlinkSync(link) === basename(dir)) rmSync(link);
    rmSync(dir, { recursive: true, force: true });
  } catch (thrown) {
    throw fileError(thrown, { verb: 'write', path: dir });
  }
}

function isReplaceable(link: string): boolean {
  const stats = lstatSync(link, { throwIfNoEntry: false });
  if (stats === undefined) return true;
  if (!stats.isSymbolicLink()) return false;
  return isRunName(basename(readlinkSync(link))) || existsSync(join(link, FILES.scenario));
}
