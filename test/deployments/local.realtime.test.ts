/** The local deployment passes the deployment conformance suite. */
import local from '../../src/deployments/local.ts';
import { conformance } from './conformance.ts';

await conformance(local);
