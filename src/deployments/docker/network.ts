/** The internal network of a run's containers. Its name and subnet are unique, so runs can be concurrent. */
import { FaultlineError } from '../../core/errors.ts';
import { freeSubnet } from '../linux/subnet.ts';
import { type Engine, reasonOf } from './engine.ts';
import type { Labels } from './labels.ts';

const GATEWAY = 1;
const NETWORK_ATTEMPTS = 10;

export interface RunNetwork {
  readonly name: string;
  /** The first three bytes of each address. */
  readonly subnet: string;
}

/** Retries with another subnet if a concurrent run chose the same. */
export async function createNetwork(engine: Engine, run: string, labels: Labels): Promise<RunNetwork> {
  const name = `faultline-${run}`;
  for (let attempt = 1; ; attempt++) {
    const subnet = freeSubnet();
    try {
      await engine.createNetwork({
        Name: name,
        Labels: { ...labels },
        Driver: 'bridge',
        Options: { 'com.docker.network.bridge.name': `fl-${run}` },
        Internal: true,
        // An engine may enable IPv6 by default, and the nodes could then talk past every network fault.
        EnableIPv6: false,
        IPAM: { Config: [{ Subnet: `${subnet}.0/24`, Gateway: `${subnet}.${GATEWAY}` }] },
      });
    } catch (error) {
      const reason = reasonOf(error);
      if (/overlap/i.test(reason) && attempt < NETWORK_ATTEMPTS) continue;
      throw new FaultlineError('no-network', `the engine could not create a network: ${reason}`, error);
    }
    return { name, subnet };
  }
}
