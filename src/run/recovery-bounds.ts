/** Checks the bounds that a target declares. For a target without one, it finds the slowest recovery. */

import { Deadlines, type Judgement, servingParts } from '../core/liveness/deadlines.ts';
import {
  type DeclaredBound,
  type KeptBound,
  keptBoundsText,
  type RecoveryNotes,
  recoveryNotes,
  type SlowRecovery,
  type UntestedBound,
} from '../core/liveness/declared-bounds.ts';
import { DEFAULT_BOUND_MS } from '../core/liveness/excuses.ts';
import { Liveness } from '../core/liveness/liveness.ts';
import { hasEnded, outageDurationNs, partName } from '../core/liveness/outages.ts';
import type { ClientRequest } from '../core/liveness/requests.ts';
import { isShrunk, nodeIds, type Scenario } from '../core/scenario.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import { NS_PER_S } from '../core/time.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import { runCheckers } from './analysis.ts';
import { coveredNodes, failoverCommand } from './failover-schedule.ts';
import { lateFailuresNote, missAnomaly } from './recovery-wording.ts';
import { reproduceCommand } from './reproduce.ts';
import type { RunRecord } from './verdict.ts';

export const RECOVERY_BOUNDS = 'recovery-bounds';
const DEFAULT_BOUND_S = DEFAULT_BOUND_MS / 1000;
const ANOMALIES_MAX = 10;

interface JudgedBound {
  readonly bound: DeclaredBound;
  readonly judgements: readonly Judgement[];
  /** The periods that show that the bound was kept or missed. */
  readonly decided: readonly Judgement[];
}

/** A run that tested no bound has no result, and `observedRecoveryNotes` lists the bounds as untested. */
export function boundResults(run: RunRecord): CheckResult[] {
  const { recoverWithinS, failoverBounds } = run.scenario;
  if (recoverWithinS === undefined && failoverBounds === undefined) return [];
  const liveness = new Liveness(run.history, run.faults);
  const tested = judgedBounds(run.scenario, runDeadlines(run, liveness)).filter(
    ({ decided }) => decided.length > 0,
  );
  const checker: Checker = { name: RECOVERY_BOUNDS, check: () => boundsResult(tested, liveness) };
  return tested.length === 0 ? [] : runCheckers([checker], run);
}

export function observedRecoveryNotes(run: RunRecord): RecoveryNotes {
  const { scenario, results } = run;
  if (isShrunk(scenario) || results.some(({ valid }) => valid === false)) return {};
  const liveness = new Liveness(run.history, run.faults);
  const deadlines = runDeadlines(run, liveness);
  const judged = judgedBounds(scenario, deadlines);
  const untestedBounds = judged.flatMap(
    (each) =>
      (each.bound.kind === 'recovery'
        ? untestedRecovery(each, liveness)
        : untestedFailover(each, scenario)) ?? [],
  );
  const keptBounds = judged
    .filter(({ decided }) => decided.length > 0 && decided.every(({ misses }) => misses.length === 0))
    .map(keptBound);
  // A workload without this checker does not require responses.
  const mustRespond =
    scenario.workload === TEST_COMMANDS || results.some(({ checker }) => checker === 'availability');
  const isOpen = mustRespond && scenario.recoverWithinS === undefined;
  const slowestRecovery = isOpen ? slowestBeyondDefault(scenario, deadlines, liveness) : undefined;
  return recoveryNotes({ slowestRecovery, untestedBounds, keptBounds });
}

/** A failover bound needs a test of each node, because a client may depend on just one of them. */
function untestedFailover({ bound, decided }: JudgedBound, scenario: Scenario): UntestedBound | undefined {
  const declared = scenario.failoverBounds?.find(({ role }) => role === bound.role);
  const tested = decided.flatMap(({ period }) => ('node' in period ? period.node : []));
  const nodes = declared ? coveredNodes(scenario, declared).filter((node) => !tested.includes(node)) : [];
  if (declared === undefined || nodes.length === 0) return decided.length === 0 ? bound : undefined;
  const command = failoverCommand(scenario, { ...declared, nodes });
  return { ...bound, nodes, ...(command && { command }) };
}

function keptBound({ bound, decided }: JudgedBound): KeptBound {
  const slowestNs = decided.reduce((ns, { keptNs = 0 }) => Math.max(ns, keptNs), 0);
  return { ...bound, slowestMs: Math.round(slowestNs / 1e6) };
}

