/**
 * Nodes on separate machines (containers, hosts or network namespaces), each with an agent. The deployment
 * only provides the machines.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, isAbsolute, join } from 'node:path';
import type { Capability, Faults } from '../../core/cluster.ts';
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { NodeExec } from '../../core/node-exec.ts';
import type { HostSpec } from '../../env/real/host-protocol.ts';
import { isServer } from '../../target/kinds.ts';
import type { ServerNode } from '../../target/server-target.ts';
import { entryPointOf } from '../deploys/installation.ts';
import { DEPLOY_CAPABILITIES, SERVER_DEPLOY_CAPABILITIES } from '../deploys/stops.ts';
import { dataDirectoryIn } from './agent/node-disk.ts';
import { AgentClockFaults } from './agent-clock.ts';
import { AgentDiskFaults } from './agent-disk.ts';
import { AgentNetwork, observedCallees } from './agent-net.ts';
import { AgentNode } from './agent-node.ts';
import { agentResourceFaults } from './agent-resources.ts';
import type { BackendSpec, NodeBackend } from './backend.ts';
import { InterceptedLinks } from './links/intercepted-links.ts';
import type { Machine, Machines } from './machine.ts';
import { NETWORK_CAPABILITIES } from './network/protocol.ts';
import type { AgentSetup } from './protocol.ts';
import { removeScrapeTargets, writeScrapeTargets } from './scrape-targets.ts';
import { portsOf, serverNodes, serverSpec } from './server/nodes.ts';
import type { ServerSpec } from './server/spec.ts';
import { startLimitS } from './start-timeout.ts';

export interface AgentBackendOptions {
  readonly machines: Machines;
  /** The port that every node listens on. Metrics are served on the next one. */
  readonly port: number;
  /** The agents' environment is that of an image and not of a user's shell, so every server inherits it. */
  readonly areContainers?: boolean;
}

/** Faults that every agent can inject, provided that its machine has the required tools. */
export const AGENT_CAPABILITIES: readonly Capability[] = [
  ...NETWORK_CAPABILITIES,
  'clock.skew',
  'disk.corrupt',
  'disk.full',
  'disk.slow',
  'disk.power-failure',
  ...DEPLOY_CAPABILITIES,
];

/** The faults that are available for external servers. */
export const SERVER_CAPABILITIES: readonly Capability[] = [
  'net.partition',
  ...NETWORK_CAPABILITIES,
  'process.kill',
  'process.pause',
  ...SERVER_DEPLOY_CAPABILITIES,
  'clock.skew',
  'disk.corrupt',
  'disk.full',
  'disk.slow',
  'disk.power-failure',
  'disk.loss',
  'node.exec',
  'membership',
  'maintenance',
];

/** A server need not survive corruption, and may have no file in which it could detect any. */
export const OPT_IN_CAPABILITIES: readonly Capability[] = ['disk.corrupt'];

const ANY_ADDRESS = '0.0.0.0';

export class AgentBackend implements NodeBackend {
  readonly nodes: ReadonlyMap<NodeId, AgentNode>;
  readonly servers?: readonly ServerNode[];
  readonly faults: Omit<Faults, 'process'>;
  links: InterceptedLinks | undefined;
  readonly #spec: BackendSpec;
  readonly #machines: Machines;

  private constructor(spec: BackendSpec, machines: Machines, nodes: readonly AgentNode[]) {
    this.#spec = spec;
    this.#machines = machines;
    this.nodes = new Map(nodes.map((node) => [node.id, node]));
    if (isServer(spec.target)) this.servers = serverNodes(spec, machines.all);
    const has = (prefix: string) => spec.needs.some((need) => need.startsWith(prefix));
    this.faults = {
      ...(has('net.') ? new AgentNetwork({ hosts: nodes }).faults : {}),
      ...(has('clock.') ? { clock: new AgentClockFaults(this.nodes) } : {}),
      ...(has('resource.') ? { resources: agentResourceFaults(this.nodes) } : {}),
      ...(has('disk.') ? { disk: new AgentDiskFaults(this.nodes) } : {}),
    };
  }

  /** Starts and prepares all agents. If one fails, removes everything. */
  static async open(spec: BackendSpec, options: AgentBackendOptions): Promise<AgentBackend> {
    const { machines } = options;
    const started = await Promise.allSettled(
      machines.all.map(async (machine) => {
        const streams = await machine.startAgent();
        return new AgentNode({
          machine,
          streams,
          spec: () =>
            isServer(spec.target) ? specOfServer(spec, machine, options) : hostSpec(spec, machine, options),
          events: spec.events,
        });
      }),
    );
    const nodes = started.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
    const backend = new AgentBackend(spec, machines, nodes);
    try {
      for (const each of started) if (each.status === 'rejected') throw each.reason;
      // The first call also waits for the agent's process to start.
      const startMs = 1000 * startLimitS(spec);
      await Promise.all(
        nodes.map(({ id, agent }) => agent.call('prepare', setup(spec, id, options), startMs)),
      );
      backend.links = await InterceptedLinks.open(spec, { hosts: nodes });
      const { runDir, target } = spec;
      // External servers do not serve faultline's metrics.
      if (isServer(target)) return backend;
      writeScrapeTargets({ runDir, target: target.name, machines: machines.all, port: options.port + 1 });
      return backend;
    } catch (error) {
      await backend.close();
      // The class of an agent's error does not survive the protocol.
      const isBadInput = error instanceof FaultlineError && error.code === 'port-in-use';
      throw isBadInput ? new BadInputError(error.code, error.message) : error;
    }
  }

