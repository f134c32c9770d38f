/** One Raft group of a simulated cluster, as its invariants see it. */
import type { InvariantViolation, NodeId } from '../../../src/index.ts';
import type { RaftGroup } from '../consensus/group.ts';
import type { Members } from '../consensus/members.ts';

export interface GroupView {
  readonly timeMs: number;
  readonly nodes: readonly NodeId[];
  /** The member on this node; undefined while it is down, recovering, or stopped by a disk error. */
  member(id: NodeId): RaftGroup | undefined;
  fail(violation: InvariantViolation): void;
}

/** Whether the nodes that satisfy `counts` are a majority; in a joint configuration, of both voter sets. */
export function isQuorum({ voters, outgoing }: Members, counts: (id: NodeId) => boolean): boolean {
  return isMajority(voters, counts) && (outgoing.length === 0 || isMajority(outgoing, counts));
}

function isMajority(voters: readonly NodeId[], counts: (id: NodeId) => boolean): boolean {
  let count = 0;
  for (const id of voters) if (counts(id)) count++;
  return 2 * count > voters.length;
}
