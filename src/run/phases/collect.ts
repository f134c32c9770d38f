/** The fifth phase of a run: collect what the journal and the closed cluster know into one record. */

import type { Cluster } from '../../core/cluster.ts';
import { type ClusterEvidence, gatheredEvidence } from '../../core/cluster-evidence.ts';
import type { FaultRecord } from '../../core/faults/faults.ts';
import type { NodeOutage } from '../../core/outage.ts';
import { isShrunk, type Scenario } from '../../core/scenario.ts';
import type { RunEvidence } from '../../core/verdict/run-evidence.ts';
import type { Counts } from '../../core/verdict/run-result.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import { noteInput } from '../../input-files.ts';
import { countOutcomes } from '../analysis.ts';
import { blindSelectors } from '../blind-selectors.ts';
import { recordEvidence } from '../changed-records.ts';
import { checkersOf } from '../checkers.ts';
import { loadChecks } from '../checks.ts';
import { withMissedRoles } from '../missed-roles.ts';
import { isExternal, leaderEvidence, nodeResults, type RunEnd, type System } from '../system.ts';
import type { CollectedRecord } from './analyze.ts';
import type { Round } from './recover.ts';

export interface CollectOptions {
  /** For a replay: the gaps in the evidence of the run whose plan it follows. */
  readonly inherited?: Partial<RunEvidence>;
}

/** What the engine needs to know of a run, although the verdict does not depend on it. */
export interface Measurements
  extends Pick<
    ClusterEvidence,
    'code' | 'nodeFacts' | 'fileCalls' | 'callSites' | 'nativeFiles' | 'hostLookups'
  > {
  readonly counts: Counts;
  readonly durationMs: number;
  readonly trace?: Cluster['trace'];
  /** The number of simulated events until the first success, and until the beginning of each round. */
  readonly bootEvents?: number | undefined;
  readonly eventsAtRounds?: readonly number[] | undefined;
  /** Only for a run with a recorder. */
  readonly outages?: readonly NodeOutage[];
  /** The nemeses that declare `awaitsRequests`. */
  readonly awaitingNemeses?: readonly string[];
  /** Virtual time crawled or a nemesis failed, so a rerun is futile. See `evidence.incomplete`. */
  readonly isTooSlow?: true;
  /** When the load ended, if `--short-recovery` has cut the recovery period short. */
  readonly shortRecoveryEndNs?: number;
}

export async function collect(
  system: System,
  round: Round,
  { inherited }: CollectOptions,
): Promise<{ readonly record: CollectedRecord; readonly measurements: Measurements }> {
  const { cluster, parts, catalog, journal, mask } = system;
  const { history, logs } = journal;
  const scenario = round.load.wait.finalScenario();
  const {
    stored = {},
    diskReach,
    unsyncedData,
    simulatorGaps,
    ...measured
  } = cluster.evidence?.() ?? gatheredEvidence(cluster);
  const evidence = {
    ...runEvidence(system, round, scenario),
    ...(await recordEvidence(system, round.records)),
    ...withoutEmptyFields(stored),
    ...inherited,
  };
  const faults = journal.faults();
  const listed = scenario === system.scenario ? parts.checkers : await checkersOf(scenario, catalog);
  const checkers = [...listed, ...(cluster.checkers ?? [])];
  const checks = await loadChecks({ scenario, checkers, isExternal: evidence.isExternal, logs }, catalog);
  const observed = [
    ...clusterResults(system, round.end, faults, diskReach),
    ...(await system.userErrors.results()),
  ];
  const caveat = (isInvalid: boolean): CheckResult | undefined => (isInvalid ? simulatorGaps : unsyncedData);
  const loggedLeaders = journal.loggedLeaders.before(round.end.durationMs);
  const record = { scenario, history, faults, logs, loggedLeaders, evidence, checks, observed, caveat, mask };
  return { record, measurements: measure(system, round, measured) };
}