  get containerIds(): readonly string[] {
    return this.#machines.all.flatMap(({ containerId }) => containerId ?? []);
  }

  get programHosts(): ReadonlyMap<NodeId, string> | undefined {
    return this.#machines.programHosts;
  }

  get fileView(): NodeBackend['fileView'] {
    return this.#machines.fileView;
  }

  readonly exec: NodeExec = (node, argv, stop) => this.nodes.get(node)!.exec(argv, stop);

  callees(): Promise<Map<NodeId, NodeId[]>> {
    return observedCallees([...this.nodes.values()]);
  }

  async watchFiles(): Promise<void> {
    await Promise.all([...this.nodes.values()].map(({ agent }) => agent.call('watchFiles', undefined)));
  }

  async syncDisks(): Promise<void> {
    await Promise.all([...this.nodes.values()].map(({ agent }) => agent.call('sync', undefined)));
  }

  async heal(): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node.agent.call('heal', undefined)));
  }

  async close(): Promise<void> {
    const nodes = [...this.nodes.values()];
    await Promise.all(nodes.map((node) => this.#collect(node)));
    await Promise.all(nodes.map((node) => node.agent.close()));
    removeScrapeTargets(this.#spec.runDir);
    await this.#machines.remove();
  }

  /** Archives the node's files in the run directory, unless its agent is gone. */
  async #collect({ id, agent }: AgentNode): Promise<void> {
    const { runDir, events } = this.#spec;
    const archive = await agent.call('collect', undefined).catch(() => undefined);
    if (archive === null)
      events.onLog(id, JSON.stringify({ t: Date.now(), name: 'files-not-collected', reason: 'too large' }));
    else if (archive !== undefined)
      writeFileSync(join(runDir, 'data', `${id}.tar.gz`), Buffer.from(archive, 'base64'));
  }
}

function setup(spec: BackendSpec, node: NodeId, { machines, port }: AgentBackendOptions): AgentSetup {
  const { directory, user } = machines.all.find((machine) => machine.node === node)!;
  const hosts = Object.fromEntries(machines.all.map((machine) => [machine.node, machine.host]));
  const server = isServer(spec.target) && serverNodes(spec, machines.all).find(({ id }) => id === node);
  return {
    node,
    directory,
    ...(user === undefined ? {} : { user }),
    needs: spec.needs,
    hosts,
    port,
    ...(server && { serverPorts: portsOf(spec, server) }),
    seed: spec.seed,
    modules: isServer(spec.target) ? [] : userModules(spec),
  };
}

function specOfServer(
  spec: BackendSpec,
  { node, directory, user }: Machine,
  { machines, areContainers }: AgentBackendOptions,
): ServerSpec {
  const own = serverNodes(spec, machines.all).find(({ id }) => id === node)!;
  return {
    ...serverSpec(spec, own, dataDirectoryIn(directory, spec.needs)),
    ...(areContainers && { inherits: 'all' }),
    ...(user === undefined ? {} : { user }),
  };
}

/** The user's bundled modules, which must be copied to the node's machine. */
function userModules({ targetPath, bugPath }: BackendSpec): AgentSetup['modules'] {
  const files = [targetPath, bugPath].filter((path) => path !== undefined && isAbsolute(path)) as string[];
  return files.map((path) => ({ name: basename(path), text: readFileSync(path, 'utf8') }));
}

function hostSpec(spec: BackendSpec, machine: Machine, { machines, port }: AgentBackendOptions): HostSpec {
  const { targetPath, bugPath, settings, nodes, token } = spec;
  const others = machines.all.filter((other) => other !== machine);
  return {
    id: machine.node,
    nodes,
    cluster: token,
    targetPath,
    ...(bugPath === undefined ? {} : { bugPath }),
    settings,
    dataDirectory: machine.directory,
    listen: { host: ANY_ADDRESS, port },
    monitor: { host: ANY_ADDRESS, port: port + 1 },
    findDeadLines: true,
    startTimeoutMs: 1000 * startLimitS(spec),
    ...entryPointOf(spec, machine.node, machine.installFolder ?? spec.installFolder),
    addresses: Object.fromEntries(others.map(({ node, host }) => [node, { host, port }])),
  };
}
