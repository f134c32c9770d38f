/** Checks the bounds that a target declares. For a target without one, it finds the slowest recovery. */

import { isDeliberate } from '../core/errors.ts';
import { startupMs } from '../core/faults/fault-record.ts';
import { Deadlines, type Judgement, type MissedDeadline, servingParts } from '../core/liveness/deadlines.ts';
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
import { type Outage, outageEndNs, partName } from '../core/liveness/outages.ts';
import { PERIOD_BEGINNINGS } from '../core/liveness/periods.ts';
import type { ClientRequest } from '../core/liveness/requests.ts';
import { isShrunk, nodeIds, type Scenario } from '../core/scenario.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import { TRAITS } from '../core/verdict/anomaly-traits.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { Anomaly, CheckResult } from '../core/verdict/verdict.ts';
import { runCheckers } from './analysis.ts';
import { coveredNodes, failoverCommand } from './failover-schedule.ts';
import { reproduceCommand } from './reproduce.ts';
import type { RunRecord } from './verdict.ts';

export const RECOVERY_BOUNDS = 'recovery-bounds';
const DEFAULT_BOUND_S = DEFAULT_BOUND_MS / 1000;
const NS_PER_S = 1e9;
const WITNESS_OPS_MAX = 6;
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
    .sort((a, b) => durationNs(b) - durationNs(a));
  if (outage === undefined) return undefined;
  return {
    seed: scenario.seed,
    durationMs: Math.round(durationNs(outage) / 1e6),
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
  return new Deadlines(liveness, servingParts(liveness, evidence.isExternal), entrance);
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

/** A system that fails most requests can keep its bound, and the summary must not hide those failures. */
function lateFailuresNote(judgements: readonly Judgement[], withinS: number): string {
  const late = judgements.flatMap(({ period: { requests, beginNs, endNs } }) =>
    requests.filter((each) => each.invokedNs > beginNs + withinS * NS_PER_S && each.completedNs <= endNs),
  );
  const { length } = late.filter(({ response }) => !isDeliberate(response) && response !== 'abandoned');
  if (length === 0) return '';
  return `, counted to a single success, but ${length} of ${late.length} requests after the deadline failed`;
}

/** Other outputs date a heal by its completion, so a period that begins earlier needs an explanation. */
function startupSteps({ period }: Outage, { faults }: Liveness): string[] {
  const fault = faults.find((each) => {
    const healedNs = (each.untilMs ?? Infinity) * 1e6;
    return startupMs(each) > 0 && healedNs > period.beginNs && healedNs <= period.endNs;
  });
  if (fault === undefined) return [];
  return [
    `The heal completed at ${seconds(fault.untilMs! * 1e6)}, after it had waited ` +
      `${seconds(startupMs(fault) * 1e6)} for nodes to start. That time counts against the bound.`,
  ];
}

function missAnomaly(
  { outage, late }: MissedDeadline,
  period: Judgement['period'],
  { kind, withinS }: DeclaredBound,
  liveness: Liveness,
): Anomaly {
  const { sinceNs, failed, isRecovery } = outage;
  const [part, begin, end] = [partName(outage.part), seconds(period.beginNs), seconds(period.endNs)];
  const length = `${hasEnded(outage) ? '' : 'at least '}${seconds(durationNs(outage))}`;
  const offset = isRecovery ? '' : `, starting ${seconds(sinceNs - period.beginNs)}`;
  const startup = kind === 'recovery' && isRecovery ? startupSteps(outage, liveness) : [];
  const [situation, premise] =
    'node' in period
      ? [
          ` while ${period.node} was down`,
          `The nemesis ${period.nemesis} took ${period.node} down at ${begin}. ` +
            `That was the only fault until ${end}.`,
        ]
      : [
          `${offset} after ${startup.length > 0 ? 'nodes began to restart' : PERIOD_BEGINNINGS[period.after]}`,
          `No fault was active from ${begin} to ${end}.`,
        ];
  const deadline = seconds(sinceNs + withinS * NS_PER_S);
  const error = liveness.commonestError(failed);
  return {
    type: kind === 'recovery' ? 'late-recovery' : 'late-failover',
    ...TRAITS.outage,
    message:
      `${part} had no successful response for ${length}${situation}, ` +
      `but the ${kind} bound is ${withinS} s`,
    steps: [
      premise,
      ...startup,
      `${isRecovery ? 'The' : `After a success, requests began to fail at ${seconds(sinceNs)}, so the`} ` +
        `bound required ${part} to work again by ${deadline}.`,
      `After that deadline, ${late.length} of its requests failed or still waited. ` +
        `The most common error was: ${error}`,
      hasEnded(outage)
        ? `Its next successful response came at ${seconds(outage.recoveredNs)}.`
        : `No request to it succeeded from ${seconds(sinceNs)} to ${end}.`,
    ],
    ops: late.slice(0, WITNESS_OPS_MAX).map(({ index }) => index),
    span: { fromNs: sinceNs, untilNs: outageEndNs(outage) },
    detail: {
      part,
      sinceMs: sinceNs / 1e6,
      untilMs: outageEndNs(outage) / 1e6,
      boundMs: withinS * 1000,
      error,
    },
  };
}

function hasEnded({ recoveredNs, period }: Outage): boolean {
  return recoveredNs <= period.endNs;
}

function durationNs(outage: Outage): number {
  return outageEndNs(outage) - outage.sinceNs;
}

function seconds(ns: number): string {
  return `${Math.round(ns / 1e6) / 1000} s`;
}
