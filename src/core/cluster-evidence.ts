/** What only a cluster knows about the run on it. */
import type { FileCoverage } from './code-coverage.ts';
import type { FileCallCounts } from './file-calls.ts';
import type { HostLookup, NativeInput } from './fingerprint.ts';
import type { NodeFacts } from './node-facts.ts';
import type { RunEvidence } from './verdict/run-evidence.ts';
import type { CheckResult } from './verdict/verdict.ts';

type StoredField = 'lastWords' | 'heldUp' | 'starved' | 'egress' | 'undecodedLinks';

/** A cluster omits what its deployment cannot observe. */
export interface ClusterEvidence {
  /** The facts that the run stores, because its verdict or its warnings depend on them. */
  readonly stored?: { readonly [Field in StoredField]?: RunEvidence[Field] | undefined };
  /** Set if the run has disk faults, and a server keeps its data out of their reach. */
  readonly diskReach?: CheckResult | undefined;
  /** Set if the power failures of servers have tested little. An invalid run omits it. */
  readonly unsyncedData?: CheckResult | undefined;
  /** Set if the simulator has refused a call of a native node. Only an invalid run reports it. */
  readonly simulatorGaps?: CheckResult | undefined;
  /** What has run of the files of simulated Node programs. */
  readonly code?: readonly FileCoverage[];
  /** What each server has been seen to do. A real cluster looks during `health`. */
  readonly nodeFacts?: readonly NodeFacts[] | undefined;
  /** The calls with which simulated servers have changed their files under load. */
  readonly fileCalls?: FileCallCounts;
  /** The native programs, libraries and images that have run in the simulator. */
  readonly nativeFiles?: readonly NativeInput[];
  /** The real paths that simulated programs have looked up. */
  readonly hostLookups?: readonly HostLookup[];
}
