/**
 * A failure as data: the scenario, the plan, and how it fails. It needs no generator, so it fits in a bug
 * report or a regression suite.
 */
import { type Crash, crashIdentity } from './crash.ts';
import type { Fingerprint, NativeInput } from './fingerprint.ts';
import type { Plan } from './plan.ts';
import type { Scenario } from './scenario.ts';

/** The kind of a failure. A smaller run that fails in another way is a different failure. */
export interface Failure {
  readonly checker: string;
  /** Type of the anomaly. */
  readonly type: string;
  /** All crashes have one type, and this tells them apart. Releases up to 0.4.0 did not store it. */
  readonly crash?: Crash;
  /** Likewise, the message by which the program names a failed assertion. */
  readonly assertion?: string;
}

/** Only what identifies the failure. A reproduction is shared with others, so it quotes no log lines. */
export function asFailure({ checker, type, crash, assertion }: Failure): Failure {
  return {
    checker,
    type,
    ...(crash && { crash: { ...crash, output: [] } }),
    ...(assertion !== undefined && { assertion }),
  };
}

export function isSameType(a: Failure, b: Failure): boolean {
  return a.checker === b.checker && a.type === b.type;
}

/** A failure that names no crash or assertion stands for every one of its type. */
export function isSameFailure(a: Failure, b: Failure): boolean {
  if (!isSameType(a, b)) return false;
  if (a.crash && b.crash) return crashIdentity(a.crash) === crashIdentity(b.crash);
  return a.assertion === undefined || b.assertion === undefined || a.assertion === b.assertion;
}

/** Stands for any crash. It suits a comparison of runs that may report one crash in different words. */
export function withoutCrash({ crash: _, ...failure }: Failure): Failure {
  return failure;
}

/** The version of the rules in docs/reference/disk-model.md. */
export const DISK_MODEL = 2;

export interface Reproduction {
  readonly version: 1;
  readonly scenario: Scenario;
  readonly plan: Plan;
  readonly failure: Failure;
  readonly baseline?: Baseline;
  /** Of the host on which it failed, if it runs native programs. */
  readonly fingerprint?: Fingerprint;
  /** The version of the simulated disk on which it failed. Missing in files of older releases. */
  readonly diskModel?: number;
}

/** The families of variants of a failure, the cheapest first; see `rca/variants.ts`. */
export const FAMILIES = ['retimed', 'loaded', 'reseeded'] as const;
export type FamilyName = (typeof FAMILIES)[number];

/** How the variants of a failure fared on the code that had it. The check of a fix runs the same ones. */
export interface Baseline {
  /** When the cluster was ready. If it now takes longer to start, the variants begin later too. */
  readonly readyNs: number;
  readonly variants: Partial<Record<FamilyName, { readonly failing: number; readonly runs: number }>>;
}

export type VariantOutcome =
  /** `idle`: it passes, but no operation succeeded. */
  | { readonly kind: 'fails' | 'passes' | 'idle' }
  /** It could not run, or failed in a way that may hide the failure in question. */
  | { readonly kind: 'masked'; readonly reason: string };

/** What a failing run of servers says about the origin of its anomaly. The indices are those of the plan. */
export interface Leads {
  /** Sets of client operations and faults that may be enough for the failure, the narrowest first. */
  readonly slices: readonly (readonly number[])[];
  /** Set for an outage: its period, and a few of its requests that may be enough to prove it. */
  readonly outage?: { readonly fromNs: number; readonly untilNs: number; readonly probes: readonly number[] };
}

/** The operations and faults that took part in a failure, according to the calls of its programs. */
export interface Participants {
  /** The history indices of the invocations. */
  readonly operations: readonly number[];
  /** The positions among the run's faults. */
  readonly faults: readonly number[];
}

/** The result of running a reproduction. */
export interface Trial {
  /** It failed in the expected way. */
  readonly fails: boolean;
  /** When the last operation of the witness completed, in nanoseconds; 0 if it did not fail. */
  readonly provenNs: number;
  /** The witness, as indices among all client and nemesis invocations. */
  readonly witness: readonly number[];
  /** Set if it failed and has step faults. The indices are like those of `witness`. */
  readonly stepFaults?: {
    /** The step faults that did not meet their step before the failure. */
    readonly idle: readonly number[];
    /** The step faults that took effect, but never while an operation of the anomaly was in flight. */
    readonly unrelated: readonly number[];
  };
  readonly leads?: Leads;
  /** Set if the anomaly is the exit of a node. Earlier releases stored no `identity` of its crash. */
  readonly exit?: { readonly node?: string; readonly message: string; readonly identity?: string };
  /** The simulated time that the run took. */
  readonly durationNs?: number;
  /** Empty if it could not be run. */
  readonly traceHash: string;
  /** See `RunOutcome.nativeFiles`. The log of trials omits it. */
  readonly nativeFiles?: readonly NativeInput[];
}
