/** The network faults of one node, as its agent or its sidecar injects them. */
import type { Capability } from '../../../core/cluster.ts';
import type { Resource } from '../cleanup/resources.ts';
import { Interceptor } from '../links/interceptor.ts';
import type { Handlers } from '../protocol.ts';
import { Blackout } from './blackout.ts';
import { ConnectionFilter } from './connection-filter.ts';
import { DnsFilter } from './dns-filter.ts';
import { Firewall } from './firewall.ts';
import { peerSockets } from './observed-calls.ts';
import { PacketShaper } from './packet-shaper.ts';
import type { NetworkCalls, NetworkSetup, Peers, SocketCalls } from './protocol.ts';
import { RuleSet } from './rule-set.ts';
import { readSockets } from './sockets.ts';
import { Traffic } from './traffic.ts';

/** Nothing is created for a fault that the run does not inject. */
export class NodeNetwork {
  readonly firewall: Firewall;
  readonly shaper: PacketShaper;
  readonly connections: ConnectionFilter;
  readonly dns: DnsFilter;
  readonly interceptor: Interceptor;
  readonly #traffic: Traffic;
  readonly #blackout: Blackout;
  readonly #tracking: RuleSet;
  readonly #setup: NetworkSetup;
  #last: Promise<unknown> = Promise.resolve();

  constructor(setup: NetworkSetup, willMake: (resource: Resource) => void) {
    const traffic = new Traffic(setup);
    const owner = { id: setup.id, willMake };
    this.#setup = setup;
    this.#traffic = traffic;
    this.firewall = new Firewall(traffic, owner, setup.envPort);
    this.shaper = new PacketShaper(traffic, owner);
    this.connections = new ConnectionFilter(traffic, owner);
    this.dns = new DnsFilter(owner);
    this.interceptor = new Interceptor(traffic, owner);
    this.#blackout = new Blackout(traffic, owner);
    this.#tracking = new RuleSet('track', owner);
  }

  /** Throws a `FaultlineError` if this machine cannot inject a fault that the run needs. */
  prepare(): Promise<void> {
    const { needs, envPort, clientPorts, isPod } = this.#setup;
    const has = (...any: Capability[]): boolean => any.some((need) => needs.includes(need));
    return this.inTurn(async () => {
      if (has('net.partition')) await this.firewall.prepare();
      // The links between programs on `Env` have a shaper of their own, which needs no iptables.
      if (has('net.shape') && envPort === undefined) await this.shaper.prepare();
      if (has('net.reset', 'net.drop')) await this.connections.prepare();
      if (has('net.dns')) await this.dns.prepare();
      // The kernel tracks connections only while a rule asks for it, and must see who opens each.
      if (isPod ? has('net.shape') : has('net.clients', 'disk.power-failure') && clientPorts === undefined)
        await this.#tracking.replace({ in: ['-m conntrack --ctstate NEW -j RETURN'], out: [] });
    });
  }

  /** Runs one change at a time: nemeses and the lease act concurrently, and a change takes several steps. */
  inTurn<T>(change: () => Promise<T>): Promise<T> {
    const result = this.#last.then(change);
    this.#last = result.catch(() => {});
    return result;
  }

  /** The active faults move to the new addresses. Each set of rules is replaced atomically. */
  setPeers(peers: Peers): Promise<void> {
    return this.inTurn(async () => {
      this.#traffic.peers = peers;
      await Promise.all([this.firewall.refresh(), this.shaper.refresh(), this.connections.refresh()]);
    });
  }

  get peers(): Peers {
    return this.#traffic.peers;
  }

  /** Resolves to false on a machine without iptables, where a power failure closes connections. */
  powerOff(): Promise<boolean> {
    return this.inTurn(() => this.#blackout.begin()).then(
      () => true,
      () => false,
    );
  }

  powerOn(): Promise<void> {
    return this.inTurn(() => this.#blackout.end());
  }

  heal(): Promise<void> {
    const { firewall, shaper, connections, dns } = this;
    this.interceptor.heal();
    return this.inTurn(async () => {
      const ofConnections = connections.stopResets().then(() => connections.stopDrops());
      await Promise.all([firewall.mend(), shaper.unshape(), ofConnections, dns.heal(), this.#blackout.end()]);
    });
  }

  async remove(): Promise<void> {
    const all = [this.firewall, this.shaper, this.connections, this.dns, this.#blackout, this.#tracking];
    await this.inTurn(() => Promise.allSettled([...all, this.interceptor].map((each) => each.remove())));
  }
}

export function networkHandlers(network: () => NodeNetwork): Handlers<NetworkCalls & SocketCalls> {
  const query = <T>(act: (own: NodeNetwork) => Promise<T>) => network().inTurn(() => act(network()));
  const change = (act: (own: NodeNetwork) => Promise<void>) => query(act).then(() => null);
  return {
    cut: (flows) => change(({ firewall }) => firewall.cut(flows)),
    restore: () => query(({ firewall }) => firewall.mend()),
    shape: (request) => query(({ shaper }) => shaper.shape(request)),
    unshape: () => query(({ shaper }) => shaper.unshape()),
    connections: (flows) => query(({ connections }) => connections.connections(flows)),
    peerSockets: async () => peerSockets(await readSockets(), network().peers),
    reset: (all) => query(({ connections }) => connections.reset(all)),
    resetResponses: (flows) => change(({ connections }) => connections.resetResponses(flows)),
    stopResets: () => query(({ connections }) => connections.stopResets()),
    drop: (all) =>
      change(async ({ connections, interceptor }) => {
        await connections.drop(all);
        interceptor.dropHeld(all);
      }),
    stopDrops: () => change(({ connections }) => connections.stopDrops()),
    failDns: (failure) => change(({ dns }) => dns.fail(failure)),
    healDns: () => query(({ dns }) => dns.heal()),
  };
}
