/** Lets the supervisor see the faults that end a node, or keep it from reaching another. */

import type { Faults, Link } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import { observed, perNode } from '../exits/observed-faults.ts';
import type { LinkFault, Supervisor } from './supervisor.ts';

/** `supervisor` is called for each fault: a simulated one exists only once the target has been loaded. */
export function supervisedFaults<F extends Faults>(faults: F, supervisor: () => Supervisor | undefined): F {
  const onKill = (nodes: readonly NodeId[]): void => {
    for (const node of nodes) supervisor()?.onKill(node);
  };
  const onWipe = perNode((node) => supervisor()?.onFreshStart(node));
  const add = (kind: LinkFault) => (links: readonly Link[]) => supervisor()?.faultyLinks[kind].push(...links);
  const clear = (kind: LinkFault) => () => supervisor()?.faultyLinks[kind].splice(0);
  const { net, connections, proxy, dns, process, disk } = faults;
  const ofNet = {
    cut: add('cut'),
    heal: clear('cut'),
    mend: clear('cut'),
    shape: add('shaped'),
    unshape: clear('shaped'),
  };
  const ofConnections = {
    resetResponses: add('reset'),
    stopResets: clear('reset'),
    drop: add('dropped'),
    stopDrops: clear('dropped'),
  };
  const ofDns = {
    fail: (nodes: readonly NodeId[]) => nodes.map((node) => supervisor()?.unresolving.add(node)),
    heal: (nodes: readonly NodeId[]) => nodes.map((node) => supervisor()?.unresolving.delete(node)),
  };
  return {
    ...faults,
    ...(connections && { connections: observed(connections, ofConnections) }),
    ...(proxy && { proxy: observed(proxy, { fail: add('proxied'), heal: clear('proxied') }) }),
    ...(dns && { dns: observed(dns, ofDns) }),
    ...(net && { net: observed(net, ofNet) }),
    ...(process && { process: observed(process, { kill: onKill, wipe: onWipe }) }),
    ...(disk && { disk: observed(disk, { cutPower: onKill }) }),
  };
}
