/** The warnings of one run: from its evidence, from its checkers, and about its faults. */

import { refutedClaimOf } from '../core/failover/refuted-claim.ts';
import { rivalriesAfterFault } from '../core/failover/rivalry.ts';
import { isFaultOfKind } from '../core/faults/fault-kind.ts';
import { type FaultRecord, startupMs } from '../core/faults/fault-record.ts';
import { type History, NONE } from '../core/history/history.ts';
import { isShrunk } from '../core/scenario.ts';
import { roundScenarios } from '../core/scenario-rounds.ts';
import { delayTotals } from '../core/verdict/fault-delay.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { checkerWarnings, singleRunWarnings } from '../core/warnings/of-results.ts';
import { type Warning, warning } from '../core/warnings/warning.ts';
import { reproduceCommand } from '../run/reproduce.ts';
import { stepDownLimitS } from '../run/step-down-wait.ts';
import type { RunRecord } from '../run/verdict.ts';
import { downtimeWarnings, egressWarnings, recoveryWarnings } from '../views/run-warnings.ts';
import { faultCoverageOf } from './coverage/fault-coverage.ts';
import { scheduleWarnings } from './schedule-warnings.ts';
import { undecodedLinkWarnings } from './undecoded-links.ts';

const WITHHELD_RATIO_MAX = 1 / 3;
/** An ordinary restart can take a third of a short run. */
const HEAL_WAIT_MS_MAX = 10_000;
/** The recovery period that a run with two leaders at its end advises, so that one of them can step down. */
const LONGER_RECOVERY = { factor: 3, secondsMin: 30 };

type WarnedRun = Omit<RunRecord, 'evidence'> & Partial<RunRecord>;

/** The warnings of a run that is one of many. Their summary adds those about recoveries and downtime. */
export function warningsOfSeed(valid: Verdict, run: WarnedRun, judgesSchedule = true): Warning[] {
  const records = run.evidence?.changedRecords;
  // A soak shows only a seed's first reason, which for a failure is not the one that names the records.
  const harm = valid === false && records !== undefined ? [warning('changed-records', { records })] : [];
  return [...harm, ...commonWarnings(valid, run, judgesSchedule)];
}

function commonWarnings(valid: Verdict, run: WarnedRun, judgesSchedule: boolean): Warning[] {
  const copies = run.evidence?.userFileCopies;
  const { recordNotes = [] } = run.evidence ?? {};
  // The notes in a reproduction file describe the system as it was, which may have been fixed since.
  const { notes = [] } = isShrunk(run.scenario) ? {} : (run.scenario.learning ?? {});
  return [
    ...(copies === undefined ? [] : [warning('user-files-changed', { copies })]),
    ...(run.evidence?.blindSelectors ?? []).map((subject) => warning('leader-unknown', { subject })),
    ...egressWarnings(run.evidence?.egress),
    ...undecodedLinkWarnings(valid, run),
    ...[...new Set([...notes, ...recordNotes])].map((subject) => warning('resource-note', { subject })),
    ...checkerWarnings(valid, run.results),
    ...(valid === false ? [...refutedLeaderWarnings(run), ...rivalLeaderWarnings(run)] : []),
    ...withheldFaultWarnings(valid, run),
    ...(judgesSchedule && run.history.length > 0 ? scheduleWarnings(valid, run) : []),
  ];
}

function refutedLeaderWarnings({ history, evidence }: WarnedRun): Warning[] {
  const claim = refutedClaimOf(evidence?.leaderships ?? [], history);
  return claim === undefined ? [] : [warning('refuted-leader', claim)];
}

function rivalLeaderWarnings({ scenario, history, faults, evidence }: WarnedRun): Warning[] {
  if (isShrunk(scenario)) return [];
  const rivalries = rivalriesAfterFault({ leaderships: evidence?.leaderships ?? [], faults, history });
  const rivalry = rivalries.find(({ isOpen }) => isOpen) ?? rivalries[0];
  if (rivalry === undefined) return [];
  const { factor, secondsMin } = LONGER_RECOVERY;
  const recoveryS = Math.max(secondsMin, factor * stepDownLimitS(scenario.recoveryS));
  const command = reproduceCommand({ ...scenario, recoveryS });
  const otherNodes = [...new Set(rivalries.flatMap(({ nodes }) => nodes)).difference(new Set(rivalry.nodes))];
  return [warning('rival-leaders', { ...rivalry, command, ...(otherNodes.length > 0 && { otherNodes }) })];
}

