/** The failures that a suite expects. A cell continues after them, so that they cannot hide another one. */
import type { TrackedFailure } from '../../views/suite-history.ts';
import { type Identified, kindOf, mayCause, type Symptom } from './failure-kind.ts';
import type { Finding } from './triage.ts';

/** Each such seed costs a few more runs, and sometimes a shrink. The cell stops after this many. */
export const KNOWN_SEEDS_MAX = 20;

/** An entry of `acknowledged` in a suite file. */
export interface Acknowledgement {
  readonly failure: string;
  readonly reason: string;
}

/** Only a shrunk failure can be acknowledged: nothing tells any other from a second bug. */
export function acknowledgementOf(
  { signature, needs }: Pick<Identified, 'signature' | 'needs'>,
  acknowledged: readonly Acknowledgement[] = [],
): string | null {
  return needs === null ? null : (acknowledged.find(({ failure }) => failure === signature)?.reason ?? null);
}

/**
 * A failure that follows a fix may be another bug with the same signature. So an acknowledgement lapses with
 * the fix, until the suite file gives another reason.
 */
export function withLapse(
  { lapsedReason, ...failure }: TrackedFailure,
  acknowledged: readonly Acknowledgement[] = [],
): TrackedFailure {
  const reason = acknowledgementOf(failure, acknowledged);
  const hasLapsed = reason !== null && (failure.fixedIn !== null || reason === lapsedReason);
  return hasLapsed ? { ...failure, lapsedReason: reason } : failure;
}

export function inForce(
  acknowledged: readonly Acknowledgement[],
  tracked: readonly TrackedFailure[],
): Acknowledgement[] {
  return acknowledged.filter(
    ({ failure, reason }) =>
      !tracked.some((each) => each.signature === failure && each.lapsedReason === reason),
  );
}

/** Says why an acknowledgement that may be meant for the failure does not apply. */
export function unacknowledgedNote(
  found: Finding,
  acknowledged: readonly Acknowledgement[] = [],
): string | null {
  if (found.needs !== null || !acknowledged.some(({ failure }) => mayCause(failure, found))) return null;
  if (found.run === null) return 'only a simulated run can match an acknowledged failure';
  if (found.isUnexplained)
    return 'only a shrunk run can match an acknowledged failure; a larger "shrink" may identify this one';
  return 'a failing seed was not investigated, so no acknowledgement applies; "--resume" continues with it';
}

export class KnownFailures {
  readonly #acknowledged: readonly Acknowledgement[];
  readonly #open: readonly TrackedFailure[];
  /** Those of the history whose needs are known, fixed ones too. */
  readonly shrunk: readonly TrackedFailure[];

  constructor(acknowledged: readonly Acknowledgement[], tracked: readonly TrackedFailure[]) {
    this.#acknowledged = inForce(acknowledged, tracked);
    this.shrunk = tracked.filter(({ needs }) => needs !== null);
    this.#open = this.shrunk.filter(({ fixedIn }) => fixedIn === null);
  }

  /** Before shrinking, only the symptom is known. */
  mayInclude(symptom: Symptom): boolean {
    return (
      this.#acknowledged.some(({ failure }) => mayCause(failure, symptom)) ||
      this.#open.some((each) => kindOf(each) === kindOf(symptom))
    );
  }

  includes(found: Identified): boolean {
    return this.isAcknowledged(found) || this.#open.some(({ signature }) => signature === found.signature);
  }

  isAcknowledged(found: Identified): boolean {
    return acknowledgementOf(found, this.#acknowledged) !== null;
  }
}
