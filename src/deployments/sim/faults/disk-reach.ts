/**
 * No disk fault reaches a file that several nodes use. Nodes that keep their data in such files survive all
 * faults, and the run would be valid without having tested their storage.
 */
import type { NodeId } from '../../../core/node.ts';
import type { CheckResult } from '../../../core/verdict/verdict.ts';
import type { MachineUse } from '../../../sim/kernel/fs/file-use.ts';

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
export function diskReachResult(nodes: readonly NodeUse[], areContainers = false): CheckResult | undefined {
  const astray = nodes.filter(keepsSharedData);
  if (astray.length === 0) return undefined;
  const native = astray.find(({ isNative }) => isNative);
  const { node, sharedPath } = native ?? astray[0]!;
  const remedy = areContainers ? 'a volume of its own' : 'its own path, or the target privateRoot: true';
  const summary =
    `node ${node} shares ${sharedPath} with another node, so no disk fault reaches it; ` +
    `to test its storage, give each node ${remedy}`;
  return { checker: 'disk-reach', valid: native === undefined || 'unknown', summary, anomalies: [] };
}

/** A file that is never read or synced is a log. A node that syncs its own disk has its data there. */
function keepsSharedData({ own, shared }: MachineUse): boolean {
  if (shared.syncs >= CALLS_MIN && shared.syncs > own.syncs) return true;
  const isState = shared.maps > 0 || (shared.writes >= CALLS_MIN && shared.reads > 0);
  return isState && own.syncs < CALLS_MIN;
}
