/**
 * The checks of a run's history and logs. Beside those that its workload lists, a user's system or an
 * external server gets free checks: errors outside faults, and outages of one node or function. Assertions
 * are checked in every run that reports any.
 */

import type { Catalog } from '../catalog.ts';
import { parseAssertionLine } from '../core/assertion.ts';
import type { LogLine } from '../core/log-line.ts';
import { maelstromCommandOf } from '../core/maelstrom-command.ts';
import type { Scenario } from '../core/scenario.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import { type FreeCheck, type TargetKind, traitsOf } from '../target/kinds.ts';
import { countOutcomes, isCheckable, runCheckers } from './analysis.ts';
import { boundResults } from './recovery-bounds.ts';
import { recoveryResults } from './service-recovery.ts';
import type { RunRecord } from './verdict.ts';

export const ASSERTIONS = 'assertions';

/** Checkers are loaded before the analysis, because a generator that analyzes its run cannot wait. */
export interface Checks {
  readonly listed: readonly Checker[];
  readonly clientErrors?: Checker | undefined;
  readonly partialOutages?: Checker | undefined;
  readonly assertions?: Checker | undefined;
}

export interface CheckedRun extends Pick<RunRecord, 'scenario' | 'history' | 'faults' | 'evidence'> {
  /** The node logs, if they were retained. */
  readonly logs?: readonly LogLine[] | undefined;
  readonly checks: Checks;
}

interface ChecksRequest {
  readonly scenario: Scenario;
  readonly checkers: readonly Checker[];
  readonly isExternal: boolean;
  /** Omitted if the logs are not known yet. */
  readonly logs?: readonly LogLine[] | undefined;
}

export async function loadChecks(request: ChecksRequest, catalog: Catalog): Promise<Checks> {
  const { scenario, checkers: listed, isExternal, logs } = request;
  const isListed = (name: string): boolean => listed.some((each) => each.name === name);
  const create = async (name: string, options: Record<string, number | boolean> = {}): Promise<Checker> =>
    (await catalog.find('checker', name)).plugin.create(options);
  const due = freeChecksOf(scenario, recordedKind(scenario, isExternal), catalog);
  const recoveryMs = scenario.recoveryS * 1000;
  const needsOutages =
    due.includes('partial-outages') && isListed('availability') && !isListed('partial-outages');
  return {
    listed,
    clientErrors: due.includes('client-errors')
      ? await create('client-errors', { strict: false, recoveryMs: Math.max(1, recoveryMs) })
      : undefined,
    partialOutages: needsOutages
      ? await create('partial-outages', recoveryMs > 0 ? { boundMs: recoveryMs } : {})
      : undefined,
    assertions: logs === undefined || hasAssertions(logs) ? await create(ASSERTIONS) : undefined,
  };
}

export function checkRun(run: CheckedRun): CheckResult[] {
  const { checks, evidence, history } = run;
  const results: CheckResult[] = [];
  if (checks.listed.length > 0 && isCheckable(evidence, countOutcomes(history))) {
    // A live run retains all of its log lines only for a checker that reads them.
    const readsLogs = checks.listed.some((each) => each.readsLogs);
    results.push(...runCheckers(checks.listed, readsLogs ? run : { ...run, logs: undefined }));
    results.push(...freeResults(run, results));
  }
  return results;
}

/** A violated assertion counts even if the system never became ready, or no operation succeeded. */
export function checkAssertions(run: CheckedRun, earlier: readonly CheckResult[]): CheckResult[] {
  const { checks, logs = [] } = run;
  const isDue = hasAssertions(logs) && !earlier.some(({ checker }) => checker === ASSERTIONS);
  return checks.assertions && isDue ? runCheckers([checks.assertions], run) : [];
}

function hasAssertions(logs: readonly LogLine[]): boolean {
  return logs.some(({ text }) => parseAssertionLine(text) !== undefined);
}

/** `results` are those of the listed checkers. A free check that found nothing has no result. */
function freeResults(run: CheckedRun, results: readonly CheckResult[]): CheckResult[] {
  const isProbed = results.some(({ stats }) => stats?.probeCounts !== undefined);
  const recovery = boundResults({ ...run, results });
  if (isProbed) recovery.push(...recoveryResults(run.scenario, run));
  // A probe has no unexpected errors, and the result of test-commands counts those that failed.
  if (results.length === 1 && isProbed) return recovery;
  const findings = (checker: Checker | undefined, counter: string): CheckResult[] =>
    runCheckers(checker === undefined ? [] : [checker], run).filter(
      ({ stats, warnings = [] }) => Number(stats?.[counter]) > 0 || warnings.length > 0,
    );
  // A system that must be available must be so on each node and for each function, unless all of it is down.
  const mayBeAvailable = results.some(({ checker, valid }) => checker === 'availability' && valid !== false);
  const outages = mayBeAvailable ? findings(run.checks.partialOutages, 'outages') : [];
  return [...recovery, ...findings(run.checks.clientErrors, 'errors'), ...outages];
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
function recordedKind({ target }: Scenario, isExternal: boolean): TargetKind {
  if (maelstromCommandOf(target) !== undefined) return 'maelstrom';
  return isExternal ? 'server' : 'env';
}
