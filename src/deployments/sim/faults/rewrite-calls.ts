/**
 * Counts the calls with which running servers replace or discard files, as a snapshot or a compaction does.
 * A search aims its crash points at the rare ones.
 */
import type { NodeId } from '../../../core/node.ts';
import { isRewrite, type RewriteCalls, type RewriteStep } from '../../../core/rewrite-calls.ts';
import type { SimWorld } from '../../../sim/world.ts';

/** Returns counts that grow while the world runs. */
export function countRewriteCalls(world: SimWorld, isStarting: (node: NodeId) => boolean): RewriteCalls {
  const counts: Partial<Record<RewriteStep, number>> = {};
  for (const node of world.nodes) {
    const storage = world.machine(node).storage!;
    storage.onStep = (step) => {
      // A start, or the rollback of a failed write, says nothing about what the load makes a server do.
      if (!isRewrite(step) || storage.isFull || storage.errors !== null || isStarting(node)) return;
      counts[step] = (counts[step] ?? 0) + 1;
    };
  }
  return counts;
}
