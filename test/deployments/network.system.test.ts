/** Network faults of servers, injected by a node's agent and by a Compose sidecar. */
import compose from '../../src/deployments/compose.ts';
import netns from '../../src/deployments/netns.ts';
import { CAN_RUN } from '../compose/compose-user.ts';
import { networkConformance } from './network-conformance.ts';

await networkConformance(netns);
await networkConformance(compose, CAN_RUN ? undefined : 'it needs a container engine and Compose');
