/** The agents in the sidecars of a user's pods. They start by themselves, as the pods appear. */
import type { NodeId } from '../../../core/node.ts';
import { AgentNetwork } from '../../linux/agent-net.ts';
import type { BackendSpec } from '../../linux/backend.ts';
import { InterceptedLinks } from '../../linux/links/intercepted-links.ts';
import { calleesByNode } from '../../linux/network/observed-calls.ts';
import { QuietPeriods, quietRequestIn } from '../../project/quiet-periods.ts';
import type { PortQuery, PortState } from '../../project/sidecar/protocol.ts';
import type { FoundCommand } from '../../project/test-commands/find-commands.ts';
import type { Placement } from '../pods/placement.ts';
import { findsCommands } from './injection.ts';
import type { PodAgents } from './pod-agents.ts';
import { PodCommands } from './pod-commands.ts';
import type { PodAccess, PodLink } from './pod-link.ts';
import { PodRoster, type RosterOptions } from './pod-roster.ts';

export interface SidecarAgentsOptions {
  readonly namespace: PodAccess;
  readonly spec: Pick<BackendSpec, 'workload' | 'needs' | 'events' | 'onNote'>;
  readonly placement: Placement;
  readonly fence?: RosterOptions['fence'];
  /**
   * The agents' faults pass through `periods`, and so must the backend's own. When a quiet period begins,
   * the agents heal theirs, and `heal` ends the rest. By default, a period covers only the agents' faults.
   */
  readonly quiet?: { readonly periods: QuietPeriods; heal(): Promise<unknown> };
}

export class SidecarAgents implements PodAgents {
  readonly faults: PodAgents['faults'];
  readonly commands: PodCommands;
  readonly links: InterceptedLinks | undefined;
  readonly #events: BackendSpec['events'];
  readonly #findsCommands: boolean;
  readonly #roster: PodRoster;
  readonly #net: AgentNetwork;
  readonly #quiet: NonNullable<SidecarAgentsOptions['quiet']>;
  /** Each paused pod, with the node that it stood for then. */
  readonly #paused = new Map<PodLink, NodeId>();
  /** The ids of the containers that have been killed. The watch reports their end a little later. */
  readonly #killed = new Set<string | undefined>();

  constructor({ namespace, spec, placement, quiet, fence }: SidecarAgentsOptions) {
    const { needs, events } = spec;
    this.#findsCommands = findsCommands(spec);
    this.#events = events;
    const onWithheld = (): void => {
      for (const node of placement.nodes) events.onSpared(node);
    };
    this.#quiet = quiet ?? { periods: new QuietPeriods(onWithheld), heal: async () => {} };
    const inject = this.#quiet.periods.inject.bind(this.#quiet.periods);
    this.links = InterceptedLinks.create(spec, { inject });
    this.#roster = new PodRoster({
      namespace,
      placement,
      needs,
      fence,
      intercepted: this.links,
      onLog: (name, text, link) => this.#onLog(name, text, link),
      onFailure: (error) => events.onFailure(error),
    });
    const hosts = [...this.#roster.hosts.values()];
    this.#net = new AgentNetwork({ hosts, inject });
    this.faults = this.#net.faults;
    this.commands = new PodCommands(namespace, (node) => this.#runningPod(node));
  }

  kill(node: NodeId): Promise<number | null> {
    return this.#inject(node, async (link) => {
      const running = link.pod.status?.containerStatuses ?? [];
      const pid = await link.call('kill', undefined);
      this.#paused.delete(link);
      if (pid) for (const { containerID } of running) this.#killed.add(containerID);
      return pid;
    });
  }

  pause(node: NodeId): Promise<number | null> {
    return this.#inject(node, async (link) => {
      this.#paused.set(link, node);
      const pid = await link.call('pause', undefined);
      if (!pid) this.#paused.delete(link);
      return pid;
    });
  }

  resume(node: NodeId): Promise<number | null> {
    return this.#resume([...this.#paused].flatMap(([link, each]) => (each === node ? link : [])));
  }

  async findCommands(node: NodeId): Promise<FoundCommand[]> {
    if (!this.#findsCommands) return [];
    return this.commands.find(node, this.#runningPod(node) ?? this.#roster.linksOf(node)[0]);
  }

  async portStates(node: NodeId, queries: readonly PortQuery[]): Promise<PortState[] | undefined> {
    return this.#roster.linksOf(node)[0]?.call('portStates', queries);
  }

  async callees(): Promise<Map<NodeId, NodeId[]>> {
    const tables = [...this.#roster.hosts.keys()].map(async (node) => {
      const sockets = await this.#roster.linksOf(node)[0]?.call('peerSockets', undefined);
      return sockets === undefined ? [] : [[node, sockets] as const];
    });
    return calleesByNode(new Map((await Promise.all(tables)).flat()));
  }

  /** If an agent has just been lost in a live pod, that failure is reported before this resolves. */
  async heal(): Promise<void> {
    await Promise.all([this.#net.heal(), this.#resume([...this.#paused.keys()])]);
    await Promise.all(this.#roster.links.map((link) => link.settled()));
  }

  close(): Promise<void> {
    return this.#roster.close();
  }

  #inject(node: NodeId, act: (link: PodLink) => Promise<number | null | undefined>): Promise<number | null> {
    return this.#quiet.periods.inject(() => firstPid(this.#roster.linksOf(node).map(act)));
  }

  #resume(links: readonly PodLink[]): Promise<number | null> {
    for (const link of links) this.#paused.delete(link);
    return firstPid(links.map((link) => link.call('resume', undefined)));
  }

  #runningPod(node: NodeId): PodLink | undefined {
    return this.#roster.linksOf(node).find((link) => {
      const containers = link.pod.status?.containerStatuses ?? [];
      const runs = containers.every(
        ({ state, containerID }) => state?.running && !this.#killed.has(containerID),
      );
      return containers.length > 0 && runs && !link.isLeaving && !this.#paused.has(link);
    });
  }

  #onLog(name: NodeId, text: string, link: PodLink): void {
    this.#events.onLog(name, text);
    const request = quietRequestIn(text);
    if (request === undefined) return;
    this.#quiet.periods
      .request(request.seconds, () => this.#lift())
      .then(() => link.call('reply', request.reply))
      .catch((error: unknown) => this.#events.onFailure(error));
  }

  /** The backend resumes its nodes first, so that its view of them stays true. */
  async #lift(): Promise<void> {
    if (!this.#quiet.periods.hasInjected) return;
    await this.#net.lift();
    await this.links?.lift();
    await this.#quiet.heal();
    await this.#resume([...this.#paused.keys()]);
  }
}

async function firstPid(pids: readonly Promise<number | null | undefined>[]): Promise<number | null> {
  return (await Promise.all(pids)).find((pid) => typeof pid === 'number') ?? null;
}
