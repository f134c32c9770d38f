/**
 * Reads a run from its directory, even one whose writer crashed: missing files are reported as missing. Only
 * a directory that holds no run, or a damaged one, is rejected.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { LogLine } from '../core/cluster.ts';
import { BadInputError } from '../core/errors.ts';
import { History } from '../core/history/history.ts';
import type { Plan } from '../core/plan.ts';
import type { Scenario } from '../core/scenario.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import type { Cause } from '../views/report.ts';
import type { WitnessCalls } from '../views/steps.ts';
import { containedPath } from './contained-file.ts';
import { fileError, isMissing } from './file-errors.ts';
import { fileLines } from './file-lines.ts';
import { readTornHistoryFile } from './history-file.ts';
import { parseLog } from './log-line.ts';
import { FILES, RUNS_DIR } from './run-directory.ts';
import {
  CALLS_FORMAT,
  EXPLANATION_FORMAT,
  PLAN_FORMAT,
  RESULT_FORMAT,
  SCENARIO_FORMAT,
} from './run-formats.ts';
import { findRun } from './run-list.ts';
import { readStored } from './stored-json.ts';

export interface StoredRun {
  readonly dir: string;
  readonly scenario: Scenario;
  readonly history: History;
  /** What the nodes logged, in order of time. */
  readonly logs: readonly LogLine[];
  /** Null if the run did not finish. */
  readonly result: RunResult | null;
  /** Why it failed, if `explain` has been run. */
  readonly cause?: Cause;
  /** A torn last line of the history or of a log was dropped. */
  readonly truncated: boolean;
}

/**
 * Reads a run by its directory, by its name in `runsDir`, or as `latest`. Throws `BadInputError`:
 * `no-such-run`, `malformed-history`, `malformed-run`, `unsafe-path` or `newer-run`.
 */
export function readRun(dirOrName: string, runsDir: string = RUNS_DIR): StoredRun {
  const dir = findRun(dirOrName, runsDir);
  // First, because its version also covers the history and the logs.
  const scenario = readScenario(dir);
  const logs = readLogs(dir);
  const { history, truncated } = readHistory(containedPath(dir, FILES.history));
  const cause = readStored(dir, FILES.explanation, EXPLANATION_FORMAT);
  const result = readResult(dir);
  history.accesses = result?.evidence?.accesses ?? {};
  history.notation = result?.evidence?.notation;
  return {
    dir,
    scenario,
    history,
    logs: logs.lines,
    result,
    ...(cause === null ? {} : { cause }),
    truncated: truncated || logs.truncated,
  };
}

export function readScenario(dir: string): Scenario {
  const scenario = readStored(dir, FILES.scenario, SCENARIO_FORMAT);
  if (scenario !== null) return scenario;
  throw new BadInputError('no-such-run', `${dir} is not a run: it has no ${FILES.scenario}`);
}

/** Null if the run did not finish. */
export function readResult(dir: string): RunResult | null {
  return readStored(dir, FILES.result, RESULT_FORMAT);
}

/** Null if the run did not finish. */
export function readPlan(dir: string): Plan | null {
  try {
    return readStored(dir, FILES.plan, PLAN_FORMAT);
  } catch (thrown) {
    if (!(thrown instanceof BadInputError) || thrown.code !== PLAN_FORMAT.code) throw thrown;
    throw new BadInputError(thrown.code, `${thrown.message}; without it, the history is replayed`, thrown);
  }
}

/** The calls around the witness of the anomaly with this message, if the run has recorded them. */
export function readWitnessCalls(dir: string, message: string): WitnessCalls | undefined {
  return readStored(dir, FILES.calls, CALLS_FORMAT)?.find(({ anomaly }) => anomaly === message);
}

function readHistory(path: string) {
  const missing = { history: new History(), truncated: false };
  try {
    return readTornHistoryFile(path);
  } catch (thrown) {
    if (thrown instanceof BadInputError && thrown.code === 'no-such-file') return missing;
    throw thrown;
  }
}

function readLogs(dir: string): { lines: LogLine[]; truncated: boolean } {
  let truncated = false;
  const lines = logNames(containedPath(dir, FILES.logs)).flatMap((name) => {
    const whole: string[] = [];
    for (const { text, ended } of fileLines(containedPath(dir, join(FILES.logs, name)))) {
      if (ended) whole.push(text);
      else truncated = true;
    }
    return parseLog(name.slice(0, -'.log'.length), whole);
  });
  return { lines: lines.sort((a, b) => a.timeNs - b.timeNs), truncated };
}

function logNames(directory: string): string[] {
  try {
    const files = readdirSync(directory, { withFileTypes: true }).filter((entry) => !entry.isDirectory());
    return files
      .map(({ name }) => name)
      .filter((name) => name.endsWith('.log'))
      .sort();
  } catch (thrown) {
    if (isMissing(thrown)) return [];
    throw fileError(thrown, { verb: 'read', path: directory });
  }
}
