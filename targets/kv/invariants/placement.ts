/** Consistent hashing by its definition. Any assignment works, but only this one is balanced and stable. */
import { hash3, hashString, type NodeId } from '../../../src/index.ts';
import { PARTITIONS } from '../eventual/merkle-tree.ts';
import { VNODES } from '../eventual/ring.ts';

/** The members in the order of their clockwise distance from the partition. */
export function preferenceList(partition: number, members: readonly NodeId[]): NodeId[] {
  const start = (partition * 0x1_0000_0000) / PARTITIONS;
  const distances = new Map<NodeId, number>();
  for (const member of members) {
    const hash = hashString(member);
    let nearest = Number.POSITIVE_INFINITY;
    for (let i = 0; i < VNODES; i++) nearest = Math.min(nearest, (hash3(hash, i, 0) - start) >>> 0);
    distances.set(member, nearest);
  }
  return members.toSorted((a, b) => distances.get(a)! - distances.get(b)!);
}
