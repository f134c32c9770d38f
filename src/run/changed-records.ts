/**
 * Compares the records that a real system had before the load with those that it has afterwards, because some
 * side effects, such as an eviction, need more writes than the check of the client sends. A simulated run
 * reaches no real data, and the reads would change its trace.
 */
import { type Comparison, harmReport, withoutRenewed } from '../clients/resources/watch/comparison.ts';
import { DISK_FAULT_KINDS, isFaultOfKind } from '../core/faults/fault-kind.ts';
import type { ChangedRecord } from '../core/verdict/changed-records.ts';
import type { RunEvidence } from '../core/verdict/run-evidence.ts';
import { askWatch, renewalOnOwnCluster } from './client-check.ts';
import type { System } from './system.ts';

export type RecordEvidence = Pick<RunEvidence, 'changedRecords' | 'recordNotes'>;

/** What the runs of one command have found out about a target. */
interface Findings {
  readonly changed: ChangedRecord[];
  /** See `Renewal.renewed`. */
  readonly renewed: string[];
}

const NOT_COMPARED = 'the records that existed before the run could not be compared after it';

/** Call this before the load. */
export async function watchRecords(system: System): Promise<void> {
  if (isWatched(system)) await askWatch(system.cluster, system, system.parts, { step: 'begin' });
}

/** Call this after the last heal. Undefined if the run watches no records. */
export async function compareRecords(system: System): Promise<Comparison | undefined> {
  if (!isWatched(system)) return undefined;
  // An interrupted load has had its side effects too.
  const request = { scenario: system.scenario };
  const comparison = await askWatch<Comparison>(system.cluster, request, system.parts, { step: 'compare' });
  return comparison ?? { harmed: [], traces: [], notes: [NOT_COMPARED] };
}

/**
 * Reports the harm that outlives the cluster, which must be closed. Each later run of the command has the
 * same evidence, because a soak may discard this run for a repetition, which finds the records changed.
 */
export async function recordEvidence(
  system: System,
  comparison: Comparison | undefined,
): Promise<RecordEvidence> {
  if (comparison === undefined) return {};
  const { scenario, catalog, journal } = system;
  const key = `changed records ${JSON.stringify([scenario.target, scenario.on, scenario.settings])}`;
  const { changed, renewed } = await catalog.once<Findings>(key, async () => ({ changed: [], renewed: [] }));
  let harmed = withoutRenewed(comparison.harmed, renewed);
  if (harmed.length > 0) {
    const renewal = await renewalOnOwnCluster(system.checkRequest, system.parts, { ...comparison, harmed });
    renewed.push(...renewal.renewed);
    // These faults destroy data on purpose, but reach only the directories that a cluster has for itself.
    const losesData = journal
      .faults()
      .some((fault) => fault.effectCount > 0 && isFaultOfKind(fault, ...DISK_FAULT_KINDS, 'membership'));
    harmed = withoutRenewed(harmed, renewed).filter(
      ({ resource }) => !losesData || renewal.lasting.includes(resource),
    );
  }
  if (harmed.length > 0)
    system.note(`records that existed before the run have changed:\n${harmReport(harmed)}`);
  changed.push(...harmed.map(({ record }) => record));
  return {
    ...(changed.length > 0 && { changedRecords: [...changed] }),
    ...(comparison.notes.length > 0 && { recordNotes: comparison.notes }),
  };
}

function isWatched({ scenario, parts }: System): boolean {
  return !parts.deployment.deterministic && scenario.resources !== undefined;
}
