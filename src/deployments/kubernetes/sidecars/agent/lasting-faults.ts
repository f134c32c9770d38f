/** Gives a pod the network faults of its node. */
import type { NodeNetwork } from '../../../linux/network/node-network.ts';
import type { FaultCounts, LastingFaults } from '../protocol.ts';

/** The cuts are replaced in one step, and the firewall retains their count until it is healed. */
export function adopt(network: NodeNetwork, faults: LastingFaults): Promise<FaultCounts> {
  const { firewall, shaper, connections, dns } = network;
  return network.inTurn(async () => {
    await firewall.refresh(faults.cuts);
    const shaped = await shaper.unshape();
    for (const request of faults.shapes) await shaper.shape(request);
    const responsesReset = await connections.stopResets();
    if (faults.responseResets.length > 0) await connections.resetResponses(faults.responseResets);
    const lookupsFailed = await dns.heal();
    if (faults.dns !== null) await dns.fail(faults.dns);
    return { dropped: 0, shaped, responsesReset, lookupsFailed };
  });
}
