/**
 * Pods in a new namespace of a Kubernetes cluster that the user names. The control node talks only to the
 * API server, and nothing is installed in the cluster.
 */

import type { Hosts } from '../core/hosts.ts';
import type { KubernetesAccess } from '../core/kubernetes-access.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import type { Availability, ClusterSpec, Deployment } from './deployment.ts';
import { DEPLOY_CAPABILITIES } from './deploys/stops.ts';
import { buildAdvice } from './kubernetes/agent-image.ts';
import { podMachines } from './kubernetes/machines.ts';
import { manifestsTarget } from './kubernetes/manifests/application.ts';
import { ManifestsBackend } from './kubernetes/pods/backend.ts';
import { POD_CAPABILITIES } from './kubernetes/pods/permissions.ts';
import { AgentBackend } from './linux/agent-backend.ts';
import { RealCluster } from './linux/cluster.ts';
import { LINK_CAPABILITIES } from './linux/links/protocol.ts';
import { NETWORK_CAPABILITIES } from './linux/network/protocol.ts';
import { checkBuilt } from './linux/paths.ts';
import local from './local.ts';

/** Any port works: each pod has its own network namespace. */
const PORT = 7000;

function available(_hosts?: Hosts, access?: KubernetesAccess): Availability {
  if (access === undefined) {
    const reason = 'name the cluster with --context NAME; faultline never uses the current context by itself';
    return { available: false, reason };
  }
  if (access.agentImage !== undefined) return { available: true };
  const reason =
    "name faultline's node image with --agent-image NAME:TAG, after you have pushed it to a registry that the " +
    `cluster can read: ${buildAdvice('NAME:TAG')}`;
  return { available: false, reason };
}

function startManifests(spec: ClusterSpec): Promise<RealCluster> {
  const target = manifestsTarget(spec.target);
  let backend: ManifestsBackend;
  const clients = { ...target.clients, [TEST_COMMANDS]: () => backend.commands!.client() };
  return RealCluster.start({ ...spec, target: { ...target, clients } }, async (opened) => {
    backend = await ManifestsBackend.open(opened);
    return backend;
  });
}

const kubernetes: Deployment = {
  name: 'kubernetes',
  summary: 'pods in a new namespace of your cluster; needs only access to its API server',
  // The other disk faults and the limits would need a privileged container.
  capabilities: [
    'net.partition',
    'process.kill',
    'process.pause',
    ...NETWORK_CAPABILITIES,
    'clock.skew',
    'disk.corrupt',
    ...DEPLOY_CAPABILITIES,
  ],
  serverCapabilities: [
    'maintenance',
    'net.partition',
    ...NETWORK_CAPABILITIES,
    'net.dns',
    ...LINK_CAPABILITIES,
    'process.kill',
    'process.pause',
    ...POD_CAPABILITIES,
  ],
  whyNotServer: ({ kind }) =>
    kind === 'manifests' ? undefined : 'it runs a server only from its Kubernetes manifests',
  runsManifests: true,
  defaultRate: local.defaultRate,
  defaultThreadsPerNode: local.defaultThreadsPerNode,
  takesContext: true,
  available,
  start(spec) {
    checkBuilt();
    if (spec.target.kind === 'manifests') return startManifests(spec);
    return RealCluster.start(spec, async (backend) =>
      AgentBackend.open(backend, { machines: await podMachines(backend), port: PORT, areContainers: true }),
    );
  },
};

export default kubernetes;
