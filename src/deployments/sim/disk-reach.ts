/**
 * Disk faults hit a node's data directory. A server that keeps its data elsewhere survives all of them, and
 * the run would be valid without having tested its storage.
 */
import type { NodeId } from '../../core/node.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import type { MachineUse } from '../../sim/kernel/fs/file-use.ts';

/** Fewer calls are those for a lock file or the like, at each start. */
const CALLS_MIN = 10;

export interface NodeUse extends MachineUse {
  readonly node: NodeId;
  readonly isNative: boolean;
}

/**
 * Undefined if the nodes keep their data on their disks. Node programs share files on purpose, as their
 * manual says, so for them the result is a remark.
 */
export function diskReachResult(nodes: readonly NodeUse[]): CheckResult | undefined {
  const total = (volume: 'own' | 'shared') => nodes.reduce((sum, use) => sum + use[volume].writes, 0);
  // Where another node uses its disk, writes without a sync are more likely a log.
  const areDisksIdle = total('own') < CALLS_MIN && total('own') < total('shared');
  const astray = nodes.filter(
    ({ own, shared }) =>
      (shared.syncs >= CALLS_MIN && shared.syncs > own.syncs) || (areDisksIdle && shared.writes >= CALLS_MIN),
  );
  if (astray.length === 0) return undefined;
  const native = astray.find(({ isNative }) => isNative);
  const { node, sharedPath } = native ?? astray[0]!;
  const summary =
    `node ${node} writes ${sharedPath}, which no disk fault reaches; ` +
    'to test its storage, give it a path in its working directory';
  return { checker: 'disk-reach', valid: native === undefined || 'unknown', summary, anomalies: [] };
}
