/** One pod of the node image for each node of a program on `Env`. The agent in it runs the node. */
import type { Capability } from '../../core/cluster.ts';
import { BadInputError } from '../../core/errors.ts';
import { INSTALL_DIR, NODE_DIR, USER } from '../docker/container.ts';
import { inImage } from '../docker/image.ts';
import { privilegesFor } from '../docker/privileges.ts';
import type { ClientTunnel } from '../docker/tunnel/client-tunnel.ts';
import { archiveOf } from '../linux/archive.ts';
import type { BackendSpec } from '../linux/backend.ts';
import type { Machine, Machines } from '../linux/machine.ts';
import { checkAgentImage } from './agent-image.ts';
import { RunNamespace } from './namespace.ts';
import { ipv4Of, type KubeObject, type Pod } from './objects.ts';
import { idleContainer, OWN_POD_LABEL, ownPod, startInPod, startOwnPods } from './own-pods.ts';
import { RELAY_POD, relayPod, routeClients } from './relay.ts';
import { upload } from './upload.ts';

const AGENT = inImage(new URL('../linux/agent.ts', import.meta.url));
const PART = 'node';
/** The limit keeps a runaway node from exhausting a machine that other applications use. */
const RESOURCES = { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '2Gi' } };
/** The nodes run on different machines where the cluster has enough of them. */
const SPREAD = {
  maxSkew: 1,
  topologyKey: 'kubernetes.io/hostname',
  whenUnsatisfiable: 'ScheduleAnyway',
  labelSelector: { matchLabels: { [OWN_POD_LABEL]: PART } },
};

export async function podMachines(spec: BackendSpec): Promise<Machines> {
  const namespace = await RunNamespace.create(spec);
  let tunnel: ClientTunnel | undefined;
  const remove = (): Promise<void> => {
    tunnel?.close();
    return namespace.remove();
  };
  try {
    spec.onPhase?.('starting the pods');
    const objects = spec.nodes.map((node) => nodePod(spec, node));
    const [, ...pods] = await startOwnPods(namespace, spec, [relayPod(spec), ...objects]);
    await checkAgentImage(namespace, spec, RELAY_POD);
    await uploadInstallation(namespace, spec);
    const all = pods.map((pod) => machineOf(namespace, pod));
    tunnel = await routeClients(
      namespace,
      spec,
      all.map(({ host }) => host),
    );
    return { all, remove };
  } catch (error) {
    await remove();
    throw error;
  }
}

/** An upgrade starts from another installation of faultline, which the image does not have. */
async function uploadInstallation(
  namespace: RunNamespace,
  { installFolder, nodes }: BackendSpec,
): Promise<void> {
  if (installFolder === undefined) return;
  const archive = await archiveOf(installFolder, ['.']);
  await Promise.all(nodes.map((node) => upload(namespace, node, { archive, directory: INSTALL_DIR })));
}

function nodePod(spec: BackendSpec, node: string): KubeObject {
  const container = {
    ...idleContainer(spec, agentSecurity(spec.needs)),
    resources: RESOURCES,
    volumeMounts: [{ name: 'data', mountPath: NODE_DIR }],
  };
  const volumes = [{ name: 'data', emptyDir: {} }];
  return ownPod(node, PART, container, { volumes, topologySpreadConstraints: [SPREAD] });
}

function agentSecurity(needs: readonly Capability[]): object {
  return { runAsUser: 0, capabilities: { drop: ['ALL'], add: privilegesFor(needs).CapAdd } };
}

function machineOf(namespace: RunNamespace, pod: Pod): Machine {
  const node = pod.metadata.name;
  const startAgent = () => startInPod(namespace, node, AGENT);
  return {
    node,
    host: addressOf(pod),
    directory: NODE_DIR,
    installFolder: INSTALL_DIR,
    user: USER,
    startAgent,
  };
}

function addressOf(pod: Pod): string {
  const address = ipv4Of(pod);
  if (address !== undefined) return address;
  const message = `the pod ${pod.metadata.name} has no IPv4 address, and faultline's agent supports only IPv4`;
  throw new BadInputError('no-capability', message);
}
