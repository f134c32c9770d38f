/** Network faults, injected by the agents of nodes or of Compose sidecars. */
import {
  CLIENTS,
  type ConnectionFaults,
  type DnsFailure,
  type DnsFaults,
  type Effect,
  type Faults,
  type Link,
  type LinkShape,
  type NetFaults,
} from '../../core/cluster.ts';
import { type ShapeCounts, shapeEffect, sumOfCounts } from '../../core/faults/shape-counts.ts';
import type { NodeId } from '../../core/node.ts';
import type { AgentClient } from './agent-client.ts';
import { calleesByNode } from './network/observed-calls.ts';
import {
  type Connection,
  type Flow,
  keyOf,
  type NetworkCalls,
  reversed,
  type SocketCalls,
} from './network/protocol.ts';

/** A network namespace or a machine, with its agent. */
export interface NetworkHost {
  readonly id: NodeId;
  readonly agent: Pick<AgentClient<NetworkCalls>, 'call'>;
  /** The hosts that it can reach. Default: all. */
  readonly peers?: readonly NodeId[];
}

export type HostIdentity = Omit<NetworkHost, 'agent'>;

export interface AgentNetworkOptions<Host extends HostIdentity = NetworkHost> {
  readonly hosts: readonly Host[];
  /** The host of each node. Default: the one of the same name. */
  readonly hostOf?: ReadonlyMap<NodeId, NodeId>;
  /** Every injection passes through it. Resolves to null if it has suppressed the fault. */
  readonly inject?: <T>(act: () => Promise<T>) => Promise<T | null>;
}

/** The hosts to which each host has, or has lately had, a connection. */
export async function observedCallees(
  hosts: readonly { readonly id: NodeId; readonly agent: Pick<AgentClient<SocketCalls>, 'call'> }[],
): Promise<Map<NodeId, NodeId[]>> {
  const tables = hosts.map(
    async ({ id, agent }) => [id, await agent.call('peerSockets', undefined)] as const,
  );
  return calleesByNode(new Map(await Promise.all(tables)));
}

/** The counts of what has ended are retained until a nemesis asks for them, so `lift` loses no proof. */
export class AgentNetwork {
  readonly faults: Required<Pick<Faults, 'net' | 'connections' | 'dns'>>;
  readonly #net: AgentNetFaults;
  readonly #connections: AgentConnectionFaults;
  readonly #dns: AgentDnsFaults;

