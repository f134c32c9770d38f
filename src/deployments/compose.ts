/**
 * A Compose file, started as a project of its own. Its services are the nodes; their images are unmodified.
 */

import { TEST_COMMANDS } from '../core/test-command.ts';
import { ComposeBackend } from './compose/backend.ts';
import { EQUIPPED_CAPABILITIES } from './compose/faults/equip.ts';
import { overlapObstacle } from './compose/overlap.ts';
import { composeTarget } from './compose/stack.ts';
import type { Deployment } from './deployment.ts';
import { SERVER_DEPLOY_CAPABILITIES } from './deploys/stops.ts';
import { remoteEngineHost } from './docker/context.ts';
import docker from './docker.ts';
import { RealCluster } from './linux/cluster.ts';
import { LINK_CAPABILITIES } from './linux/links/protocol.ts';
import { NETWORK_CAPABILITIES } from './linux/network/protocol.ts';
import { checkBuilt } from './linux/paths.ts';
import { LIMIT_CAPABILITIES } from './linux/resource-faults.ts';

const compose: Deployment = {
  name: 'compose',
  summary: 'the services of a Compose file, with unmodified images: needs a container engine and Compose',
  capabilities: [],
  serverCapabilities: [
    'net.partition',
    ...NETWORK_CAPABILITIES,
    'net.dns',
    ...LINK_CAPABILITIES,
    'process.kill',
    'process.pause',
    ...SERVER_DEPLOY_CAPABILITIES,
    ...LIMIT_CAPABILITIES,
    ...EQUIPPED_CAPABILITIES,
    'disk.loss',
    'node.exec',
    'membership',
    'maintenance',
  ],
  optInCapabilities: EQUIPPED_CAPABILITIES,
  defaultRate: 200,
  defaultThreadsPerNode: 5,
  runsComposeFiles: true,
  needsCompose: true,
  available: docker.available,
  remoteHost: remoteEngineHost,
  overlapObstacle,
  start(spec) {
    checkBuilt();
    const target = composeTarget(spec.target);
    let backend: ComposeBackend;
    const clients = { ...target.clients, [TEST_COMMANDS]: () => backend.commands!.client() };
    return RealCluster.start({ ...spec, target: { ...target, clients } }, async (opened) => {
      backend = await ComposeBackend.open(opened);
      return backend;
    });
  },
};

export default compose;
