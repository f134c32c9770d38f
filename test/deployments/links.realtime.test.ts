/** Step faults and proxy outages on real connections, injected by a node's agent. */
import netns from '../../src/deployments/netns.ts';
import { linkConformance } from './link-conformance.ts';

await linkConformance(netns);
