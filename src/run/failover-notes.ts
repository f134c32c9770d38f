/** The failovers of a run, or else the note that its faults should have caused one. */
import { type Failover, failoversOf } from '../core/failover/failovers.ts';
import type { LeaderPeriod } from '../core/failover/leadership.ts';
import { type FailoverNotes, mergedSummary, type UntestedFailover } from '../core/failover/summary.ts';
import { isFaultOfKind } from '../core/faults/fault-kind.ts';
import type { FaultRecord } from '../core/faults/fault-record.ts';
import { isShrunk, type Scenario } from '../core/scenario.ts';
import { sharedByRounds } from '../core/scenario-rounds.ts';
import { NS_PER_MS } from '../core/time.ts';
import { DEPOSING_KINDS, HOLD_S_MAX } from './held-fault.ts';
import { reproduceCommand } from './reproduce.ts';
import type { RunRecord } from './verdict.ts';

/** The advised delay before the load, in which the nodes can discover each other. */
const DISCOVERY_S = 30;

export interface RunFailovers extends FailoverNotes {
  readonly failovers?: readonly Failover[] | undefined;
}

/** `logged` are the leaderships from role events, which count unless the run has polled the roles. */
export function observedFailovers(run: RunRecord, logged: readonly LeaderPeriod[]): RunFailovers {
  const failovers = failoversOf({ ...run, leaderships: run.evidence.leaderships ?? logged });
  if (failovers.length === 0) {
    const untestedFailover = untested(run);
    return untestedFailover === undefined ? {} : { untestedFailover };
  }
  const failoverSummary = failovers
    .map(({ durationMs }) => ({ count: 1, shortestMs: durationMs, longestMs: durationMs }))
    .reduce(mergedSummary);
  return { failovers, failoverSummary };
}

function untested({ scenario, history, faults, evidence }: RunRecord): UntestedFailover | undefined {
  const { leaderships, declaresLeader = false } = evidence;
  if (leaderships === undefined || scenario.nodes === 1 || isShrunk(scenario)) return undefined;
  const isLeaderless = leaderships.length === 0;
  const lengthMs = ({ atMs, untilMs }: FaultRecord): number =>
    (untilMs ?? history.timeNsAt(history.length - 1) / NS_PER_MS) - atMs;
  const [longest] = faults
    .filter((fault) => fault.effectCount > 0 && isFaultOfKind(fault, ...DEPOSING_KINDS))
    .filter((fault) => isLeaderless || leaderships.some((period) => hitsLeader(fault, period)))
    .sort((a, b) => lengthMs(b) - lengthMs(a));
  if (longest === undefined) return undefined;
  const faultMs = Math.round(lengthMs(longest));
  const command = holdingCommand(scenario, longest, faultMs);
  return {
    isDeclared: declaresLeader,
    faultMs,
    ...(isLeaderless && { isLeaderless }),
    ...(sharesSourceAddress(scenario) && { sharesSourceAddress: true }),
    command,
  };
}

function sharesSourceAddress({ on }: Scenario): boolean {
  return on === 'local' && process.platform === 'linux';
}

function hitsLeader({ nodes, atMs }: FaultRecord, { node, fromMs, untilMs }: LeaderPeriod): boolean {
  return nodes.includes(node) && fromMs <= atMs && atMs <= (untilMs ?? Infinity);
}

/** The scenario's system and load, with one held fault in place of its own faults. */
function holdingCommand(scenario: Scenario, { nemesis }: FaultRecord, faultMs: number): string {
  const { schedule: _schedule, quiet: _quiet, transfer: _transfer, ...system } = sharedByRounds(scenario);
  const wasHeld = scenario.pace === 'failover';
  return reproduceCommand({
    ...system,
    pace: 'failover',
    // If a held fault has brought no failover, it may have come before the nodes had discovered each other.
    ...(wasHeld && { loadDelayS: Math.max(DISCOVERY_S, scenario.loadDelayS ?? 0) }),
    // On `local`, the nodes may never discover each other, so a longer fault alone may not help. `netns`
    // needs root, so other users try the longer fault first.
    ...(sharesSourceAddress(scenario) && (wasHeld || process.getuid?.() === 0) && { on: 'netns' }),
    timeLimitS: Math.max(HOLD_S_MAX, 2 * Math.ceil(faultMs / 1000)),
    // The scenario names a user's nemesis by its file.
    nemeses: scenario.nemeses.includes(nemesis) ? [nemesis] : scenario.nemeses,
    nemesisTargets: [],
    nemesisOptions: {},
    rotates: false,
    triggers: [],
    forks: [],
  });
}