  constructor(options: AgentNetworkOptions) {
    const hosts = new Hosts(options);
    this.#net = new AgentNetFaults(hosts);
    this.#connections = new AgentConnectionFaults(hosts);
    this.#dns = new AgentDnsFaults(hosts);
    this.faults = { net: this.#net, connections: this.#connections, dns: this.#dns };
  }

  /** Ends all network faults, and discards their counts. */
  async heal(): Promise<void> {
    await this.#dns.lift();
    const connections = [this.#connections.stopResets(), this.#connections.stopDrops()];
    await Promise.all([this.#net.heal(), this.#net.unshape(), ...connections, this.#dns.heal([])]);
  }

  /** Ends all network faults. */
  async lift(): Promise<void> {
    await Promise.all([this.#net.lift(), this.#connections.lift(), this.#dns.lift()]);
  }
}

export class Hosts<Host extends HostIdentity = NetworkHost> {
  readonly all: readonly Host[];
  readonly inject: NonNullable<AgentNetworkOptions['inject']>;
  readonly #hostOf: ReadonlyMap<NodeId, NodeId> | undefined;

  constructor({ hosts, hostOf, inject = (act) => act() }: AgentNetworkOptions<Host>) {
    this.all = hosts;
    this.inject = inject;
    this.#hostOf = hostOf;
  }

  of(nodes: readonly NodeId[]): Host[] {
    return this.all.filter(({ id }) => nodes.some((node) => this.#idOf(node) === id));
  }

  /** Calls `act` for each host at an end of the links. */
  along<T>(links: readonly Link[], act: (host: Host, flows: Flow[]) => Promise<T>): Promise<T[]> {
    return Promise.all(
      this.all.flatMap((host) => {
        const flows = this.#flowsOf(host, links);
        return flows.length === 0 ? [] : [act(host, flows)];
      }),
    );
  }

  async sum(count: (host: Host) => Promise<number>, hosts = this.all): Promise<number> {
    return (await Promise.all(hosts.map(count))).reduce((sum, each) => sum + each, 0);
  }

  /** Nodes on the same host, and nodes that share no network, have no link to break. */
  #flowsOf({ id, peers }: HostIdentity, links: readonly Link[]): Flow[] {
    const flows = links.flatMap(({ from, to, ...port }): Flow[] => [
      ...(this.#idOf(to) === id ? [{ peer: this.#idOf(from), direction: 'in' as const, ...port }] : []),
      ...(this.#idOf(from) === id ? [{ peer: this.#idOf(to), direction: 'out' as const, ...port }] : []),
    ]);
    const real = flows.filter(
      ({ peer }) => peer === CLIENTS || (peer !== id && (peers?.includes(peer) ?? true)),
    );
    return [...new Map(real.map((flow) => [JSON.stringify(flow), flow])).values()];
  }

  #idOf(node: NodeId): NodeId {
    return this.#hostOf?.get(node) ?? node;
  }
}

class AgentNetFaults implements NetFaults {
  readonly #hosts: Hosts;
  #dropped = 0;
  readonly #shaped: ShapeCounts[] = [];

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
  }

  /** The proof comes with the heal: a cut that dropped no packet had no effect. */
  async cut(links: readonly Link[]): Promise<Effect> {
    await this.#hosts.inject(() => this.#hosts.along(links, ({ agent }, flows) => agent.call('cut', flows)));
    return { count: 0, evidence: { links: links.length } };
  }

  async heal(): Promise<Effect> {
    await this.#uncut();
    const packetsDropped = this.#dropped;
    this.#dropped = 0;
    return { count: packetsDropped, evidence: { packetsDropped } };
  }

  /** @deprecated Use `heal`. */
  mend(): Promise<Effect> {
    return this.heal();
  }

  async shape(links: readonly Link[], shape: LinkShape): Promise<Effect> {
    const shapeAll = () =>
      this.#hosts.along(links, ({ agent }, flows) => agent.call('shape', { flows, shape }));
    const outcomes = (await this.#hosts.inject(shapeAll)) ?? [];
    const joined = (words: readonly string[]): string => [...new Set(words)].sort().join(' and ');
    const via = joined(outcomes.flatMap((each) => each.via));
    const unsupported = joined(outcomes.flatMap((each) => each.unsupported));
    return {
      count: 0,
      evidence: { links: links.length, ...(via && { via }), ...(unsupported && { unsupported }) },
    };
  }

  async unshape(): Promise<Effect> {
    await this.#unshape();
    return shapeEffect(sumOfCounts(this.#shaped.splice(0)));
  }

  async lift(): Promise<void> {
    await Promise.all([this.#uncut(), this.#unshape()]);
  }

  async #uncut(): Promise<void> {
    const dropped = await this.#hosts.sum(({ agent }) => agent.call('restore', undefined));
    this.#dropped += dropped;
  }

  async #unshape(): Promise<void> {
    const counts = await Promise.all(this.#hosts.all.map(({ agent }) => agent.call('unshape', undefined)));
    this.#shaped.push(...counts);
  }
}

class AgentConnectionFaults implements ConnectionFaults {
  readonly #hosts: Hosts;
  #responsesReset = 0;

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
  }

  async reset(links: readonly Link[]): Promise<Effect> {
    const connectionsReset = await this.#atEnds(links, ({ agent }, ends) => agent.call('reset', ends));
    return { count: connectionsReset, evidence: { connectionsReset } };
  }

  async resetResponses(links: readonly Link[]): Promise<Effect> {
    const hosts = this.#hosts;
    await hosts.inject(() => hosts.along(links, ({ agent }, flows) => agent.call('resetResponses', flows)));
    return { count: 0, evidence: { links: links.length } };
  }

  async stopResets(): Promise<Effect> {
    await this.#stopResets();
    const connectionsReset = this.#responsesReset;
    this.#responsesReset = 0;
    return { count: connectionsReset, evidence: { connectionsReset } };
  }

  async drop(links: readonly Link[]): Promise<Effect> {
    const connectionsDropped = await this.#atEnds(links, async ({ agent }, ends) => {
      await agent.call('drop', ends);
      return ends;
    });
    return { count: connectionsDropped, evidence: { connectionsDropped } };
  }

  async stopDrops(): Promise<Effect> {
    await Promise.all(this.#hosts.all.map(({ agent }) => agent.call('stopDrops', undefined)));
    return { count: 0, evidence: {} };
  }

  async lift(): Promise<void> {
    await Promise.all([this.#stopResets(), this.stopDrops()]);
  }

  async #stopResets(): Promise<void> {
    const reset = await this.#hosts.sum(({ agent }) => agent.call('stopResets', undefined));
    this.#responsesReset += reset;
  }

  /**
   * Lists the connections before it acts on any, so that both ends agree on them and a reconnection is
   * spared. Resolves to the number of connections that `act` has affected at either end.
   */
  async #atEnds(
    links: readonly Link[],
    act: (host: NetworkHost, ends: Connection[]) => Promise<readonly Connection[]>,
  ): Promise<number> {
    const hosts = this.#hosts;
    const affected = await hosts.inject(async () => {
      const ends = new Map(hosts.all.map(({ id }) => [id, new Map<string, Connection>()]));
      await hosts.along(links, async ({ id, agent }, flows) => {
        for (const { peer, ...end } of await agent.call('connections', flows)) {
          ends.get(id)!.set(keyOf(end), end);
          ends.get(peer)?.set(keyOf(reversed(end)), reversed(end));
        }
      });
      const involved = hosts.all.filter(({ id }) => ends.get(id)!.size > 0);
      return Promise.all(involved.map((host) => act(host, [...ends.get(host.id)!.values()])));
    });
    return new Set((affected ?? []).flat().map((end) => [keyOf(end), keyOf(reversed(end))].sort()[0])).size;
  }
}

class AgentDnsFaults implements DnsFaults {
  readonly #hosts: Hosts;
  #failed = 0;

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
  }

  async fail(nodes: readonly NodeId[], failure: DnsFailure): Promise<Effect> {
    const hosts = this.#hosts;
    await hosts.inject(() => Promise.all(hosts.of(nodes).map(({ agent }) => agent.call('failDns', failure))));
    return { count: 0, evidence: {} };
  }

  async heal(nodes: readonly NodeId[]): Promise<Effect> {
    await this.lift(this.#hosts.of(nodes));
    const lookupsFailed = this.#failed;
    this.#failed = 0;
    return { count: lookupsFailed, evidence: { lookupsFailed } };
  }

  async lift(hosts = this.#hosts.all): Promise<void> {
    const failed = await this.#hosts.sum(({ agent }) => agent.call('healDns', undefined), hosts);
    this.#failed += failed;
  }
}
