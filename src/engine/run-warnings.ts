/** The warnings of a run or a suite's cell: from the checkers, about the schedule, and about downtime. */

import { isFaultOfKind } from '../core/faults/fault-kind.ts';
import type { FaultRecord } from '../core/faults/fault-record.ts';
import { type History, NONE } from '../core/history/history.ts';
import { mergedRecoveryNotes, type RecoveryNotes } from '../core/liveness/declared-bounds.ts';
import { isShrunk } from '../core/scenario.ts';
import { egressWarnings } from '../core/verdict/egress.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { checkerWarnings, singleRunWarnings } from '../core/verdict/warnings.ts';
import type { RunRecord } from '../run/verdict.ts';
import { outageTraits, outageWarnings, seedWarnings } from '../text/warnings.ts';
import type { FaultCoverage } from '../views/coverage.ts';
import { recoveryWarnings } from '../views/recovery.ts';
import type { SeedResult } from '../views/seed.ts';
import { faultCoverageOf } from './coverage/fault-coverage.ts';
import { scheduleWarnings } from './schedule-warnings.ts';
import { undecodedLinkWarnings } from './undecoded-links.ts';

type CellSeed = Pick<SeedResult, 'seed' | 'scenario' | 'warnings' | keyof RecoveryNotes> & {
  readonly faultCoverage?: FaultCoverage;
};

type WarnedRun = Omit<RunRecord, 'evidence'> & Partial<RunRecord>;

/** The warnings that every run gets, whether it is a single run, a seed or the check of a fix. */
export function commonWarnings(valid: Verdict, run: WarnedRun): string[] {
  return [
    ...userFileWarnings(run.evidence?.userFileCopies),
    ...egressWarnings(run.evidence?.egress),
    ...undecodedLinkWarnings(valid, run),
    // The notes in a reproduction file describe the system as it was, which may have been fixed since.
    ...(isShrunk(run.scenario) ? [] : (run.scenario.learning?.notes ?? [])),
    ...checkerWarnings(valid, run.results),
  ];
}

function userFileWarnings(copies: string | null | undefined): string[] {
  if (copies === undefined) return [];
  if (copies === null)
    return ['files of yours have changed, and not all of their earlier contents are saved'];
  return [`files of yours have changed; their earlier contents are in ${copies}`];
}

export function warningsOfRun(valid: Verdict, run: WarnedRun): string[] {
  const { scenario, history, faults, results } = run;
  const ofCheckers = [
    ...commonWarnings(valid, run),
    ...singleRunWarnings(valid, results),
    ...(valid === false ? [] : recoveryWarnings(run)),
  ];
  // A shrunk run has too little load to show whether the system was up.
  if (valid === false || faults.length === 0 || history.length === 0 || isShrunk(run.scenario))
    return ofCheckers;
  const durationMs = history.timeNsAt(history.length - 1) / 1e6;
  const coverage = faultCoverageOf({ history, faults, nemeses: [], rate: scenario.rate, durationMs });
  return [
    ...ofCheckers,
    ...scheduleWarnings(valid, run),
    ...(valid === true ? unmetCrashWarnings(history, faults) : []),
    ...outageWarnings(coverage, { ...outageTraits([run]), hasOneFault: faults.length === 1 }),
  ];
}

/**
 * The time limit can heal a crash as soon as it is injected. The verdict counts that crash, because it tests
 * what survives a restart, but a reader would assume that requests ran into it.
 */
function unmetCrashWarnings(history: History, faults: readonly FaultRecord[]): string[] {
  const crashes = faults.filter((fault) => fault.effectCount > 0 && isFaultOfKind(fault, 'kill', 'power'));
  return [...new Set(crashes.map(({ nemesis }) => nemesis))]
    .filter((name) => !crashes.some((fault) => fault.nemesis === name && meetsOperation(fault, history)))
    .map(
      (name) =>
        `no operation was in flight during a fault of the nemesis "${name}", so the run tested only ` +
        'a restart between requests; raise --time-limit or --rate',
    );
}

function meetsOperation({ atMs, untilMs }: FaultRecord, history: History): boolean {
  for (let i = 0; i < history.length && history.timeNsAt(i) / 1e6 < (untilMs ?? Infinity); i++) {
    if (!history.isClient(i) || history.typeAt(i) !== 'invoke') continue;
    const completion = history.pairOf(i);
    if (completion === NONE || history.timeNsAt(completion) / 1e6 >= atMs) return true;
  }
  return false;
}

export function warningsOfCell(seeds: readonly CellSeed[], drawsFaults: boolean): string[] {
  const totalMs = (field: 'downMs' | 'underFaultsMs'): number =>
    seeds.reduce((sum, { faultCoverage }) => sum + (faultCoverage?.[field] ?? 0), 0);
  const downtime = { downMs: totalMs('downMs'), underFaultsMs: totalMs('underFaultsMs') };
  return [
    ...recoveryWarnings(mergedRecoveryNotes(seeds)),
    ...seedWarnings(seeds),
    ...outageWarnings(downtime, { ...outageTraits(seeds), drawsFaults }),
  ];
}
