/**
 * Counts the calls with which running servers write, replace or discard files. A search aims its crash points
 * at the rare calls, such as those of a snapshot or a compaction.
 */

import { type CountedStep, type FileCallCounts, isCounted } from '../../../core/file-calls.ts';
import type { NodeId } from '../../../core/node.ts';
import type { SimWorld } from '../../../sim/world.ts';

/** Returns the counts, and the nodes that have made such calls. Both grow while the world runs. */
export function countFileCalls(
  world: SimWorld,
  isServing: (node: NodeId) => boolean,
): { readonly counts: FileCallCounts; readonly writers: ReadonlySet<NodeId> } {
  const writers = new Set<NodeId>();
  const counts: Partial<Record<CountedStep, number>> = {};
  for (const node of world.nodes) {
    const storage = world.machine(node).storage!;
    storage.onStep = (step) => {
      // A start, or the rollback of a failed write, says nothing about what the load makes a server do.
      if (!isCounted(step) || storage.isFull || storage.errors !== null || !isServing(node)) return;
      counts[step] = (counts[step] ?? 0) + 1;
      writers.add(node);
    };
  }
  return { counts, writers };
}
