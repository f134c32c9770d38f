/** Network faults of services, injected by their sidecars. */
import compose from '../../src/deployments/compose.ts';
import { networkConformance } from '../deployments/network-conformance.ts';
import { CAN_RUN } from './compose-user.ts';

await networkConformance(compose, CAN_RUN ? undefined : 'it needs a container engine and Compose');
