/** The SSH deployment passes the deployment conformance suite. */
import { afterAll } from 'vitest';
import { conformance } from './deployments/conformance.ts';
import { NODES } from './deployments/echo-cluster.ts';
import { SshHosts, sshOn, whyNoHosts } from './deployments/ssh-hosts.ts';

const reason = await whyNoHosts();
const here = reason === undefined ? await SshHosts.start(NODES) : null;
afterAll(() => here?.close());

await conformance(sshOn(here?.hosts, reason));
