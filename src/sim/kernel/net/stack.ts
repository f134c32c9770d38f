/**
 * The network stack of one simulated machine. It outlives the machine's programs and is never paused, so it
 * refuses connections to a dead program, accepts them for a paused one, and still sends what a killed one
 * had written. Only a power failure silences it, and makes it forget its connections.
 */
import type { NodeId } from '../../../core/node.ts';
import type { Random } from '../../../core/random.ts';
import type { SimEvent } from '../../event-queue.ts';
import { LOST, type Packet } from '../../network.ts';
import { type Machine, Process } from '../../process.ts';
import type { SimWorld } from '../../world.ts';
import { addressOf, isLoopback, type SocketAddress } from './addresses.ts';
import type { ListenerGroup } from './listener-group.ts';
import { Middlebox } from './middlebox.ts';
import { isNameServer, NameServer } from './name-server.ts';
import { PortTable } from './port-table.ts';
import { Resolver } from './resolver.ts';
import type { Acceptor, Endpoint } from './tcp.ts';
import { TcpPorts } from './tcp-ports.ts';
import { type ContainerNames, Topology } from './topology.ts';

const NO_CONTAINERS: ReadonlyMap<Machine, ContainerNames> = new Map();

/** A packet that knows what happens when it arrives. No program code may run then. */
export interface KernelPacket extends Packet {
  arrive(): void;
}

export interface DatagramReceiver {
  /** False if the socket is connected to another sender. */
  receive(data: Uint8Array, from: SocketAddress): boolean;
}

export class NetworkStack {
  readonly world: SimWorld;
  readonly machine: Machine;
  readonly address: string;
  readonly random: Random;
  /** TCP ports and Unix socket paths. */
  readonly listeners: PortTable<ListenerGroup>;
  readonly tcpPorts: TcpPorts = new TcpPorts(() => this.world.nowNs);
  readonly udp: PortTable<DatagramReceiver>;
  /** The endpoints that wait to retransmit a lost segment. */
  readonly backingOff = new Set<Endpoint>();
  readonly middlebox: Middlebox;
  readonly topology: Topology;
  readonly resolver = new Resolver();
  readonly nameServer: NameServer;
  /** Owns the kernel's events. It is not the machine's process, so no fault kills or pauses it. */
  readonly #process: Process;
  readonly #stacks: ReadonlyMap<string, NetworkStack>;

  constructor(
    world: SimWorld,
    machine: Machine,
    stacks: ReadonlyMap<string, NetworkStack>,
    { middlebox, topology }: Network,
  ) {
    this.topology = topology;
    this.middlebox = middlebox;
    this.#stacks = stacks;
    this.world = world;
    this.machine = machine;
    this.address = addressOf(machine);
    world.actions?.add(machine.id, { kind: 'address', address: this.address }, []);
    this.random = world.noise(`tcp ${machine.label}`);
    this.nameServer = new NameServer(this);
    this.listeners = new PortTable(this.address);
    this.udp = new PortTable(this.address);
    this.#process = new Process(machine);
    this.#process.handler = {
      onMessage: (_: NodeId, packet: KernelPacket) => this.#run(() => packet.arrive()),
    };
    machine.onPowerOff = () => {
      for (const endpoint of this.#endpoints()) endpoint.vanish();
      this.tcpPorts.clear();
    };
  }

