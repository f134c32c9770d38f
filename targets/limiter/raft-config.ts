/** Configuration of the Raft group that elects the coordinator. */
import { CONFIG, type RaftConfig } from '../raft/system.ts';

/** Enables lease reads: every decision confirms leadership, which must not cost a round trip. */
export function raftConfigOf(snapshotEntries: number): RaftConfig {
  return { ...CONFIG, leaseReads: true, snapshotEntries, trailingEntries: snapshotEntries };
}
