/** The failures that a suite expects. A cell continues after them, so that they cannot hide another one. */
import type { TrackedFailure } from '../../views/suite-history.ts';
import {
  type Identified,
  isSameFailure,
  isSameKind,
  isSignatureOf,
  legacySignatureOf,
  mayCause,
  type Signed,
  type Symptom,
} from './failure-kind.ts';
import type { Finding } from './triage.ts';

/** Each such seed costs a few more runs, and sometimes a shrink. The cell stops after this many. */
export const KNOWN_SEEDS_MAX = 20;

/** An entry of `acknowledged` in a suite file. */
export interface Acknowledgement {
  readonly failure: string;
  readonly reason: string;
  /** Set if the suite file has this legacy signature, and `failure` is the exact one that it stands for. */
  readonly legacy?: string;
}

/**
 * A legacy signature lacks the names and the frame of a crash, so it may fit several crashes. It stands for
 * one of them: the one that the history has seen first, or else the only one that occurs tonight. If that
 * does not decide it, it stands for none.
 */
export function withExactSignatures(
  acknowledged: readonly Acknowledgement[],
  tracked: readonly TrackedFailure[],
  findings: readonly Signed[],
): Acknowledgement[] {
  return acknowledged.map((entry) => {
    const fits = (each: Signed): boolean => legacySignatureOf(each) === entry.failure;
    const remembered = tracked.filter(fits);
    const firstMs = Math.min(...remembered.map(firstSeenMs));
    const first = remembered.filter((each) => firstSeenMs(each) === firstMs);
    const recurrences = findings.filter((each) => first.some((one) => isSameFailure(one, each)));
    const candidates =
      first.length === 0
        ? findings.filter(fits)
        : first.length === 1 && recurrences.length > 0
          ? recurrences
          : first;
    const [exact, ...others] = new Set(candidates.map(({ signature }) => signature));
    const isDecided = exact !== undefined && others.length === 0 && exact !== entry.failure;
    return isDecided ? { ...entry, failure: exact, legacy: entry.failure } : entry;
  });
}

function firstSeenMs({ firstSeen }: TrackedFailure): number {
  return Date.parse(firstSeen.startedAt) || 0;
}

/** Says what to write in place of a legacy signature that fits the failure, whether or not it applies. */
export function legacySignatureNote(found: Signed, acknowledged: readonly Acknowledgement[]): string | null {
  const own = acknowledged.filter(({ failure }) => failure === found.signature);
  if (own.some(({ legacy }) => legacy === undefined)) return null;
  if (own.length > 0)
    return (
      `the acknowledged signature ${own[0]!.legacy} is of an earlier release, ` +
      `and other crashes can have it too; ` +
      `if this crash is the accepted one, replace it with ${found.signature}`
    );
  const legacy = legacySignatureOf(found);
  return acknowledged.some((each) => (each.legacy ?? each.failure) === legacy)
    ? `the acknowledged signature ${legacy} is of an earlier release and also fits another crash, ` +
        `so it does not apply to this one; to accept this crash, acknowledge ${found.signature}`
    : null;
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
    ({ failure, legacy, reason }) =>
      !tracked.some((each) => [failure, legacy].includes(each.signature) && each.lapsedReason === reason),
  );
}

/** Says why an acknowledgement that may be meant for the failure does not apply. */
export function unacknowledgedNote(
  found: Finding,
  acknowledged: readonly Acknowledgement[] = [],
): string | null {
  if (found.needs !== null || !acknowledged.some(({ failure }) => mayCause(failure, found))) return null;
  if (found.run === null) return 'only a simulated run can match an acknowledged failure';
  if (!found.isUnexplained)
    return 'a failing seed was not investigated, so no acknowledgement applies; "--resume" continues with it';
  const { nemeses } = found.run.scenario;
  const alike = acknowledged.find(({ failure }) => isSignatureOf(failure, found, nemeses));
  if (alike === undefined)
    return 'only a shrunk run can match an acknowledged failure; a larger "shrink" may identify this one';
  const what = found.crash ? 'crash' : found.assertion === undefined ? 'anomaly type' : 'failed assertion';
  return (
    `the acknowledged failure ${alike.failure} has the same ${what}, ` +
    'but only a shrunk run shows whether this one needs the same faults'
  );
}

export class KnownFailures {
  readonly #acknowledged: readonly Acknowledgement[];
  readonly #tracked: readonly TrackedFailure[];
  readonly #open: readonly TrackedFailure[];
  /** Those of the history whose needs are known, fixed ones too. */
  readonly shrunk: readonly TrackedFailure[];

  constructor(acknowledged: readonly Acknowledgement[], tracked: readonly TrackedFailure[]) {
    this.#acknowledged = inForce(acknowledged, tracked);
    this.#tracked = tracked;
    this.shrunk = tracked.filter(({ needs }) => needs !== null);
    this.#open = this.shrunk.filter(({ fixedIn }) => fixedIn === null);
  }

  /** Before shrinking, only the symptom is known. */
  mayInclude(symptom: Symptom): boolean {
    return (
      this.#acknowledged.some(({ failure }) => mayCause(failure, symptom)) ||
      this.#open.some((each) => isSameKind(each, symptom))
    );
  }

  includes(found: Identified): boolean {
    return this.isAcknowledged(found) || this.#open.some((each) => isSameFailure(each, found));
  }

  /** The outcome decides in the end, because another crash of the night may fit the same legacy signature. */
  isAcknowledged(found: Identified): boolean {
    const exact = withExactSignatures(this.#acknowledged, this.#tracked, [found]);
    return acknowledgementOf(found, inForce(exact, this.#tracked)) !== null;
  }
}
