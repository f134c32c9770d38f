/** Network faults of servers, injected by a node's agent. */
import netns from '../../src/deployments/netns.ts';
import { networkConformance } from './network-conformance.ts';

await networkConformance(netns);