  #endpoints(): Endpoint[] {
    return [...this.middlebox.endpoints].filter(({ machine }) => machine === this.machine);
  }

  /** Closes the connections to `peer` that its programs have opened or written to since then. */
  disconnect(peer: Machine, sinceNs: number): void {
    for (const endpoint of this.#endpoints())
      if (endpoint.peerMachine === peer && endpoint.lastUsedNs >= sinceNs) endpoint.disconnect();
  }

  /** False for a container that has only loopback. */
  get hasNetwork(): boolean {
    return this.topology.hasNetwork(this.machine);
  }

  /** The stack that owns `address`, as seen from this machine. Packets for another network's are lost. */
  route(address: string): NetworkStack | undefined {
    if (isLoopback(address)) return this;
    const owner = this.#stacks.get(address);
    return owner?.hasNetwork && this.hasNetwork ? owner : undefined;
  }

  /** The stack that has the Unix socket `at`. */
  hostOf({ host }: SocketAddress): NetworkStack {
    return host === undefined ? this : this.#stacks.get(host)!;
  }

  sharesNetwork(other: NetworkStack): boolean {
    return this.topology.connects(this.machine, other.machine);
  }

  /** What accepts the connections to a local address. */
  acceptorAt(at: SocketAddress): Acceptor | undefined {
    return isNameServer(at) ? this.nameServer : this.listeners.find(at);
  }

  /** The source address of packets for `destination`. */
  sourceFor(destination: string): string {
    if (!isLoopback(destination)) return this.address;
    return destination === '::1' ? destination : '127.0.0.1';
  }

  /** Returns the arrival time, or LOST. */
  transmit(to: NetworkStack, packet: KernelPacket): number {
    if (this.machine.power === 'off' || !this.sharesNetwork(to)) return LOST;
    return this.world.transmit(this.machine, to.#process, packet);
  }

  /** Receives a packet that crosses no network, so that no fault can lose it. Returns the arrival time. */
  loopBack(packet: KernelPacket): number {
    return this.world.transmit(this.machine, this.#process, packet);
  }

  /** Whether a probe and its response get through. A cut link counts the probe as blocked. */
  probe(to: NetworkStack, ports: readonly number[]): boolean {
    if (to === this) return true;
    if (to.machine.power === 'off' || !this.sharesNetwork(to)) return false;
    const links = [this.world.link(this.machine, to.machine), this.world.link(to.machine, this.machine)];
    const cut = links.find((link) => link.blocks(ports));
    if (cut !== undefined) cut.stopped++;
    return cut === undefined;
  }

  after(delayMs: number, fn: () => void): SimEvent {
    return this.world.callLater(
      this.#process,
      Math.ceil(delayMs * 1e6),
      () => this.#run(fn),
      Math.ceil(delayMs),
    );
  }

  #run(event: () => void): void {
    this.world.selfCheck.guard('the simulated network', event);
  }
}

/** The stacks of one world. */
export class Network {
  readonly middlebox = new Middlebox();
  readonly topology: Topology;
  readonly #world: SimWorld;
  /** By address. */
  readonly #stacks = new Map<string, NetworkStack>();

  constructor(world: SimWorld, containers = (): ReadonlyMap<Machine, ContainerNames> => NO_CONTAINERS) {
    this.topology = new Topology(world, containers);
    this.#world = world;
    for (const node of world.nodes) this.stackOf(world.machine(node));
  }

  stackOf(machine: Machine): NetworkStack {
    const address = addressOf(machine);
    const stack = this.#stacks.get(address) ?? new NetworkStack(this.#world, machine, this.#stacks, this);
    this.#stacks.set(address, stack);
    return stack;
  }

  /** The time of the latest pending retransmission that a program may be waiting for, or 0. */
  get lastRetransmissionNs(): number {
    let lastNs = 0;
    for (const stack of this.#stacks.values()) {
      for (const endpoint of stack.backingOff) lastNs = Math.max(lastNs, endpoint.awaitedRetransmissionNs);
      lastNs = Math.max(lastNs, stack.resolver.silentUntilNs);
    }
    return lastNs;
  }

  /** Whether other machines can connect to this TCP port. */
  isListening(machine: Machine, port: number): boolean {
    const { listeners, address } = this.stackOf(machine);
    return listeners.find({ address, port }) !== undefined;
  }

  /** Whether the machine itself can connect to this TCP port as `localhost`. */
  isListeningLocally(machine: Machine, port: number): boolean {
    const { listeners } = this.stackOf(machine);
    return ['127.0.0.1', '::1'].some((address) => listeners.find({ address, port }) !== undefined);
  }
}
