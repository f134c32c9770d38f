/** What a target promises about its recovery, and what a run reports about it. All of it is stored. */
import type { NodeId } from '../node.ts';

/** The fields with which any target declares its bounds. A time is in seconds, or has a unit. */
export interface RecoveryDeclaration {
  /** How soon after a heal every function and node must serve again. No longer wait excuses a miss. */
  readonly recoverWithinS?: number | string;
  /** How soon the system must serve again while one node is down: any node, or one of each named role. */
  readonly failoverWithinS?: number | string | Readonly<Record<string, number | string>>;
}

/** The declared bounds, without any other field of their owner. */
export function recoveryDeclaration({
  recoverWithinS,
  failoverWithinS,
}: RecoveryDeclaration): RecoveryDeclaration {
  return { ...(recoverWithinS && { recoverWithinS }), ...(failoverWithinS && { failoverWithinS }) };
}

export interface FailoverBound {
  readonly withinS: number;
  /** Omitted if the bound applies to every node. */
  readonly role?: string;
  /** The nodes of the role. */
  readonly nodes?: readonly NodeId[];
  /** The target's number of nodes. The target promises nothing about a smaller cluster. */
  readonly nodeCountMin: number;
}

export interface DeclaredBound extends Pick<FailoverBound, 'withinS' | 'role'> {
  readonly kind: 'recovery' | 'failover';
}

/** A recovery that took longer than the default bound, and did not fail its run. */
export interface SlowRecovery {
  readonly seed: number;
  readonly durationMs: number;
  /** The end of the recovery was not observed, so it took at least `durationMs`. */
  readonly isLowerBound: boolean;
  /** What did not serve, such as `write` or `node api-1`. Null if only another checker saw the delay. */
  readonly part: string | null;
  /** The most common error of the part's requests. Without a part, the anomaly of the shorter run. */
  readonly error: string;
  /** The command that reports this recovery as a failure. */
  readonly reproduce: string;
}

/** What limits the meaning of a verdict that is not invalid. */
export interface RecoveryNotes {
  readonly slowestRecovery?: SlowRecovery | undefined;
  /** The declared bounds that the run could not test. */
  readonly untestedBounds?: readonly DeclaredBound[] | undefined;
}

/** The fields that are set, without any other field of their owner. */
export function recoveryNotes({ slowestRecovery, untestedBounds = [] }: RecoveryNotes): RecoveryNotes {
  return {
    ...(slowestRecovery && { slowestRecovery }),
    ...(untestedBounds.length > 0 && { untestedBounds }),
  };
}

/** The slowest recovery of any run, and the bounds that none of them tested. */
export function mergedRecoveryNotes(runs: readonly RecoveryNotes[]): RecoveryNotes {
  const [slowestRecovery] = runs
    .flatMap((run) => run.slowestRecovery ?? [])
    .sort((a, b) => b.durationMs - a.durationMs);
  const untestedBounds = runs[0]?.untestedBounds?.filter(({ kind, role }) =>
    runs.every((run) => run.untestedBounds?.some((each) => each.kind === kind && each.role === role)),
  );
  return recoveryNotes({ slowestRecovery, untestedBounds });
}