/** The brief pace withholds faults by design. A shorter time is only a line of the run's summary. */
function withheldFaultWarnings(valid: Verdict, { scenario, evidence }: WarnedRun): Warning[] {
  const { withheldMs } = delayTotals(evidence?.faultDelays);
  const { timeLimitS } = scenario;
  const isBrief = roundScenarios(scenario).some(({ pace }) => pace === 'brief');
  const isLong = withheldMs > WITHHELD_RATIO_MAX * 1000 * timeLimitS;
  return valid !== false && isLong && !isBrief
    ? [warning('faults-withheld', { withheldMs, timeLimitS })]
    : [];
}

/** The warnings of a run that stands alone, so that no other seed makes up for what it has left untested. */
export function warningsOfRun(valid: Verdict, run: WarnedRun): Warning[] {
  const { scenario, history, faults, results } = run;
  const own = commonWarnings(valid, run, faults.length > 0);
  if (valid === false) return own;
  const alone = [...own, ...singleRunWarnings(results), ...recoveryWarnings(run)];
  // A shrunk run has too little load to show whether the system was up.
  if (faults.length === 0 || history.length === 0 || isShrunk(scenario)) return alone;
  const durationMs = history.timeNsAt(history.length - 1) / 1e6;
  const coverage = faultCoverageOf({ history, faults, nemeses: [], rate: scenario.rate, durationMs });
  return [
    ...alone,
    ...(valid === true ? unmetCrashWarnings(history, faults) : []),
    ...healWaitWarnings(run),
    ...downtimeWarnings(coverage, [run], faults.length === 1),
  ];
}

/** No fault is injected while a heal waits for nodes. A schedule has its own warnings, and rounds make up. */
function healWaitWarnings({ scenario, history, faults }: WarnedRun): Warning[] {
  const { timeLimitS, schedule, rounds } = scenario;
  if (schedule !== undefined || rounds !== undefined) return [];
  const limitMs = history.timeNsAt(0) / 1e6 + 1000 * timeLimitS;
  const waitedMs = faults.reduce((longestMs, fault) => {
    const afterLimitMs = Math.max(0, (fault.untilMs ?? 0) - limitMs);
    return Math.max(longestMs, startupMs(fault) - afterLimitMs);
  }, 0);
  const isLong = waitedMs > Math.max(HEAL_WAIT_MS_MAX, WITHHELD_RATIO_MAX * 1000 * timeLimitS);
  return isLong ? [warning('heal-waited', { waitedMs, timeLimitS })] : [];
}

/**
 * The time limit can heal a crash as soon as it is injected. The verdict counts that crash, because it tests
 * what survives a restart, but a reader would assume that requests ran into it.
 */
function unmetCrashWarnings(history: History, faults: readonly FaultRecord[]): Warning[] {
  const crashes = faults.filter((fault) => fault.effectCount > 0 && isFaultOfKind(fault, 'kill', 'power'));
  return [...new Set(crashes.map(({ nemesis }) => nemesis))]
    .filter((name) => !crashes.some((fault) => fault.nemesis === name && meetsOperation(fault, history)))
    .map((subject) => warning('crash-between-requests', { subject }));
}

function meetsOperation({ atMs, untilMs }: FaultRecord, history: History): boolean {
  for (let i = 0; i < history.length && history.timeNsAt(i) / 1e6 < (untilMs ?? Infinity); i++) {
    if (!history.isClient(i) || history.typeAt(i) !== 'invoke') continue;
    const completion = history.pairOf(i);
    if (completion === NONE || history.timeNsAt(completion) / 1e6 >= atMs) return true;
  }
  return false;
}
