/** A started cluster with its journal, and the ways in which any phase can end the run on it early. */

import { describeUserError } from '../catalog/user-stack.ts';
import type { Cluster } from '../core/cluster.ts';
import { FaultlineError } from '../core/errors.ts';
import type { FaultRecord } from '../core/faults/faults.ts';
import { NemesisError } from '../core/faults/nemesis-error.ts';
import { HangError, TOO_SLOW } from '../core/hang-error.ts';
import { unexcused } from '../core/node-exits.ts';
import { NodeFailure } from '../core/node-failure.ts';
import type { RunEvidence } from '../core/verdict/run-evidence.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import { clusterOf } from '../target/cluster-declaration.ts';
import { isServer, traitsOf } from '../target/kinds.ts';
import { reportsLeader } from '../target/server-target.ts';
import { withClientAssertions } from './assertions.ts';
import { exitResults, nounOf, protocolResult } from './cluster-results.ts';
import { testedFromNs } from './early-exits.ts';
import type { Journal } from './journal.ts';
import type { Setup } from './phases/prepare.ts';

export interface System extends Setup {
  readonly cluster: Cluster;
  readonly journal: Journal;
}

/** How the run on a cluster has ended. */
export interface RunEnd extends Pick<RunEvidence, 'notReady' | 'isAborted' | 'incomplete'> {
  readonly durationMs: number;
  /** The failure that ended the run early, or the health of the nodes at its end. */
  readonly observed: readonly CheckResult[];
}

export function endingNow({ cluster }: System, observed: readonly CheckResult[] = []): RunEnd {
  return { durationMs: cluster.time.nowNs() / 1e6, observed };
}

/** The end of a run whose phase has thrown. Rethrows an error that leaves the run without a verdict. */
export function endingAfter(system: System, error: unknown): RunEnd {
  if (error instanceof FaultlineError && error.code === TOO_SLOW)
    return { incomplete: error.message, ...endingNow(system) };
  if (error instanceof NemesisError) {
    const thrown = error.cause === undefined ? '' : `: ${describeUserError(error.cause)}`;
    return { incomplete: error.message + thrown, ...endingNow(system) };
  }
  if (error instanceof FaultlineError && error.code === 'interrupted' && system.signal?.aborted)
    return endingNow(system);
  if (!(error instanceof NodeFailure)) throw error;
  return {
    isAborted: true,
    durationMs: (error.anomaly.atNs ?? 0) / 1e6,
    observed: [protocolResult(error, testStartNs(system))],
  };
}

export function isStandstill(error: unknown): error is FaultlineError {
  return error instanceof HangError || (error instanceof FaultlineError && error.code === 'livelock');
}

export function isExternal({ parts }: Setup): boolean {
  return traitsOf(parts.target.plugin).isExternal;
}

/** Runs `work` so that the assertions in an external server's clients reach the journal. */
export function asClient<T>(system: System, work: () => T): T {
  if (!isExternal(system)) return work();
  return withClientAssertions(system.cluster.time, (line) => system.journal.addLog(line), work);
}

export function testStartNs({ journal, scenario, parts }: System): number {
  return testedFromNs(journal.history, scenario, parts.target.plugin.kind);
}

/** The exits of nodes, and the result of their state invariants. */
export function nodeResults(system: System, faults: readonly FaultRecord[]): CheckResult[] {
  const { cluster, parts } = system;
  const exits = unexcused(cluster.exits, faults, parts.nemeses);
  const ofExits = exitResults(exits, testStartNs(system), nounOf(parts.target.plugin));
  return [...ofExits, cluster.invariants].filter((each) => each !== undefined);
}

/** What the run has observed of its servers' leaders until `endMs`. */
export function leaderEvidence({ parts, journal }: System, endMs: number): Partial<RunEvidence> {
  const target = parts.target.plugin;
  if (!isServer(target) || !reportsLeader(target)) return {};
  const leaderships = journal.observedLeaders.before(endMs);
  const { leader, followLeader } = clusterOf(target) ?? {};
  return {
    leaderships,
    ...(leader && { declaresLeader: true }),
    ...(followLeader && { followsLeader: true }),
  };
}
