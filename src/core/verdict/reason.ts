/** Why a verdict is not valid. Programs use the code; the message is for people, and may change. */
import type { Verdict } from './verdict.ts';

/** The codes are stored and documented in docs/reference/json.md. */
export type ReasonCode =
  // What the checkers found.
  | 'anomaly'
  | 'inconclusive'
  | 'only-rejected'
  | 'untested'
  // Missing evidence in a run.
  | 'not-ready'
  | 'no-response'
  | 'nothing-succeeded'
  | 'not-recovered'
  | 'idle-nemesis'
  | 'idle-trigger'
  | 'missed-aim'
  | 'seen-in-check'
  | 'interrupted'
  | 'incomplete'
  | 'no-replay'
  | 'changed-records'
  | 'recorded-unknown'
  | 'diagnostic'
  // Missing evidence in a set of seeds.
  | 'seed-error'
  | 'unconfirmed'
  | 'missing-seeds'
  | 'unmet-assertion'
  | 'untested-failover'
  | 'unproven-fix';

export interface Reason {
  readonly code: ReasonCode;
  readonly message: string;
  /** The checker, nemesis or trigger that it concerns. */
  readonly subject?: string;
}

/** A verdict with its reasons, the most important first. */
export interface Reasoned {
  readonly valid: Verdict;
  readonly causes: readonly Reason[];
  /** The messages of `causes`. */
  readonly reasons: readonly string[];
}

/** The verdict is a function of the codes. An anomaly that does not replay proves nothing. */
export function reasoned(causes: readonly Reason[]): Reasoned {
  const has = (wanted: ReasonCode): boolean => causes.some(({ code }) => code === wanted);
  const isInvalid = has('anomaly') && !has('no-replay');
  const valid = causes.length === 0 ? true : isInvalid ? false : 'unknown';
  return { valid, causes, reasons: causes.map(({ message }) => message) };
}

/** It repeats the result of a checker. */
export function isFinding({ code }: Reason): boolean {
  return code === 'anomaly' || code === 'inconclusive' || code === 'only-rejected' || code === 'untested';
}

/** A nemesis or trigger without an effect. Another seed of the same set can make up for it. */
export function isIdle({ code }: Reason): boolean {
  return code === 'idle-nemesis' || code === 'idle-trigger';
}

/** The subjects of the reasons with this code. */
export function subjectsOf(causes: readonly Reason[], wanted: ReasonCode): string[] {
  return causes.flatMap(({ code, subject }) => (code === wanted && subject !== undefined ? subject : []));
}
