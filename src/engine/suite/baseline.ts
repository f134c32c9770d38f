/** The earlier suite run that a suite is compared with, and whose history it continues. */
import path from 'node:path';
import { isSimulated } from '../../core/scenario.ts';
import { FILES } from '../../store/run-directory.ts';
import { REPRODUCTION_FORMAT, SCENARIO_FORMAT } from '../../store/run-formats.ts';
import { readStored } from '../../store/stored-json.ts';
import type { CellOutcome, SuiteFailure, SuiteOutcome } from '../../views/suite.ts';
import type { StoredFailingRun, SuiteHistory, TrackedFailure } from '../../views/suite-history.ts';

export interface Baseline extends Pick<SuiteOutcome, 'name' | 'night' | 'git'> {
  readonly cells: readonly Pick<CellOutcome, 'id' | 'valid' | 'trend'>[];
  readonly history: SuiteHistory;
}

export function baselineOf(outcome: SuiteOutcome, dir: string): Baseline {
  const { name, night, git = null } = outcome;
  const cells = outcome.cells.map(({ id, valid, trend }) => ({ id, valid, trend }));
  return { name, night, git, cells, history: outcome.history ?? historyOf(outcome, dir) };
}

/** It names a commit, which had no uncommitted changes. */
export function isCleanCommit(git: string | null): git is string {
  return /^[0-9a-f]+$/.test(git ?? '');
}

/** An outcome of an earlier version has only its own failures. */
function historyOf({ night, git = null, startedAt = '', failures }: SuiteOutcome, dir: string): SuiteHistory {
  const lastSeen = { night, git, startedAt };
  const tracked = failures.map((failure): TrackedFailure => {
    const { id, subject, checker, type, reason, cells, since, lastGreen = null } = failure;
    return {
      ...{ id, signature: id, subject, checker, type, reason, needs: null, cells, since, lastSeen },
      firstSeen: since === night ? lastSeen : { night: since, git: null, startedAt: '' },
      fixedIn: null,
      relapses: 0,
      nights: { failing: 1, runs: 1 },
      seeds: { failing: 0, runs: 0 },
      // That version only knew that the cell was valid.
      lastGreen: null,
      lastPassed: lastGreen,
      statuses: ['failed'],
      run: runOf(failure, dir),
    };
  });
  return { nights: [lastSeen], failures: tracked, properties: [] };
}

/** Null if only `outcome.json` was kept. */
function runOf({ shrunk, report, checker, type }: SuiteFailure, dir: string): StoredFailingRun | null {
  const smallest = shrunk && readStored(dir, shrunk.file, REPRODUCTION_FORMAT);
  if (smallest !== null) return smallest;
  const scenario =
    report && readStored(dir, path.join(path.dirname(report), FILES.scenario), SCENARIO_FORMAT);
  return scenario && isSimulated(scenario) ? { scenario, failure: { checker, type } } : null;
}
