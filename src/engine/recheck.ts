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
import { withLikelyCause } from '../core/verdict/leading-anomaly.ts';
import type { Reasoned } from '../core/verdict/reason.ts';
import { RESULT_VERSION, type RunResult } from '../core/verdict/run-result.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import { countOutcomes, isCheckable, runCheckers } from '../run/analysis.ts';
import { assertionResults } from '../run/assertions.ts';
import { unknownIfBlocked } from '../run/blocked-connections.ts';
import { checkersOf } from '../run/checkers.ts';
import { freeCheckResults } from '../run/free-checks.ts';
import { reproduceCommand } from '../run/reproduce.ts';
import { unknownIfStarved } from '../run/starvation.ts';
import { type RunRecord, verdictOfRun } from '../run/verdict.ts';
import { FILES } from '../store/run-directory.ts';
import type { StoredRun } from '../store/stored-run.ts';
import { warningsOfRun } from './run-warnings.ts';
import { evidenceOf } from './stored-evidence.ts';
import { faultlineVersion } from './version.ts';

export type Rechecked = RunRecord & Reasoned;

export async function recheck(stored: StoredRun, catalog: Catalog): Promise<Rechecked> {
  const { scenario, history, logs, result } = stored;
  const checkers = await checkersOf(scenario, catalog);
  const evidence = evidenceOf(stored);
  const faults = faultsOf(history, await nemesesOf(scenario, catalog));
  const input = { scenario, history, faults, logs, evidence };
  const fresh: CheckResult[] = [];
  const isEmptied = evidence.incomplete !== undefined && history.length === 0;
  if (!isEmptied && isCheckable(evidence, countOutcomes(history))) {
    fresh.push(...runCheckers(checkers, input));
    fresh.push(...(await freeCheckResults({ scenario, evidence, results: fresh }, input, catalog)));
  }
  fresh.push(...(await assertionResults(fresh, input, catalog)));
  const recorded = result?.results ?? [];
  const recordedOf = ({ checker }: CheckResult) => recorded.find((each) => each.checker === checker);
  // Without evidence nothing shows that the logs are whole, so what was found in them stands.
  const readsLogs = ({ checker }: CheckResult) =>
    checker === 'assertions' || checkers.some((each) => each.name === checker && each.readsLogs);
  const stands = (each: CheckResult) =>
    result?.evidence === undefined && readsLogs(each) && (recordedOf(each)?.valid ?? true) !== true;
  // A check that passed says nothing about what is left of a damaged run.
  const kept = recorded
    .filter(({ valid }) => valid !== true || evidence.incomplete === undefined)
    .filter(({ checker }) => !fresh.some((each) => each.checker === checker));
  const found = [...fresh.map((each) => (stands(each) ? recordedOf(each)! : each)), ...kept];
  const results = found
    .map((each) => unknownIfBlocked(each, history, evidence.egress))
    .map((each) => unknownIfStarved(each, history, evidence.starved));
  const record = { scenario, history, faults, results: withLikelyCause(results, history), evidence };
  return { ...record, ...verdictOfRun(record) };
}

/** The stored result of a whole run, with the verdict that the current rule gives it. */
export function currentResult(stored: StoredRun, result: RunResult): RunResult {
  const record = { ...stored, ...result, evidence: evidenceOf(stored) };
  const verdict = verdictOfRun(record);
  return { ...result, ...verdict, warnings: warningsOfRun(verdict.valid, record) };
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
    warnings: warningsOfRun(valid, rechecked),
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
