/** What only a cluster knows about the run on it. */

import type { FileCoverage } from './code-coverage.ts';
import type { SiteUse } from './faults/thread-stall.ts';
import type { FileCallCounts } from './file-calls.ts';
import type { FileDigest, HostLookup, NativeInput } from './fingerprint.ts';
import type { NodeFacts } from './node-facts.ts';
import type { EgressEvidence } from './verdict/egress.ts';
import type { RunEvidence } from './verdict/run-evidence.ts';
import type { CheckResult, TimeSpan } from './verdict/verdict.ts';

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
  /** Set if threads can be stalled. Only a run with such faults records their call sites. */
  readonly callSites?: readonly SiteUse[];
  /** The native programs, libraries and images that have run in the simulator. */
  readonly nativeFiles?: readonly NativeInput[];
  /** The real paths that simulated programs have looked up. */
  readonly hostLookups?: readonly HostLookup[];
}

/** How earlier releases returned a cluster's evidence. Add new evidence to `ClusterEvidence`. */
export interface SeparateEvidence {
  /** @deprecated Use `evidence`. */
  lastWords?(): readonly string[];
  /** @deprecated Use `evidence`. */
  readonly heldUp?: string | undefined;
  /** @deprecated Use `evidence`. */
  readonly starved?: readonly TimeSpan[];
  /** @deprecated Use `evidence`. */
  readonly egress?: EgressEvidence | undefined;
  /** @deprecated Use `evidence`. */
  readonly undecodedLinks?: NonNullable<RunEvidence['undecodedLinks']>;
  /** @deprecated Use `evidence`. */
  codeCoverage?(): readonly FileCoverage[];
  /** @deprecated Use `evidence`. */
  nodeFacts?(): readonly NodeFacts[] | undefined;
  /** @deprecated Use `evidence`. */
  readonly fileCalls?: FileCallCounts;
  /** @deprecated Use `evidence`. */
  nativeFiles?(): readonly string[];
  /** @deprecated Use `evidence`. */
  readonly inputDigests?: readonly FileDigest[];
  /** @deprecated Use `evidence`. */
  hostLookups?(): readonly HostLookup[];
  /** @deprecated Use `evidence`. */
  diskReach?(): CheckResult | undefined;
  /** @deprecated Use `evidence`. */
  unsyncedData?(): CheckResult | undefined;
  /** @deprecated Use `evidence`. */
  simulatorGaps?(): CheckResult | undefined;
}

export function gatheredEvidence(cluster: SeparateEvidence): ClusterEvidence {
  const { heldUp, starved, egress, undecodedLinks, fileCalls, inputDigests = [] } = cluster;
  return {
    stored: { heldUp, starved, egress, undecodedLinks, lastWords: cluster.lastWords?.() },
    diskReach: cluster.diskReach?.(),
    unsyncedData: cluster.unsyncedData?.(),
    simulatorGaps: cluster.simulatorGaps?.(),
    code: cluster.codeCoverage?.() ?? [],
    nodeFacts: cluster.nodeFacts?.(),
    ...(fileCalls && { fileCalls }),
    nativeFiles: [...(cluster.nativeFiles?.() ?? []), ...inputDigests],
    hostLookups: cluster.hostLookups?.() ?? [],
  };
}
