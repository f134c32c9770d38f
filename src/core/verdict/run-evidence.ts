/** What a verdict needs to know of a run beyond its history and check results. Stored in `result.json`. */

import type { LeaderPeriod } from '../failover/leadership.ts';
import type { Accesses } from '../history/access.ts';
import type { ChangedRecord } from './changed-records.ts';
import type { EgressEvidence } from './egress.ts';
import type { FaultDelay } from './fault-delay.ts';
import type { TimeSpan } from './verdict.ts';

/** When a round ran, in milliseconds since the start of the run. */
export interface RoundSpan {
  readonly beginMs: number;
  /** When its faults were healed. Omitted if the run ended before that. */
  readonly healedMs?: number;
}

/** Stored with the run, so that every command reaches the same verdict. */
export interface RunEvidence {
  /** The length of the history, which shows whether a stored one is whole. */
  readonly historyLines: number;
  /** The number of log entries; 0 if no checker has read them. */
  readonly logLines: number;
  /** The nodes are external servers. */
  readonly isExternal: boolean;
  /** The nemeses by their own names, as in the fault records. The scenario names a plug-in by its file. */
  readonly nemeses?: readonly string[];
  /** When each of the scenario's rounds ran. */
  readonly rounds?: readonly RoundSpan[];
  /** What the workload has declared about its functions. Missing in runs of older releases. */
  readonly accesses?: Accesses;
  /** The notation that the workload has declared for its operations. */
  readonly notation?: string;
  /** The selectors of the scenario that chose at random, because the target cannot tell its leader. */
  readonly blindSelectors?: readonly string[];
  /** Who led when. Set for servers that report their leader, even if none has led. */
  readonly leaderships?: readonly LeaderPeriod[];
  /** The target's cluster declaration has `leader`. */
  readonly declaresLeader?: true;
  /** The clients went to the leader, and so stopped using a node once it no longer led. */
  readonly followsLeader?: true;
  /** Why the system did not start. */
  readonly notReady?: string;
  /** The user ended the run early. */
  readonly interrupted?: true;
  /** A node broke the protocol, which ended the run. */
  readonly isAborted?: true;
  /** Why the run, as it was executed or stored, or the one that was replayed, is not whole. */
  readonly incomplete?: string;
  /** How the deployment itself kept a node down while no fault was active. */
  readonly heldUp?: string;
  /** The periods in which other programs on the machine starved the run of CPU. */
  readonly starved?: readonly TimeSpan[];
  /** The median rate of a load that was lowered to fit the machine, in operations per second. */
  readonly fittedRate?: number;
  /** The periods in which a real run delayed its faults, because the system had been down. */
  readonly faultDelays?: readonly FaultDelay[];
  /** The connections that left the run. Omitted if there were none, and none could pass unseen. */
  readonly egress?: EgressEvidence;
  /** The intercepted links whose traffic was encrypted or of an unknown protocol, with the server's port. */
  readonly undecodedLinks?: readonly { readonly from: string; readonly to: string; readonly port: number }[];
  /**
   * The directory with the earlier contents of the user's files that the run's command has changed. Null if
   * one of those files could not be saved.
   */
  readonly userFileCopies?: string | null;
  /** The records of the user that have changed during this run, or an earlier one of its command. */
  readonly changedRecords?: readonly ChangedRecord[];
  /** The limits of the comparison of those records. */
  readonly recordNotes?: readonly string[];
  /** The first event in which a second run differed. */
  readonly replayDifference?: string;
  /** Why a run that was stored without evidence is unknown. */
  readonly recordedReasons?: readonly string[];
  /** The latest client errors and log lines, which explain a run in which nothing succeeded. */
  readonly lastWords?: readonly string[];
}
