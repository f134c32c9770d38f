/** The network namespace deployment passes the deployment conformance suite. */
import netns from '../../src/deployments/netns.ts';
import { conformance } from './conformance.ts';

await conformance(netns);
