/** Network faults of servers in containers and on SSH hosts, whose agents are those of `netns`. */
import { afterAll, expect, test } from 'vitest';
import docker from '../../src/deployments/docker.ts';
import { titled } from '../titled.ts';
import { NODES } from './echo-cluster.ts';
import { networkConformance } from './network-conformance.ts';
import { SshHosts, sshOn, whyNoHosts } from './ssh-hosts.ts';

const reason = await whyNoHosts();
const here = reason === undefined ? await SshHosts.start(NODES) : null;
afterAll(() => here?.close());

await networkConformance(docker);
await networkConformance(sshOn(here?.hosts, reason));

test.runIf(here !== null)(titled('nothing is left on the hosts', reason), () => {
  expect(here!.leftovers()).toEqual([]);
});
