/**
 * The checks that a user's system or an external server gets although its workload does not list them: errors
 * outside faults, and outages of one node or function. A run and a later `check` of it apply the same ones.
 */

import type { Catalog } from '../catalog.ts';
import { maelstromCommandOf } from '../core/maelstrom-command.ts';
import type { Scenario } from '../core/scenario.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { RunEvidence } from '../core/verdict/run-evidence.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import { type FreeCheck, type TargetKind, traitsOf } from '../target/kinds.ts';
import { type CheckInput, runCheckers } from './analysis.ts';
import { boundResults } from './recovery-bounds.ts';
import { recoveryResults } from './service-recovery.ts';

interface Checked {
  readonly scenario: Scenario;
  readonly evidence: RunEvidence;
  /** Those of the checkers that the scenario lists. */
  readonly results: readonly CheckResult[];
}

/** A check that found nothing has no result. */
export async function freeCheckResults(
  { scenario, evidence, results }: Checked,
  input: CheckInput,
  catalog: Catalog,
): Promise<CheckResult[]> {
  const isProbed = results.some(({ stats }) => stats?.probeCounts !== undefined);
  const recovery = boundResults({ ...input, scenario, evidence, results });
  if (isProbed) recovery.push(...recoveryResults(scenario, input));
  // A probe has no unexpected errors, and the result of test-commands counts those that failed.
  if (results.length === 1 && isProbed) return recovery;
  const due = freeChecksOf(scenario, recordedKind(scenario, evidence), catalog);
  const run = async (name: FreeCheck, options: Record<string, number | boolean>, findings: string) => {
    if (!due.includes(name)) return [];
    const checker = (await catalog.find('checker', name)).plugin.create(options);
    return runCheckers([checker], input).filter(
      ({ stats, warnings = [] }) => Number(stats?.[findings]) > 0 || warnings.length > 0,
    );
  };
  const recoveryMs = scenario.recoveryS * 1000;
  const errors = await run('client-errors', { strict: false, recoveryMs: Math.max(1, recoveryMs) }, 'errors');
  // A system that must be available must be so on each node and for each function, unless all of it is down.
  const mayBeAvailable = results.some(({ checker, valid }) => checker === 'availability' && valid !== false);
  if (!mayBeAvailable || results.some(({ checker }) => checker === 'partial-outages'))
    return [...recovery, ...errors];
  const bound = recoveryMs > 0 ? { boundMs: recoveryMs } : {};
  return [...recovery, ...errors, ...(await run('partial-outages', bound, 'outages'))];
}

/** The checkers of outages that `freeCheckResults` will add to the listed ones. */
export async function freeOutageCheckers(
  scenario: Scenario,
  listed: readonly Checker[],
  catalog: Catalog,
): Promise<Checker[]> {
  const { kind } = (await catalog.target(scenario.target)).plugin;
  const names = listed.map(({ name }) => name);
  const isMissing = names.includes('availability') && !names.includes('partial-outages');
  if (!isMissing || !freeChecksOf(scenario, kind, catalog).includes('partial-outages')) return [];
  const { plugin } = await catalog.find('checker', 'partial-outages');
  return [plugin.create({ boundMs: scenario.recoveryS * 1000 })];
}

/** Makes unexpected errors fail a sampled scenario that has no faults to excuse them. */
export async function failingOnErrors(scenario: Scenario, catalog: Catalog): Promise<Scenario> {
  if (scenario.nemeses.length > 0) return scenario;
  const { kind } = (await catalog.target(scenario.target)).plugin;
  if (!freeChecksOf(scenario, kind, catalog).includes('client-errors')) return scenario;
  return { ...scenario, extraCheckers: [...(scenario.extraCheckers ?? []), 'client-errors'] };
}

/** The clients of bundled programs classify every error. A check that the user added runs as they set it. */
function freeChecksOf({ target, extraCheckers }: Scenario, kind: TargetKind, catalog: Catalog): FreeCheck[] {
  if (catalog.names('target').includes(target)) return [];
  return traitsOf({ kind }).freeChecks.filter((name) => !extraCheckers?.includes(name));
}

/**
 * Checking a stored run must not load its target, which may be gone or untrusted. The evidence does not tell
 * a Compose project from a server, and both get the same checks.
 */
function recordedKind({ target }: Scenario, { isExternal }: RunEvidence): TargetKind {
  if (maelstromCommandOf(target) !== undefined) return 'maelstrom';
  return isExternal ? 'server' : 'env';
}
