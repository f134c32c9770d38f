/** The local deployment passes the deployment conformance suite. */
import local from '../src/deployments/local.ts';
import { conformance } from './deployments/conformance.ts';

await conformance(local);
