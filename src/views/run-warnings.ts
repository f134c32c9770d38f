/** The warnings that follow from the stored facts of one run, or from those of many runs together. */
import type { ReportedRivalry } from '../core/failover/rivalry.ts';
import type { RecoveryNotes } from '../core/liveness/declared-bounds.ts';
import type { Scenario } from '../core/scenario.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import type { EgressEvidence } from '../core/verdict/egress.ts';
import { type Warned, type Warning, warning, warningsIn } from '../core/warnings/warning.ts';
import { type FaultCoverage, isMostlyDown } from './coverage.ts';

export type Downtime = Pick<FaultCoverage, 'downMs' | 'underFaultsMs'>;

export function recoveryWarnings(notes: RecoveryNotes): Warning[] {
  const { slowestRecovery: slow, untestedBounds = [], untestedFailover } = notes;
  const untested = untestedBounds.map((bound) =>
    warning('untested-bound', { ...bound, subject: [bound.kind, bound.role ?? []].flat().join(' ') }),
  );
  if (untestedFailover !== undefined) untested.push(warning('untested-failover', untestedFailover));
  return slow === undefined ? untested : [warning('slow-recovery', slow), ...untested];
}

/** For an output that sets the command apart, or that names only the slowest recovery of many runs. */
export function warningsBesideSlowRecovery(result: RecoveryNotes & Warned): Warning[] {
  // A result of an older release has the slow recovery as data, but its warning only as text.
  const warningDetails =
    result.warningDetails ?? recoveryWarnings({ slowestRecovery: result.slowestRecovery });
  return warningsIn({ ...result, warningDetails }).filter(({ code }) => code !== 'slow-recovery');
}

/** Set if two nodes of an invalid run claimed to lead at the same time, and both acknowledged updates. */
export function rivalryOf(result: Warned): ReportedRivalry | undefined {
  const found = result.warningDetails?.find(({ code }) => code === 'rival-leaders');
  return found?.data as ReportedRivalry | undefined;
}

/** Set if the run ended with two leaders, so that a write that it seems to have lost may still survive. */
export function openRivalryOf(result: Warned): ReportedRivalry | undefined {
  const rivalry = rivalryOf(result);
  return rivalry?.isOpen ? rivalry : undefined;
}

export function egressWarnings(egress: EgressEvidence | undefined): Warning[] {
  if (egress === undefined) return [];
  const connections = (['allowed', 'shared', 'blocked'] as const).flatMap((subject) => {
    const destinations = egress.destinations.filter(({ outcome }) => outcome === subject);
    return destinations.length === 0 ? [] : warning('egress', { subject, destinations });
  });
  return [...egress.gaps.map((gap) => warning('egress-unseen', gap)), ...connections];
}

/**
 * Nothing if the user has nothing to improve. A single node is expected to be down during its faults, and the
 * completions of probes and test commands do not show an outage.
 */
export function downtimeWarnings(
  downtime: Downtime,
  runs: readonly { readonly scenario: Scenario }[],
  hasOneFault = false,
): Warning[] {
  const inAll = (holds: (scenario: Scenario) => unknown): boolean =>
    runs.every(({ scenario }) => holds(scenario));
  const isExpected = inAll(({ nodes }) => nodes === 1) || inAll(({ workload }) => workload === TEST_COMMANDS);
  if (!isMostlyDown(downtime) || isExpected) return [];
  return [
    warning('mostly-down', {
      percent: Math.round((100 * downtime.downMs) / downtime.underFaultsMs),
      hasSchedule: inAll(({ schedule }) => schedule !== undefined),
      hasOneNemesis: inAll(({ nemeses }) => nemeses?.length === 1),
      hasOneVictim: inAll(({ nemesisTargets }) => nemesisTargets?.includes('one')),
      hasOneFault,
    }),
  ];
}
