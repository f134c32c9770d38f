/** The services of a Compose project as the nodes of a `RealCluster`. */

import type { Faults } from '../../core/cluster.ts';
import { FaultlineError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { NodeExec } from '../../core/node-exec.ts';
import { TEST_COMMANDS } from '../../core/test-command.ts';
import type { EgressEvidence } from '../../core/verdict/egress.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import type { ServerNode } from '../../target/server-target.ts';
import { reasonOf, statusOf } from '../docker/engine.ts';
import { AgentClient } from '../linux/agent-client.ts';
import { AgentNetwork, observedCallees } from '../linux/agent-net.ts';
import type { BackendEvents, BackendSpec, NodeBackend } from '../linux/backend.ts';
import { InterceptedLinks } from '../linux/links/intercepted-links.ts';
import { removableMembers } from '../members/removable-members.ts';
import { Egress } from '../project/egress.ts';
import { PublishedPorts } from '../project/published-ports.ts';
import { QuietPeriods, quietRequestIn } from '../project/quiet-periods.ts';
import { ProjectStartup, projectStartTimeoutS } from '../project/startup.ts';
import { type CommandClients, commandClients, sparedOf } from '../project/test-commands/command-clients.ts';
import { ServiceProber } from '../project/test-commands/service-prober.ts';
import { ExistingTests } from '../server/existing-tests.ts';
import { poll } from '../server/readiness.ts';
import { REAL_CLOCK } from '../server/timeout.ts';
import { holdPauseLease } from './faults/pause-lease.ts';
import { ServiceFaults } from './faults/service-faults.ts';
import { ServiceUpgrades } from './faults/upgrades.ts';
import { HealthCheck } from './health-check.ts';
import type { Replica } from './model.ts';
import {
  type Addresses,
  checkIpv4Faults,
  destinationAt,
  type OwnSubnet,
  peersOf,
  type SidecarAgent,
} from './network.ts';
import { OutsideHosts } from './outside-hosts.ts';
import { outputDirectory } from './project.ts';
import { RunningProject } from './running-project.ts';
import { ServiceNode } from './service-node.ts';
import { awaitedBy, jobsOf, neededBy, serviceRole } from './service-roles.ts';
import { composeTarget, type Stack } from './stack.ts';
import { engineStartup } from './startup.ts';
import { EngineCommands, findCommands } from './test-commands/engine-commands.ts';

/** Any number works: each sidecar has its own network namespace. */
const NETWORK_ID = 7000;

export class ComposeBackend implements NodeBackend {
  readonly nodes = new Map<NodeId, ServiceNode>();
  servers: readonly ServerNode[] = [];
  faults: Omit<Faults, 'process'> = {};
  /** Set if the workload is `test-commands`, unless the project declares `tests`. */
  commands: CommandClients | undefined;
  tests: ExistingTests | undefined;
  links: InterceptedLinks | undefined;
  readonly #spec: BackendSpec;
  readonly #stack: Stack;
  readonly #project: RunningProject;
  readonly #events: BackendEvents;
  /** The nodes and the jobs. */
  readonly #containers = new Map<NodeId, ServiceNode>();
  readonly #agents = new Map<NodeId, SidecarAgent>();
  /** The services that run to completion during startup. Those that a setting names are nodes too. */
  readonly #jobs: readonly string[];
  readonly #upgrades: ServiceUpgrades;
  readonly #startup: ProjectStartup;
  readonly #quiet = new QuietPeriods(() => {
    for (const id of this.nodes.keys()) this.#events.onSpared(id);
  });
  #net: AgentNetwork | undefined;
  readonly #serviceFaults: ServiceFaults;
  readonly #egress: Egress;
  #subnets: readonly OwnSubnet[] = [];
  #started: Promise<void> | undefined;
  #endPauseLease = (): void => {};

  private constructor(spec: BackendSpec, stack: Stack, project: RunningProject) {
    this.#spec = spec;
    this.#stack = stack;
    this.#project = project;
    this.#jobs = jobsOf(spec, stack);
    this.#upgrades = new ServiceUpgrades(project, stack, spec.versions);
    this.#serviceFaults = new ServiceFaults(spec, project, this.#quiet);
    const hosts = new OutsideHosts(project);
    this.#egress = new Egress(spec, project.signal, async ({ address }, pod) => {
      const found = destinationAt(address, this.#subnets);
      return found.kind === 'inside' ? found : { ...found, ...(await hosts.locate(pod, address)) };
    });
    this.#startup = new ProjectStartup(spec);
    this.#events = {
      ...spec.events,
      onLog: (id, text) => {
        this.#startup.onLog(text);
        spec.events.onLog(id, text);
        this.#serviceFaults.onLog(id, text);
        const request = quietRequestIn(text);
        if (request === undefined) return;
        this.#stopFaults(id, request.seconds, request.reply).catch((error: unknown) => {
          if (!project.signal.aborted) spec.events.onFailure(error);
        });
      },
    };
  }

  /** Creates the project and starts its sidecars. The first `start` of a node starts the services. */
  static async open(spec: BackendSpec): Promise<ComposeBackend> {
    const { stack } = composeTarget(spec.target);
    jobsOf(spec, stack);
    const backend = new ComposeBackend(spec, stack, await RunningProject.register(spec, stack));
    try {
      await backend.#open();
      return backend;
    } catch (error) {
      await backend.close();
      if (statusOf(error) === undefined) throw error;
      throw new FaultlineError('engine-failed', `the container engine failed: ${reasonOf(error)}`, error);
    }
  }

  readonly exec: NodeExec = (...args) => new EngineCommands(this.nodes, this.#project).exec(...args);

  async #open(): Promise<void> {
    const spec = this.#spec;
    const project = this.#project;
    const { replicas } = this.#stack;
    const running = replicas.filter(({ isJob }) => !isJob);
    spec.onPhase?.('building the images');
    await project.build(spec.series);
    spec.onPhase?.('creating the containers');
    await project.create();
    const found = (
      await Promise.all(running.map(({ id }) => findCommands(id, project.container(id))))
    ).flat();
    if (spec.workload === TEST_COMMANDS) {
      const containers = new EngineCommands(this.nodes, project);
      const parts = { services: this.nodes, containers, clock: REAL_CLOCK, onLog: this.#events.onLog };
      const { tests } = this.#stack;
      if (tests === undefined) this.commands = commandClients(spec, found, parts);
      else
        this.tests = new ExistingTests({
          ...parts,
          tests,
          execute: (...args) => containers.run(tests.service, ...args),
          isUp: () => containers.isUp(tests.service),
        });
    }
    const spared = sparedOf(spec, running, found);
    await this.#serviceFaults.equipment.install(replicas, spared);

    await project.startSidecars();
    const pods = new Map<NodeId, Addresses>();
    for (const { id, pod } of replicas) if (id === pod) pods.set(id, await project.addressesOf(id));
    // Test commands run in containers, but a target's `setUp` and `role` connect to the services too.
    const { setUp, role } = composeTarget(spec.target);
    if (spec.workload !== TEST_COMMANDS || setUp || role) await project.routeClients(spec, pods.values());
    for (const replica of replicas) {
      const hasCommands = found.some(({ service }) => service === replica.id);
      await this.#add(replica, { isSpared: spared.has(replica.id), hasCommands });
    }
    await this.#prepareFaults(pods);
    await this.#filterEgress([...pods.keys()]);
    const addresses = running.map(({ id, service, pod }) => {
      const [host = ''] = pods.get(pod)!.values();
      return { id, role: service, host };
    });
    this.servers = addresses.map((own) => ({
      ...own,
      nodes: addresses,
      settings: spec.settings,
      installFolder: '',
    }));
    await project.watch((id, action, exitCode) => {
      this.#serviceFaults.onEvent(id, action);
      this.#containers.get(id)?.onEvent(action, exitCode);
    });
  }

  async #add(
    replica: Replica,
    { isSpared, hasCommands }: { isSpared: boolean; hasCommands: boolean },
  ): Promise<void> {
    const { id } = replica;
    const events = this.#events;
    const agent: SidecarAgent = new AgentClient(id, await this.#project.startAgent(id), {
      onLog: (text) => events.onLog(id, text),
      onContact: async (contact) => {
        const isAllowed = await this.#egress.allows(id, contact);
        // The call fails only if the agent is gone, which `onLost` reports.
        await agent.call('decideEgress', { contact, isAllowed }).catch(() => {});
      },
      onLost: events.onFailure,
    });
    this.#agents.set(id, agent);
    const container = this.#project.container(id);
    const info = await container.inspect();
    const service = this.#stack.model.services![replica.service]!;
    const hasHealthCheck = HealthCheck.of(container, info) !== undefined;
    const awaited = awaitedBy(service, this.#stack.replicas);
    const isJob = this.#jobs.includes(replica.service);
    const isProbed = this.commands instanceof ServiceProber;
    const ports =
      !hasHealthCheck && !isJob
        ? new PublishedPorts(service.ports ?? [], (queries) => agent.call('portStates', queries), isProbed)
        : undefined;
    const mayLeave = removableMembers(this.#spec).includes(id);
    const node = new ServiceNode({
      ...{ replica, service, container, info, agent, events, awaited, ports },
      needs: neededBy(service, this.#stack),
      role: serviceRole(service, { isJob, isSpared, hasCommands, hasHealthCheck, mayLeave }),
      project: { start: () => this.#start(), halt: () => this.#halt() },
      quiet: this.#quiet,
      isAloneInPod: this.#stack.replicas.every(
        (other) => other.isJob || (other.pod === id) === (other === replica),
      ),
      wipe: () => this.#serviceFaults.wipe(id),
      withoutStalls: (act) => this.#serviceFaults.withoutStalls(id, act),
      upgrades: this.#upgrades,
    });
    this.#containers.set(id, node);
    if (!replica.isJob) this.nodes.set(id, node);
  }

  async #prepareFaults(addresses: ReadonlyMap<NodeId, Addresses>): Promise<void> {
    const { needs } = this.#spec;
    const ipv6 = new Map<NodeId, Addresses>();
    for (const id of addresses.keys()) ipv6.set(id, await this.#project.addressesOf(id, 'GlobalIPv6Address'));
    checkIpv4Faults(needs, ipv6);
    const all = [...this.#agents].map(([id, agent]) => {
      const isPod = addresses.has(id);
      return { id, agent, isPod, peers: isPod ? peersOf(id, addresses, ipv6) : {} };
    });
    await Promise.all(
      all.map(({ id, agent, isPod, peers }) =>
        agent.call('prepare', {
          outputDirectory: outputDirectory(id),
          network: { needs: isPod ? needs : [], peers, id: NETWORK_ID, coversIpv6: true },
        }),
      ),
    );
    const network = {
      hosts: all.flatMap(({ id, agent, isPod, peers }) =>
        isPod ? { id, agent, peers: Object.keys(peers) } : [],
      ),
      hostOf: new Map(this.#stack.replicas.map(({ id, pod }) => [id, pod])),
      inject: this.#quiet.inject.bind(this.#quiet),
    };
    this.#net = new AgentNetwork(network);
    this.links = await InterceptedLinks.open(this.#spec, network);
    this.faults = { ...this.#net.faults, ...(await this.#serviceFaults.faultsFor(this.nodes)) };
    const { ownLimits } = this.#serviceFaults;
    if (needs.includes('process.pause') || needs.includes('disk.power-failure') || ownLimits !== undefined)
      this.#endPauseLease = holdPauseLease(this.#project.run, ownLimits);
  }

  callees(): Promise<Map<NodeId, NodeId[]>> {
    return observedCallees([...this.#agents].map(([id, agent]) => ({ id, agent })));
  }

  async #filterEgress(pods: readonly NodeId[]): Promise<void> {
    this.#subnets = (await Promise.all(pods.map((id) => this.#project.ownSubnets(id)))).flat();
    const rules = { inside: this.#subnets.map(({ member }) => member), mayBlock: this.#egress.blocksAll };
    await Promise.all(pods.map((id) => this.#agents.get(id)!.call('filterEgress', rules))).catch(
      (error: unknown) => this.#egress.reportGap('the services', messageOf(error)),
    );
  }

  async #stopFaults(id: NodeId, seconds: number, reply: string): Promise<void> {
    await this.#quiet.request(seconds, async () => {
      if (!this.#quiet.hasInjected) return;
      await this.#net?.lift();
      await this.links?.lift();
      await this.#serviceFaults.heal();
      // A service that does not start is reported by its nemesis, which tries again.
      await Promise.allSettled([...this.nodes.values()].map((node) => this.#revive(node)));
    });
    await this.#agents.get(id)?.call('reply', reply);
  }

  async #revive(node: ServiceNode): Promise<void> {
    await node.resume();
    if (node.view.state !== 'down') return;
    const problem = await poll({
      check: async () => {
        const all = await Promise.all(node.after.map((id) => this.nodes.get(id)!.probe()));
        return all.find((each) => each.problem !== undefined)?.problem;
      },
      silence: 'did not respond',
      timeoutS: projectStartTimeoutS(this.#spec),
      clock: REAL_CLOCK,
      isAbandoned: () => this.#project.signal.aborted,
    });
    if (problem !== undefined) return;
    await node.start();
    this.#events.onSpared(node.id);
  }

  #start(): Promise<void> {
    this.#started ??= this.#startServices();
    return this.#started;
  }

  async #startServices(): Promise<void> {
    this.#startup.showProgress();
    const driver = engineStartup({
      containers: [...this.#containers.values()],
      up: this.#project.startServices(),
      signal: this.#project.signal,
      onReady: async () => {
        this.#serviceFaults.checkClashes();
        await Promise.all([...this.nodes.values()].map((node) => node.onReady()));
        await this.#serviceFaults.checkClocks();
      },
    });
    await this.#startup.run(driver).catch((error: unknown) => {
      // A clash explains a failed start better than the service's exit does.
      this.#serviceFaults.checkClashes();
      throw error;
    });
  }

  /** Before the services are stopped, nothing may start them or run in them any more. */
  async #halt(): Promise<void> {
    await this.#project.halt();
    await (this.tests ?? this.commands)?.idle();
  }

  get egress(): EgressEvidence | undefined {
    return this.#egress.evidence;
  }

  get containerIds(): readonly string[] {
    return [...this.#containers.values()].map(({ containerId }) => containerId);
  }

  unsyncedData(): CheckResult | undefined {
    return this.#serviceFaults.unsyncedData();
  }

  watchFiles(): Promise<void> {
    return this.#serviceFaults.equipment.watchFiles();
  }

  syncDisks(): Promise<void> {
    return this.#serviceFaults.equipment.syncDisks();
  }

  async heal(): Promise<void> {
    await this.#serviceFaults.heal();
    await this.#net?.heal();
  }

  async close(): Promise<void> {
    this.#endPauseLease();
    await Promise.all([...this.#containers.values()].map((each) => each.retire()));
    await Promise.all([...this.#agents.values()].map((agent) => agent.close()));
    await this.#serviceFaults.close();
    await this.#project.remove();
  }
}
