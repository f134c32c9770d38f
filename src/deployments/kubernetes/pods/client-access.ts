/** How the clients of a run reach its pods: their hosts, the tunnel, and the ports for client programs. */
import type { NodeId } from '../../../core/node.ts';
import { TEST_COMMANDS } from '../../../core/test-command.ts';
import type { ServerNode } from '../../../target/server-target.ts';
import { openProgramPorts, type ProgramPorts } from '../../docker/program-ports.ts';
import type { ClientTunnel } from '../../docker/tunnel/client-tunnel.ts';
import type { BackendSpec } from '../../linux/backend.ts';
import { serverNodes } from '../../linux/server/nodes.ts';
import { isOpen } from '../../linux/server/process.ts';
import { poll } from '../../server/readiness.ts';
import { REAL_CLOCK } from '../../server/timeout.ts';
import { checkAgentImage } from '../agent-image.ts';
import { manifestsTarget, type ServiceEntry } from '../manifests/application.ts';
import type { RunNamespace } from '../namespace.ts';
import { startOwnPods } from '../own-pods.ts';
import { RELAY_POD, relayPod, routeClients } from '../relay.ts';
import { PodRoutes } from './routes.ts';
import type { PodSlots } from './slots.ts';

/** The time for a Service to get the endpoints of pods that are ready. */
const ENDPOINTS_S_MAX = 10;

export class ClientAccess {
  /** The nodes with their own hosts. */
  readonly servers: readonly ServerNode[];
  /** Set if clients connect through its cluster IP. */
  readonly balancer: ServiceEntry | undefined;
  readonly balancerHost: string | undefined;
  readonly #spec: BackendSpec;
  readonly #namespace: RunNamespace;
  readonly #routes: PodRoutes;
  #tunnel: ClientTunnel | undefined;
  #programPorts: ProgramPorts | undefined;

  constructor(spec: BackendSpec, namespace: RunNamespace, slots: PodSlots) {
    const { services, clientService } = manifestsTarget(spec.target).application;
    const routes = new PodRoutes(namespace.name, slots, services);
    this.#spec = spec;
    this.#namespace = namespace;
    this.#routes = routes;
    this.servers = serverNodes(
      spec,
      spec.nodes.map((node) => ({ node, host: routes.hostOf(node) })),
    );
    // Test commands run in the pods, and their operations name their own node.
    const isBalanced = clientService?.isHeadless === false && spec.workload !== TEST_COMMANDS;
    this.balancer = isBalanced ? clientService : undefined;
    this.balancerHost = this.balancer && routes.serviceHostOf(this.balancer);
  }

  get programHosts(): ReadonlyMap<NodeId, string> | undefined {
    return this.#programPorts?.hosts;
  }

  /** `portsOf`: the ports that a node's containers declare. */
  async openProgramPorts(portsOf: (node: NodeId) => readonly number[]): Promise<void> {
    const { services, owners } = manifestsTarget(this.#spec.target).application;
    const machines = this.servers.map(({ id, host }) => ({ node: id, host: this.balancerHost ?? host }));
    this.#programPorts = await openProgramPorts(this.#spec, machines, ({ id }) => {
      const owner = owners.find(({ nodes }) => nodes.includes(id))!;
      const selecting = services.filter((each) => each.owners.includes(owner.name));
      const ports = this.balancer?.ports.flatMap(({ port, targetPort }) => [port, targetPort]) ?? [
        ...portsOf(id),
        ...selecting.flatMap((each) => each.ports.map(({ targetPort }) => targetPort)),
      ];
      return [...new Set(ports)];
    });
  }

  /** Starts the relay's pod. Throws `BadInputError` if the cluster cannot run the agent's image. */
  async connect(clusterIps: ReadonlyMap<string, string>, imagePullSecrets: readonly object[]): Promise<void> {
    const [spec, namespace] = [this.#spec, this.#namespace];
    for (const [name, address] of clusterIps) this.#routes.clusterIps.set(name, address);
    await startOwnPods(namespace, spec, [relayPod(spec, { imagePullSecrets })]);
    await checkAgentImage(namespace, spec, RELAY_POD);
    this.#tunnel = await routeClients(namespace, spec, this.#routes);
    if (namespace.signal.aborted) this.#tunnel.close();
  }

  /** A Service that stays closed is no error here: the clients report it. */
  async untilBalancing(signal: AbortSignal): Promise<void> {
    const host = this.balancerHost;
    if (host === undefined) return;
    const check = async (): Promise<string | undefined> => {
      const areOpen = await Promise.all(this.balancer!.ports.map(({ port }) => isOpen({ host, port })));
      return areOpen.includes(true) ? undefined : 'is closed';
    };
    const isAbandoned = (): boolean => signal.aborted;
    await poll({ check, silence: 'is closed', timeoutS: ENDPOINTS_S_MAX, clock: REAL_CLOCK, isAbandoned });
  }

  close(): void {
    this.#programPorts?.close();
    this.#tunnel?.close();
  }
}
