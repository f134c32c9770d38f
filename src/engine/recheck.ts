/**
 * Checks a stored run again from its history, with the current checkers. What only the cluster could know (a
 * node exit, a livelock, a hang) is taken from the stored result.
 */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Catalog } from '../catalog.ts';
import type { History } from '../core/history.ts';
import { maelstromCommandOf } from '../core/maelstrom-command.ts';
import type { Nemesis } from '../core/nemesis.ts';
import { RESULT_VERSION, type RunResult } from '../core/run-result.ts';
import type { Scenario } from '../core/scenario.ts';
import { mergeVerdicts } from '../core/verdict.ts';
import { reproduceCommand } from '../reproduce.ts';
import { type Analysis, analyze, INTERRUPTED } from '../run/analysis.ts';
import { withAssertions } from '../run/assertions.ts';
import { checkersOf } from '../run/checkers.ts';
import { FILES } from '../store/run-directory.ts';
import { isPluginName } from '../store/scenario-modules.ts';
import type { StoredRun } from '../store/stored-run.ts';
import { faultlineVersion } from './version.ts';

export async function recheck(stored: StoredRun, catalog: Catalog): Promise<Analysis> {
  const { scenario, history, logs, result } = stored;
  const checkers = await checkersOf(scenario, catalog);
  const interrupted = result === null || result.reasons.includes(INTERRUPTED);
  const nemeses = await nemesesOf(scenario, catalog);
  const isExternal = isServer(stored, catalog);
  const checked = analyze({ history, nemeses, exits: [], logs, interrupted, isExternal }, checkers);
  const analysis = await withAssertions(checked, { history, logs, catalog });
  const kept = (result?.results ?? []).filter(
    ({ checker }) => !analysis.results.some((each) => each.checker === checker),
  );
  return {
    ...analysis,
    valid: mergeVerdicts([analysis.valid, ...kept.map((each) => each.valid)]),
    reasons: [...kept.filter((each) => each.valid !== true).map((each) => each.summary), ...analysis.reasons],
    results: [...analysis.results, ...kept],
  };
}

/**
 * Whether the target is an external server. A user's target is not loaded to find out: a server cannot be
 * simulated, and a real run of an `Env` program stores its bundle. If that bundle has been deleted, the run
 * is checked as a server's, which can turn a verdict into unknown but never into valid.
 */
function isServer({ dir, scenario: { target, on } }: StoredRun, catalog: Catalog): boolean {
  if (maelstromCommandOf(target) !== undefined) return false;
  if (isPluginName(target)) return catalog.names('server').includes(target);
  return on !== 'sim' && !existsSync(join(dir, 'modules', 'target.bundle.mjs'));
}

export async function nemesesOf(scenario: Scenario, catalog: Catalog): Promise<Nemesis[]> {
  return Promise.all(scenario.nemeses.map(async (name) => (await catalog.find('nemesis', name)).plugin));
}

/** The result of an unfinished run, derived from its history. */
export function partialResult({ dir, scenario, history }: StoredRun, analysis: Analysis): RunResult {
  const { valid, reasons, results, faults, counts } = analysis;
  return {
    version: RESULT_VERSION,
    valid,
    reasons,
    scenario,
    traceHash: null,
    counts,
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