function runEvidence(system: System, { load, end }: Round, scenario: Scenario): RunEvidence {
  const { journal, signal } = system;
  const { history } = journal;
  const { durationMs: _durationMs, observed: _observed, ...gaps } = end;
  const { incomplete, rounds } = load.wait;
  const fittedRate = load.fittedRate?.lowered;
  return {
    historyLines: history.length,
    logLines: journal.logs.length === 0 ? 0 : journal.logLineCount,
    isExternal: isExternal(system),
    nemeses: testedNemeses(system, scenario),
    ...(rounds && { rounds: rounds.spans }),
    accesses: history.accesses,
    ...(history.notation !== undefined && { notation: history.notation }),
    ...withoutEmptyFields({ blindSelectors: blindSelectors(system.scenario, system.parts) }),
    ...(incomplete !== undefined && { incomplete }),
    ...leaderEvidence(system, end.durationMs),
    ...gaps,
    ...(signal?.aborted && { interrupted: true }),
    ...(fittedRate !== undefined && { fittedRate }),
    ...withoutEmptyFields({ faultDelays: journal.pacing?.delaysBefore(end.durationMs * 1e6) }),
  };
}

function withoutEmptyFields(stored: Partial<Record<keyof RunEvidence, unknown>>): Partial<RunEvidence> {
  const isEmpty = (value: unknown): boolean =>
    value === undefined || (Array.isArray(value) && value.length === 0);
  return Object.fromEntries(Object.entries(stored).filter(([, value]) => !isEmpty(value)));
}

/** A shrunk plan may have a nemesis only for a leftover heal, and then does not claim to test it. */
function testedNemeses({ scenario, plan, parts }: System, final: Scenario): string[] {
  // The final scenario lacks the nemeses of rounds that never began.
  const listed = parts.nemeses.filter((_, i) => final.nemeses.includes(scenario.nemeses[i]!));
  if (plan === undefined || !isShrunk(scenario)) return listed.map(({ name }) => name);
  const used = new Set(plan.ops.map(({ f }) => f));
  return parts.nemeses
    .filter(
      ({ faults }) => faults.some(({ begin }) => used.has(begin)) || !faults.some(({ end }) => used.has(end)),
    )
    .map(({ name }) => name);
}

function clusterResults(
  system: System,
  end: RunEnd,
  faults: readonly FaultRecord[],
  diskReach: CheckResult | undefined,
): CheckResult[] {
  const { scenario, parts } = system;
  // A server that exits before it is ready may only be misconfigured.
  const hasRun = (end.notReady === undefined || !isExternal(system)) && !end.isAborted;
  const ofNodes = hasRun ? [...nodeResults(system, faults), diskReach] : [];
  const atEnd = scenario.schedule === undefined ? withMissedRoles(end.observed, faults, parts) : end.observed;
  return [...ofNodes, ...atEnd].filter((each) => each !== undefined);
}

function measure(system: System, { load, end }: Round, measured: ClusterEvidence): Measurements {
  const { cluster, parts, journal, recorder, mask } = system;
  const { durationMs } = end;
  const { code = [], nativeFiles = [], hostLookups = [], ...facts } = measured;
  for (const { path, isRead } of hostLookups) if (isRead) noteInput(path);
  return {
    counts: countOutcomes(journal.history),
    durationMs,
    trace: cluster.trace,
    bootEvents: journal.bootEvents,
    eventsAtRounds: load.wait.rounds?.eventCounts,
    code,
    ...facts,
    awaitingNemeses: parts.nemeses.filter(({ awaitsRequests }) => awaitsRequests).map(({ name }) => name),
    ...(recorder && { outages: mask.messages(journal.outages.before(durationMs)) }),
    ...(nativeFiles.length > 0 && { nativeFiles, hostLookups }),
    ...(end.incomplete !== undefined && { isTooSlow: true }),
    ...load.wait.shortEnd,
  };
}
