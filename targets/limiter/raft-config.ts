/** How the group that elects the coordinator is tuned. */
import { CONFIG, type RaftConfig } from '../raft/index.ts';

/** Each decision asks whether this node still leads, so that must not take a round of messages. */
export function raftConfigOf(snapshotEntries: number): RaftConfig {
  return { ...CONFIG, leaseReads: true, snapshotEntries, trailingEntries: snapshotEntries };
}