function untestedRecovery(
  { bound, judgements, decided }: JudgedBound,
  liveness: Liveness,
): UntestedBound | undefined {
  if (decided.length > 0) return undefined;
  const outage = judgements.findLast(({ unfinished }) => unfinished)?.unfinished;
  if (outage !== undefined) {
    const error = liveness.commonestError(outage.failed);
    return { ...bound, obstacle: { kind: 'still-failing', part: partName(outage.part), error } };
  }
  const hasHeal = liveness.faults.some(({ effectCount, untilMs }) => effectCount > 0 && untilMs !== null);
  return { ...bound, obstacle: { kind: hasHeal ? 'too-few-requests' : 'no-fault' } };
}

/** The command only adds a bound, so in the simulator it has the same history and finds the same miss. */
function slowestBeyondDefault(
  scenario: Scenario,
  deadlines: Deadlines,
  liveness: Liveness,
): SlowRecovery | undefined {
  const [outage] = deadlines
    .recoveries(DEFAULT_BOUND_S * NS_PER_S)
    .flatMap(({ misses }) => misses.map((miss) => miss.outage))
    .sort((a, b) => outageDurationNs(b) - outageDurationNs(a));
  if (outage === undefined) return undefined;
  return {
    seed: scenario.seed,
    durationMs: Math.round(outageDurationNs(outage) / 1e6),
    isLowerBound: !hasEnded(outage),
    part: partName(outage.part),
    error: liveness.commonestError(outage.failed),
    reproduce: reproduceCommand({ ...scenario, recoverWithinS: DEFAULT_BOUND_S }),
  };
}

function runDeadlines({ scenario, evidence }: RunRecord, liveness: Liveness): Deadlines {
  // A test command may run for long and tolerates errors, so only probes show an outage.
  if (scenario.workload === TEST_COMMANDS)
    return new Deadlines(liveness, liveness.services(), () => undefined);
  const nodes = scenario.clientNodes ?? scenario.nodeNames ?? nodeIds(scenario.nodes);
  const entrance = ({ process }: ClientRequest) => nodes[(process % scenario.concurrency) % nodes.length];
  return new Deadlines(
    liveness,
    servingParts(liveness, evidence.isExternal && !evidence.followsLeader),
    entrance,
  );
}

function judgedBounds(scenario: Scenario, deadlines: Deadlines): JudgedBound[] {
  const { recoverWithinS, failoverBounds = [] } = scenario;
  const judged = (bound: DeclaredBound, judgements: readonly Judgement[]): JudgedBound => ({
    bound,
    judgements,
    decided: judgements.filter(({ misses, keptNs }) => misses.length > 0 || keptNs !== undefined),
  });
  const settleNs = (recoverWithinS ?? DEFAULT_BOUND_S) * NS_PER_S;
  const failovers = failoverBounds.map(({ nodes, nodeCountMin, ...bound }) =>
    judged(
      { kind: 'failover', ...bound },
      scenario.nodes < nodeCountMin ? [] : deadlines.failovers(bound.withinS * NS_PER_S, settleNs, nodes),
    ),
  );
  if (recoverWithinS === undefined) return failovers;
  return [
    judged({ kind: 'recovery', withinS: recoverWithinS }, deadlines.recoveries(settleNs)),
    ...failovers,
  ];
}

function boundsResult(tested: readonly JudgedBound[], liveness: Liveness): CheckResult {
  const anomalies = tested
    .flatMap(({ bound, decided }) =>
      decided.flatMap(({ period, misses: [miss] }) =>
        miss ? missAnomaly(miss, period, bound, liveness) : [],
      ),
    )
    .slice(0, ANOMALIES_MAX);
  const kept = tested.map(
    (each) => keptBoundsText([keptBound(each)]) + lateFailuresNote(each.decided, each.bound.withinS),
  );
  return {
    checker: RECOVERY_BOUNDS,
    valid: anomalies.length === 0,
    summary: anomalies[0]?.message ?? kept.join('; '),
    anomalies,
    examined: { count: tested.flatMap(({ decided }) => decided).length, unit: 'recoveries and failovers' },
    stats: { bounds: tested.map(({ bound, decided }) => ({ ...bound, periods: decided.length })) },
  };
}
