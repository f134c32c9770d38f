/** The pods of a user's manifests as the nodes of a `RealCluster`. */

import type { Effect, Faults, PodFaults } from '../../../core/cluster.ts';
import { FaultlineError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import { TEST_COMMANDS } from '../../../core/test-command.ts';
import type { EgressEvidence } from '../../../core/verdict/egress.ts';
import type { ServerNode } from '../../../target/server-target.ts';
import type { BackendEvents, BackendSpec, NodeBackend } from '../../linux/backend.ts';
import type { InterceptedLinks } from '../../linux/links/intercepted-links.ts';
import { PublishedPorts } from '../../project/published-ports.ts';
import { QuietPeriods } from '../../project/quiet-periods.ts';
import { ProjectStartup, projectStartTimeoutS } from '../../project/startup.ts';
import {
  type CommandClients,
  commandClients,
  sparedOf,
} from '../../project/test-commands/command-clients.ts';
import { ServiceProber } from '../../project/test-commands/service-prober.ts';
import { REAL_CLOCK } from '../../server/timeout.ts';
import { KubeApi } from '../api.ts';
import { Fence } from '../fence/fence.ts';
import { type Application, manifestsTarget } from '../manifests/application.ts';
import { checkVolumes } from '../manifests/check-volumes.ts';
import { RunNamespace } from '../namespace.ts';
import { jobOf, type KubeObject, type ObjectList, type PodSpec } from '../objects.ts';
import { NAMESPACES } from '../removal.ts';
import { sharesProcesses } from '../sidecars/injection.ts';
import type { PodAgents } from '../sidecars/pod-agents.ts';
import { SidecarAgents } from '../sidecars/sidecar-agents.ts';
import { ClientAccess } from './client-access.ts';
import { PodEndings } from './endings.ts';
import { ContainerExits } from './exits.ts';
import { Installation } from './install.ts';
import { ClusterMonitor } from './monitor.ts';
import { manifestsPermissions } from './permissions.ts';
import { PodLogs } from './pod-logs.ts';
import { PodNode } from './pod-node.ts';
import { declaredPortsOf, hasDiedOfSigterm, hasReadinessProbe } from './pod-state.ts';
import { PodRemovals } from './removals.ts';
import { Rollouts } from './rollouts.ts';
import { PodSlots } from './slots.ts';
import { podStartup } from './startup.ts';
import { templateOf } from './templates.ts';

const NOT_LISTENING = { isListening: false, status: null } as const;
const NOT_PROCESS_1 =
  'whose program is not process 1 in this run. As process 1, a program without a handler ignores that ' +
  'signal. It is process 1 in a run with clients and no nemeses but pod-delete, pod-evict and rollout';

export class ManifestsBackend implements NodeBackend {
  readonly nodes = new Map<NodeId, PodNode>();
  readonly faults: Omit<Faults, 'process'>;
  /** Set by the start if the workload is `test-commands`. */
  commands: CommandClients | undefined;
  readonly #spec: BackendSpec;
  readonly #application: Application;
  readonly #objects: readonly KubeObject[];
  readonly #namespace: RunNamespace;
  readonly #fence: Fence;
  readonly #installation: Installation;
  readonly #slots: PodSlots;
  readonly #agents: PodAgents;
  readonly #clients: ClientAccess;
  readonly #logs: PodLogs;
  readonly #monitor: ClusterMonitor;
  /** Aborted by a failure, by the user, and by the end of the run. Its reason is what a start throws. */
  readonly #ending: AbortController;
  readonly #startup: ProjectStartup;
  #started: Promise<void> | undefined;

  private constructor(
    { spec, ending, startup }: Observed,
    namespace: RunNamespace,
    fence: Fence,
    namespaces: readonly string[] | undefined,
  ) {
    const { events, activity } = spec;
    const { application } = manifestsTarget(spec.target);
    const { signal } = ending;
    const slots = new PodSlots(application.owners, namespace.pods);
    this.#spec = spec;
    const isolated = application.inCluster({ isFenced: fence.isPossible, namespaces });
    this.#application = { ...application, objectsIn: isolated.objectsIn };
    for (const note of isolated.notes) spec.onNote?.(note);
    this.#objects = isolated.objectsIn(namespace.name);
    this.#fence = fence;
    this.#installation = new Installation(namespace, spec, {
      objects: this.#objects,
      hooks: application.hooks,
      isFenced: fence.isPossible,
    });
    this.#namespace = namespace;
    this.#slots = slots;
    this.#ending = ending;
    this.#startup = startup;
    const periods = new QuietPeriods(() => {
      for (const id of spec.nodes) events.onSpared(id);
    });
    const quiet = { periods, heal: () => Promise.all([...this.nodes.values()].map(revive)) };
    this.#agents = new SidecarAgents({ namespace, spec, placement: slots, quiet, fence });
    this.#clients = new ClientAccess(spec, namespace, slots);
    this.#logs = new PodLogs(namespace, events.onLog);
    const exits = new ContainerExits({ namespace, activity });
    const stateOf = (id: NodeId) => this.nodes.get(id)!.view.state;
    // A Service that follows the leader has no other pod to take over at once, so it may drop requests.
    const balancer = this.#clients.balancer?.isDynamic ? undefined : this.#clients.balancer;
    const parts = { namespace, slots, endings: new PodEndings(slots), balancer, stateOf, signal };
    const removals = new PodRemovals(parts);
    const rollouts = new Rollouts({
      ...parts,
      objects: this.#objects,
      timeoutS: projectStartTimeoutS(this.#spec),
      chargedMs: () => performance.now() - this.excusedMs(),
      isObstructed: () => activity.hasNetworkFault() || slots.nodes.some((id) => stateOf(id) === 'paused'),
    });
    this.#monitor = new ClusterMonitor({
      ...{ namespace, slots, exits, activity, onFailure: events.onFailure },
      agentImage: spec.kubernetes!.agentImage!,
      startTimeoutS: spec.startTimeoutS,
      isExpected: (node, pod) => removals.hasRequested(pod) || rollouts.replaces(node, pod),
      isDeferred: (node) => !this.#installation.hasCreated(slots.ownerOf(node)),
      onNote: (text) => spec.onNote?.(text),
    });
    this.faults = { ...this.#agents.faults, pods: podFaults(removals, rollouts, periods) };
    const shared = {
      placement: slots,
      agents: this.#agents,
      logs: this.#logs,
      exits,
      rollouts,
      events,
      signal,
    };
    for (const id of spec.nodes)
      this.nodes.set(
        id,
        new PodNode({ ...shared, id, ports: this.#portsOf(id), startAll: () => this.#start() }),
      );
    this.#followPods();
  }

  /** Creates the namespace. The first `start` of a node creates the objects. */
  static async open(given: BackendSpec): Promise<ManifestsBackend> {
    const observed = observe(given);
    const { spec } = observed;
    const { application } = manifestsTarget(spec.target);
    const namespaces = await listedNamespaces(spec.kubernetes!.context);
    const checked = application.inCluster({ isFenced: true, namespaces });
    // The kinds of the objects do not depend on the namespace.
    const permissions = manifestsPermissions(checked.objectsIn('default'), spec.needs);
    const namespace = await RunNamespace.create(spec, permissions);
    try {
      const backend = new ManifestsBackend(
        observed,
        namespace,
        await Fence.probe(namespace, spec),
        namespaces,
      );
      await backend.#clients.openProgramPorts((id) => declaredPortsOf(backend.#podSpecOf(id)));
      return backend;
    } catch (error) {
      await namespace.remove();
      throw error;
    }
  }

  get servers(): readonly ServerNode[] {
    return this.#clients.servers;
  }

  get programHosts(): ReadonlyMap<NodeId, string> | undefined {
    return this.#clients.programHosts;
  }

  get balancerHost(): string | undefined {
    return this.#clients.balancerHost;
  }

  get egress(): EgressEvidence | undefined {
    return this.#fence.egress.evidence;
  }

  get heldUp(): string | undefined {
    return this.#monitor.heldUp;
  }

  get links(): InterceptedLinks | undefined {
    return this.#agents.links;
  }

  callees(): Promise<Map<NodeId, NodeId[]>> {
    return this.#agents.callees();
  }

  excusedMs(): number {
    return this.#monitor.excusedMs;
  }

  #podSpecOf(id: NodeId): PodSpec {
    const { kind, name } = this.#slots.ownerOf(id);
    return templateOf(this.#objects.find((each) => each.kind === kind && each.metadata.name === name)!)!.spec;
  }

  #portsOf(id: NodeId): PublishedPorts | undefined {
    const podSpec = this.#podSpecOf(id);
    if (hasReadinessProbe(podSpec)) return undefined;
    return new PublishedPorts(
      declaredPortsOf(podSpec).map((target) => ({ target })),
      async (queries) => {
        // A request could change what a workload counts. The start finds out whether there is one.
        const mayRequest = this.commands instanceof ServiceProber;
        const own = queries.map(({ port, isHttp }) => ({ port, isHttp: isHttp && mayRequest }));
        return (await this.#agents.portStates(id, own)) ?? own.map(() => NOT_LISTENING);
      },
    );
  }

  #followPods(): void {
    let isNoted = false;
    this.#slots.onChange((id, pod, isDeleted) => {
      this.#logs.update(id, pod, isDeleted);
      this.nodes.get(id)!.onChange(pod, isDeleted);
      if (isNoted || !hasDiedOfSigterm(pod) || this.#ending.signal.aborted) return;
      isNoted = sharesProcesses(this.#spec) && !this.#podSpecOf(id).shareProcessNamespace;
      if (isNoted) this.#spec.onNote?.(`SIGTERM ended ${id}, ${NOT_PROCESS_1}`);
    });
    this.#namespace.pods.onChange((pod, isDeleted) => {
      const job = jobOf(pod);
      if (job !== undefined) this.#logs.update(job, pod, isDeleted);
    });
  }

  #start(): Promise<void> {
    if (this.#started !== undefined) return this.#started;
    const { signal } = this.#ending;
    const aborted = new Promise<never>((_, reject) => {
      if (signal.aborted) reject(signal.reason);
      signal.addEventListener('abort', () => reject(signal.reason), { once: true });
    });
    this.#started = Promise.race([aborted, this.#install().then(() => this.#untilReady())]);
    return this.#started;
  }

  async #install(): Promise<void> {
    const [spec, namespace, objects] = [this.#spec, this.#namespace, this.#objects];
    const installation = this.#installation;
    spec.onPhase?.('creating the objects');
    for (const note of await checkVolumes(namespace.api, this.#application)) spec.onNote?.(note);
    const clusterIps = await installation.configure();
    await installation.checkPods();
    spec.onPhase?.("starting the clients' relay");
    await this.#clients.connect(clusterIps, installation.imagePullSecrets);
    await this.#fence.prepare(objects, clusterIps.values(), installation);
    this.#startup.showProgress();
    await installation.createWorkloads(this.#application.jobs);
    void this.#monitor.watch(this.#ending.signal);
  }

  async #untilReady(): Promise<void> {
    const { signal } = this.#ending;
    const nodes = [...this.nodes.values()];
    const driver = podStartup({
      nodes,
      signal,
      namespace: this.#namespace,
      slots: this.#slots,
      installation: this.#installation,
      logs: this.#logs,
      monitor: this.#monitor,
      jobs: this.#application.jobs,
      showProgress: (awaited) => this.#startup.showProgress(awaited),
      onReady: () => this.#findCommands(nodes.filter(({ hasFinished }) => !hasFinished)),
    });
    await this.#startup.run(driver);
    await this.#clients.untilBalancing(signal);
    for (const node of nodes) node.onReady();
  }

  async #findCommands(nodes: readonly PodNode[]): Promise<void> {
    const spec = this.#spec;
    const found = (await Promise.all(nodes.map(({ id }) => this.#agents.findCommands(id)))).flat();
    for (const id of sparedOf(spec, nodes, found)) this.nodes.get(id)!.isSpared = true;
    if (spec.workload !== TEST_COMMANDS) return;
    const parts = { containers: this.#agents.commands, clock: REAL_CLOCK, onLog: spec.events.onLog };
    this.commands = commandClients(spec, found, { ...parts, services: this.nodes });
  }

  heal(): Promise<void> {
    return this.#agents.heal();
  }

  async close(): Promise<void> {
    this.#ending.abort(new FaultlineError('node-died', 'the run ended before the pods were ready'));
    await this.commands?.idle();
    this.#clients.close();
    await Promise.all([this.#agents.close(), this.#logs.close()]);
    await this.#namespace.remove();
  }
}

/** Undefined without the permission, or without a cluster, which the creation of the namespace reports. */
async function listedNamespaces(context: string): Promise<string[] | undefined> {
  try {
    const { items } = await (await KubeApi.of(context)).get<ObjectList<KubeObject>>(NAMESPACES);
    return items.map(({ metadata }) => metadata.name);
  } catch {
    return undefined;
  }
}

function podFaults(removals: PodRemovals, rollouts: Rollouts, periods: QuietPeriods): PodFaults {
  const inject = async (act: () => Promise<Effect>): Promise<Effect> =>
    (await periods.inject(act)) ?? {
      count: 0,
      evidence: { reason: 'the system had asked for a quiet period' },
    };
  return {
    delete: (nodes, graceMs) => inject(() => removals.delete(nodes, graceMs)),
    evict: (nodes, graceMs) => inject(() => removals.evict(nodes, graceMs)),
    replace: (nodes) => removals.replace(nodes),
    startRollout: (nodes) => inject(() => rollouts.start(nodes)),
    finishRollout: (nodes) => rollouts.finish(nodes),
  };
}

/** Ends the node's pause, and waits until the kubelet has restarted it after a kill. */
async function revive(node: PodNode): Promise<void> {
  await node.resume();
  await node.start();
}

/** A specification whose events the backend also sees, whichever of its parts reports them. */
interface Observed {
  readonly spec: BackendSpec;
  readonly ending: AbortController;
  readonly startup: ProjectStartup;
}

function observe(spec: BackendSpec): Observed {
  const ending = new AbortController();
  const startup = new ProjectStartup(spec);
  const events: BackendEvents = {
    ...spec.events,
    onLog(node, text) {
      startup.onLog(text);
      spec.events.onLog(node, text);
    },
    onFailure(error) {
      ending.abort(error);
      spec.events.onFailure(error);
    },
  };
  // With this code, the supervisor does not take the abandoned start for a failure of the deployment.
  const interrupt = (): void =>
    ending.abort(new FaultlineError('node-died', 'the run was interrupted before the pods were ready'));
  if (spec.signal?.aborted) interrupt();
  spec.signal?.addEventListener('abort', interrupt, { signal: ending.signal });
  return { spec: { ...spec, events }, ending, startup };
}
