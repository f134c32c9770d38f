/**
 * Shrinks a failing run, and makes sure that the result still shows the same failure: the same exit of a
 * node, and an anomaly that outlasts the full waits of the original. `shrinker.ts` has the search itself.
 */
import { asFailure, type Failure, isSameType, type Reproduction, type Trial } from '../core/reproduction.ts';
import { isMerelyLate, patientTrials } from './recovery-period.ts';
import { hasShortWaits, withFullWaits } from './short-waits.ts';
import { Shrinker, type ShrinkerInput } from './shrinker.ts';
import { filteredTrials, isSameExit, type SearchTrials } from './trials.ts';

export interface ShrinkInput extends ShrinkerInput {
  /** A part of the run that is known to fail, from which the search starts. It may have short waits. */
  readonly start?: Reproduction | undefined;
  /** Cheaper runs than the original, with its waits. A second search starts from the first that fails. */
  readonly restarts?: readonly Reproduction[];
  /** If waiting might cure the failure, the time after the last heal that it must outlast. */
  readonly recoveryNs?: number;
  /**
   * The run's first violated invariant or assertion. It is followed instead if the failure keeps needing many
   * faults: the bug is then in the violation, and the faults only carry it to a client.
   */
  readonly firstViolation?: Failure | undefined;
  /** Called when the trials with shortened waits have ended. It may grant time for their confirmation. */
  onFullWaits?(): void;
  /** Called when the result has not been confirmed, and the second search begins. */
  onRestart?(): void;
}

export interface Shrunk {
  readonly reproduction: Reproduction;
  readonly trial: Trial;
  /** Removing any one fault or operation ends this type of failure; false if the time ran out first. */
  readonly isMinimal: boolean;
}

/** Null if the original run does not fail again. */
export async function shrink(input: ShrinkInput): Promise<Shrunk | null> {
  const { reproduction, trials, recoveryNs = 0, restarts = [] } = input;
  const shrunk = await search(input, [input.start ?? reproduction]);
  if (shrunk === null || !isSameType(shrunk.reproduction.failure, reproduction.failure)) return shrunk;
  input.onFullWaits?.();
  const isRefuted = hasShortWaits(shrunk.reproduction, reproduction)
    ? !trials.isOver
    : recoveryNs > 0 && (await isMerelyLate(shrunk, recoveryNs, trials));
  if (!isRefuted) return { ...shrunk, isMinimal: shrunk.isMinimal && !trials.isOver };
  // The search has lost the bug on its way. The second one keeps the full waits, which takes longer.
  if (!trials.isOver) input.onRestart?.();
  const patient = recoveryNs > 0 ? patientTrials(trials, recoveryNs) : trials;
  const confirmed = await search({ ...input, trials: patient }, [...restarts, reproduction]);
  return confirmed ?? (trials.isOver ? { reproduction, trial: shrunk.trial, isMinimal: false } : null);
}

/** The result still has short waits if it passes with the full ones, or if there was no time to try those. */
async function search(input: ShrinkInput, starts: readonly Reproduction[]): Promise<Shrunk | null> {
  const first = await input.trials.firstFailing(starts);
  if (first === null) return null;
  const shrinker = new Shrinker({ ...input, trials: sameExitTrials(input, first.trial) }, first);
  await shrinker.coarsePass();
  const { firstViolation: failure, reproduction, trials } = input;
  if (failure !== undefined && !isSameType(failure, reproduction.failure) && shrinker.hasManyFaults) {
    const violating = { ...reproduction, failure: asFailure(failure) };
    const shrunk = await search({ ...input, reproduction: violating }, [violating]);
    if (shrunk !== null) return shrunk;
  }
  const result = (isMinimal: boolean): Shrunk => ({
    reproduction: shrinker.best,
    trial: shrinker.trial,
    isMinimal,
  });
  let isFinished = false;
  if (hasShortWaits(shrinker.best, reproduction)) {
    // The requests that prove an outage depend on its bound, so they are minimized with the full one.
    const isOutage = shrinker.trial.leads?.outage !== undefined;
    await (isOutage ? shrinker.minimizeBeforeOutage() : shrinker.finePass());
    isFinished = !isOutage && !trials.isOver;
    input.onFullWaits?.();
    if (!(await shrinker.continueWith(withFullWaits(shrinker.best, shrinker.trial, reproduction))))
      return result(false);
  }
  if (!isFinished) await shrinker.finePass();
  await shrinker.close();
  return result(!trials.isOver);
}

function sameExitTrials({ trials, hasFixedNodes }: ShrinkInput, { exit }: Trial): SearchTrials {
  if (exit === undefined) return trials;
  return filteredTrials(trials, ({ trial }) => isSameExit(trial.exit, exit, hasFixedNodes));
}
