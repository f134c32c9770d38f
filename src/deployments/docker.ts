/**
 * One local container per node, each with an agent that injects faults through the kernel. Requires a
 * container engine; the image is built on first use.
 */

import { messageOf } from '../core/errors.ts';
import type { Availability, Deployment } from './deployment.ts';
import { remoteEngineHost } from './docker/context.ts';
import { connectEngine, isEngineMissing } from './docker/engine.ts';
import { healEngine } from './docker/heal.ts';
import { DockerMachines } from './docker/machines.ts';
import { overlapObstacle } from './docker/overlap.ts';
import {
  AGENT_CAPABILITIES,
  AgentBackend,
  OPT_IN_CAPABILITIES,
  SERVER_CAPABILITIES,
} from './linux/agent-backend.ts';
import { RealCluster } from './linux/cluster.ts';
import { LINK_CAPABILITIES } from './linux/links/protocol.ts';
import { checkBuilt } from './linux/paths.ts';
import { LIMIT_CAPABILITIES } from './linux/resource-faults.ts';
import local from './local.ts';

/** Any port works: each container has its own network namespace. */
const PORT = 7000;

async function available(): Promise<Availability> {
  const ofLocal = await local.available();
  if (!ofLocal.available) return ofLocal;
  try {
    await connectEngine();
    return { available: true };
  } catch (error) {
    return { available: false, lacksProgram: isEngineMissing(error), reason: messageOf(error) };
  }
}

const docker: Deployment = {
  name: 'docker',
  summary: 'one container per node, with kernel-level faults; needs a container engine',
  capabilities: [
    'net.partition',
    'process.kill',
    'process.pause',
    ...AGENT_CAPABILITIES,
    ...LIMIT_CAPABILITIES,
  ],
  hasPrivateRoots: true,
  isolatesUserFilesFrom: 'nodes',
  serverCapabilities: [...SERVER_CAPABILITIES, 'net.dns', ...LINK_CAPABILITIES, ...LIMIT_CAPABILITIES],
  optInCapabilities: OPT_IN_CAPABILITIES,
  defaultRate: local.defaultRate,
  defaultThreadsPerNode: local.defaultThreadsPerNode,
  available,
  remoteHost: remoteEngineHost,
  overlapObstacle,
  hasClosedNetwork: true,
  start(spec) {
    checkBuilt();
    return RealCluster.start(spec, async (backend) =>
      AgentBackend.open(backend, {
        machines: await DockerMachines.make(backend, PORT),
        port: PORT,
        areContainers: true,
      }),
    );
  },
  heal: healEngine,
};

export default docker;
