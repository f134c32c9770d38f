/** The SSH deployment passes the deployment conformance suite. */
import { afterAll } from 'vitest';
import { conformance } from './conformance.ts';
import { NODES } from './echo-cluster.ts';
import { SshHosts, sshOn, whyNoHosts } from './ssh-hosts.ts';

const reason = await whyNoHosts();
const here = reason === undefined ? await SshHosts.start(NODES) : null;
afterAll(() => here?.close());

await conformance(sshOn(here?.hosts, reason));
