/** The Docker deployment passes the deployment conformance suite. */
import docker from '../../src/deployments/docker.ts';
import { conformance } from './conformance.ts';

await conformance(docker);
