/**
 * Checks a stored run again from its history, with the current checkers. What only the cluster could know (a
 * node exit, a livelock, a hang) is taken from the stored result.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { Catalog } from '../catalog.ts';
import { faultsOf } from '../core/faults/faults.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { History } from '../core/history/history.ts';
import type { Scenario } from '../core/scenario.ts';
import { RESULT_VERSION, type RunResult } from '../core/verdict/run-result.ts';
import { warningFields } from '../core/warnings/warning.ts';
import { countOutcomes } from '../run/analysis.ts';
import { checkersOf } from '../run/checkers.ts';
import { ASSERTIONS, loadChecks } from '../run/checks.ts';
import { type Analysis, analyze } from '../run/phases/analyze.ts';
import { reproduceCommand } from '../run/reproduce.ts';
import { verdictOfRun } from '../run/verdict.ts';
import { FILES } from '../store/run-directory.ts';
import type { StoredRun } from '../store/stored-run.ts';
import { warningsOfRun } from './run-warnings.ts';
import { evidenceOf } from './stored-evidence.ts';
import { faultlineVersion } from './version.ts';

export type Rechecked = Analysis;

export async function recheck(stored: StoredRun, catalog: Catalog): Promise<Rechecked> {
  const { scenario, history, logs = [], result } = stored;
  const evidence = evidenceOf(stored);
  const faults = faultsOf(history, await nemesesOf(scenario, catalog));
  const listed = await checkersOf(scenario, catalog);
  const isEmptied = evidence.incomplete !== undefined && history.length === 0;
  const checkers = isEmptied ? [] : listed;
  const checks = await loadChecks({ scenario, checkers, isExternal: evidence.isExternal, logs }, catalog);
  // A check that passed says nothing about what is left of a damaged run.
  const earlier = (result?.results ?? []).filter(
    ({ valid }) => valid !== true || evidence.incomplete === undefined,
  );
  // Without evidence nothing shows that the logs are whole, so what was found in them stands.
  const readsLogs = (name: string): boolean =>
    name === ASSERTIONS || listed.some((each) => each.name === name && each.readsLogs);
  const observed = earlier.filter(
    ({ checker, valid }) => result?.evidence === undefined && readsLogs(checker) && valid !== true,
  );
  return analyze({ scenario, history, faults, logs: stored.logs, evidence, checks, observed, earlier });
}

/** The stored result of a whole run, with the verdict that the current rule gives it. */
export function currentResult(stored: StoredRun, result: RunResult): RunResult {
  const record = { ...stored, ...result, evidence: evidenceOf(stored) };
  const verdict = verdictOfRun(record);
  return { ...result, ...verdict, ...warningFields(warningsOfRun(verdict.valid, record)) };
}

export async function nemesesOf(scenario: Scenario, catalog: Catalog): Promise<Nemesis[]> {
  return Promise.all(scenario.nemeses.map(async (name) => (await catalog.find('nemesis', name)).plugin));
}

/** The result of an unfinished or damaged run, derived from its history. */
export function partialResult({ dir, scenario, history }: StoredRun, rechecked: Rechecked): RunResult {
  const { valid, reasons, causes, results, faults } = rechecked;
  return {
    version: RESULT_VERSION,
    valid,
    reasons,
    causes,
    ...warningFields(warningsOfRun(valid, rechecked)),
    scenario,
    traceHash: null,
    counts: countOutcomes(history),
    faults,
    results,
    durationMs: lastTimeMs(history),
    wallMs: lastTimeMs(history),
    reproduce: reproduceCommand(scenario),
    provenance: {
      faultline: faultlineVersion(),
      node: process.version,
      platform: `${process.platform}-${process.arch}`,
      git: null,
      startedAt: statSync(join(dir, FILES.scenario)).mtime.toISOString(),
    },
  };
}

function lastTimeMs(history: History): number {
  return history.length === 0 ? 0 : history.timeNsAt(history.length - 1) / 1e6;
}
