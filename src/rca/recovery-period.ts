/**
 * A failure that waiting might cure, such as a missing effect, counts only because it outlasted the recovery
 * period. Shrinking cuts that period to make replays cheap, and puts it back to confirm its result.
 */
import type { PlanOp } from '../core/plan.ts';
import type { Reproduction, Trial } from '../core/reproduction.ts';
import { withoutPeriod } from './shorten-pauses.ts';
import type { Failing, SearchTrials } from './trials.ts';

/** This much of the period stays, so that nodes can restart. */
const KEPT_NS = 2e9;
/** A smaller saving is left to the later steps of shrinking. */
const SAVING_NS_MIN = 15e9;

/** The end of a plan: its last client operation, and what leads up to that. */
interface Ending {
  readonly last: PlanOp;
  /** The first of the consecutive operations that have the function of the last, such as final reads. */
  readonly firstAlike: PlanOp;
  /** The time of the last fault or heal before them, or else that of the first operation. */
  readonly healedNs: number;
}

function endingOf(ops: readonly PlanOp[]): Ending | undefined {
  const before = ops.slice(0, ops.findLastIndex(({ thread }) => thread >= 0) + 1);
  const last = before.at(-1);
  if (last === undefined) return undefined;
  const firstAlike = before[before.findLastIndex(({ thread, f }) => thread < 0 || f !== last.f) + 1]!;
  return { last, firstAlike, healedNs: (before.findLast(({ thread }) => thread < 0) ?? ops[0]!).timeNs };
}

/** Candidates without most of a long recovery period, the shortest first. */
export function withoutRecovery(run: Reproduction, { witness }: Pick<Trial, 'witness'>): Reproduction[] {
  const { ops } = run.plan;
  const ending = endingOf(ops);
  if (ending === undefined) return [];
  const fromNs = ending.healedNs + KEPT_NS;
  const times = witness.flatMap((index) => ops[index]?.timeNs ?? []).filter((ns) => ns >= fromNs);
  const witnessNs = Math.min(ending.last.timeNs, ...times);
  // The final reads may depend on each other, so the second candidate keeps them all.
  return [...new Set([witnessNs, Math.min(witnessNs, ending.firstAlike.timeNs)])]
    .filter((untilNs) => untilNs - fromNs >= SAVING_NS_MIN)
    .map((untilNs) => withoutPeriod(run, fromNs, untilNs - fromNs));
}

/**
 * How long after the last heal the anomaly has lasted, if that is at least the recovery period; otherwise 0.
 * A run whose faults end before its time limit has waited for longer than that period.
 */
export function outlastedNs({ scenario, plan }: Reproduction, provenNs: number): number {
  const ending = endingOf(plan.ops);
  if (ending === undefined || scenario.nemeses.length === 0) return 0;
  const recoveryNs = scenario.recoveryS * 1e9;
  if (provenNs < ending.healedNs + recoveryNs) return 0;
  const waitedNs = Math.min(provenNs, ending.firstAlike.timeNs) - ending.healedNs;
  return Math.max(waitedNs, Math.min(recoveryNs, ending.last.timeNs - ending.healedNs));
}

/** Postpones the final operations until `recoveryNs` after the last heal, if they come sooner. */
export function withRecovery(run: Reproduction, recoveryNs: number): Reproduction {
  const { ops, endNs = 0 } = run.plan;
  const ending = endingOf(ops);
  const addedNs = ending === undefined ? 0 : ending.healedNs + recoveryNs - ending.last.timeNs;
  if (addedNs <= 0) return run;
  const from = ops.indexOf(ending!.firstAlike);
  const later = ops.map((op, index) => (index < from ? op : { ...op, timeNs: op.timeNs + addedNs }));
  return { ...run, plan: { ...run.plan, ops: later, endNs: endNs + addedNs } };
}

export function keepsRecovery(run: Reproduction, recoveryNs: number): boolean {
  return withRecovery(run, recoveryNs) === run;
}

/**
 * Whether the operation that a failing run seems to have lost is found once the run has time to recover.
 * The run may then lose another one, as the other side of a split brain does. False if the time is up.
 */
export async function isMerelyLate(
  { reproduction, trial }: Omit<Failing, 'index'>,
  recoveryNs: number,
  trials: SearchTrials,
): Promise<boolean> {
  const patient = withRecovery(reproduction, recoveryNs);
  if (patient === reproduction) return false;
  const later = await trials.firstFailing([patient]);
  return later === null ? !trials.isOver : later.trial.witness[0] !== trial.witness[0];
}

/**
 * Trials of only those candidates that keep the recovery period. In a system whose data can be late, a
 * shorter run would fail even after a fix.
 */
export function patientTrials(trials: SearchTrials, recoveryNs: number): SearchTrials {
  return {
    get isOver() {
      return trials.isOver;
    },
    async firstFailing(candidates): Promise<Failing | null> {
      const all = [...candidates];
      const patient = all.filter((run) => keepsRecovery(run, recoveryNs));
      const found = await trials.firstFailing(patient);
      return found && { ...found, index: all.indexOf(patient[found.index]!) };
    },
  };
}
