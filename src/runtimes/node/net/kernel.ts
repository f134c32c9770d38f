/**
 * The network stack of one simulated machine. It outlives the machine's programs and is never paused, so it
 * refuses connections to a dead program, accepts them for a paused one, and still sends what a killed one
 * had written.
 */
import type { NodeId } from '../../../core/node.ts';
import type { Random } from '../../../core/random.ts';
import type { SimEvent } from '../../../sim/event-queue.ts';
import type { Packet } from '../../../sim/network.ts';
import { type Machine, Process } from '../../../sim/process.ts';
import type { SimWorld } from '../../../sim/world.ts';
import { addressOf, covers, isLoopback, isWildcard, type SocketAddress, UNIX_PORT } from './addresses.ts';
import type { BindErrno } from './errors.ts';
import type { Acceptor, Endpoint } from './tcp.ts';

/** A packet that knows what happens when it arrives. No program code may run then. */
export interface KernelPacket extends Packet {
  arrive(): void;
}

export interface DatagramReceiver {
  receive(data: Buffer, from: SocketAddress): void;
}

const EPHEMERAL_FIRST = 32_768;
const EPHEMERAL_COUNT = 28_232;

/** The bound sockets of one protocol. */
export class PortTable<T> {
  readonly #ownAddress: string;
  readonly #bound = new Map<number, Map<string, T>>();
  #ephemeralCount = 0;

  constructor(ownAddress: string) {
    this.#ownAddress = ownAddress;
  }

  /** Port 0 selects a free port. `create` is called only if the address is available. */
  bind(
    { address, port: wanted }: SocketAddress,
    create: (at: SocketAddress) => T,
  ): SocketAddress | BindErrno {
    const isLocal = isWildcard(address) || isLoopback(address) || address === this.#ownAddress;
    if (wanted !== UNIX_PORT && !isLocal) return 'EADDRNOTAVAIL';
    const port = wanted === 0 ? this.ephemeralPort() : wanted;
    const sockets = this.#bound.get(port) ?? new Map<string, T>();
    for (const other of sockets.keys())
      if (covers(other, address) || covers(address, other)) return 'EADDRINUSE';
    this.#bound.set(port, sockets.set(address, create({ address, port })));
    return { address, port };
  }

  unbind({ address, port }: SocketAddress): void {
    const sockets = this.#bound.get(port);
    sockets?.delete(address);
    if (sockets?.size === 0) this.#bound.delete(port);
  }

  find({ address, port }: SocketAddress): T | undefined {
    for (const [bound, socket] of this.#bound.get(port) ?? []) if (covers(bound, address)) return socket;
    return undefined;
  }

  ephemeralPort(): number {
    for (;;) {
      const port = EPHEMERAL_FIRST + (this.#ephemeralCount++ % EPHEMERAL_COUNT);
      if (!this.#bound.has(port)) return port;
    }
  }
}

/** The kernels of each world, by address. */
const KERNELS = new WeakMap<SimWorld, Map<string, Kernel>>();

export class Kernel {
  readonly world: SimWorld;
  readonly machine: Machine;
  readonly address: string;
  readonly random: Random;
  /** TCP ports and Unix socket paths. */
  readonly listeners: PortTable<Acceptor>;
  readonly udp: PortTable<DatagramReceiver>;
  /** The endpoints that wait to retransmit a lost segment. */
  readonly backingOff = new Set<Endpoint>();
  /** Owns the kernel's events. It is not the machine's process, so no fault kills or pauses it. */
  readonly #process: Process;

  static of(world: SimWorld, machine: Machine): Kernel {
    let kernels = KERNELS.get(world);
    if (kernels === undefined) {
      const nodes = world.nodes.map((node) => new Kernel(world, world.machine(node)));
      kernels = new Map(nodes.map((kernel) => [kernel.address, kernel]));
      KERNELS.set(world, kernels);
    }
    const address = addressOf(machine);
    if (!kernels.has(address)) kernels.set(address, new Kernel(world, machine));
    return kernels.get(address)!;
  }

  private constructor(world: SimWorld, machine: Machine) {
    this.world = world;
    this.machine = machine;
    this.address = addressOf(machine);
    this.random = world.noise(`tcp ${machine.label}`);
    this.listeners = new PortTable(this.address);
    this.udp = new PortTable(this.address);
    this.#process = new Process(machine);
    this.#process.handler = { onMessage: (_: NodeId, packet: KernelPacket) => packet.arrive() };
  }

  /** The kernel that owns `address`, as seen from this machine. */
  route(address: string): Kernel | undefined {
    return isLoopback(address) ? this : KERNELS.get(this.world)!.get(address);
  }

  /** The source address of packets for `destination`. */
  sourceFor(destination: string): string {
    if (!isLoopback(destination)) return this.address;
    return destination === '::1' ? destination : '127.0.0.1';
  }

  /** Returns the arrival time, or LOST. */
  transmit(to: Kernel, packet: KernelPacket): number {
    return this.world.transmit(this.machine, to.#process, packet);
  }

  /** Whether a probe and its response get through. A cut link counts the probe as blocked. */
  probe(to: Kernel): boolean {
    if (to === this) return true;
    const links = [this.world.link(this.machine, to.machine), this.world.link(to.machine, this.machine)];
    const cut = links.find((link) => link.cut);
    if (cut !== undefined) cut.stopped++;
    return cut === undefined;
  }

  after(delayMs: number, fn: () => void): SimEvent {
    return this.world.callLater(this.#process, Math.ceil(delayMs * 1e6), fn, Math.ceil(delayMs));
  }
}

/** The time of the latest pending retransmission that a program may be waiting for, or 0. */
export function lastRetransmissionNs(world: SimWorld): number {
  let lastNs = 0;
  for (const kernel of KERNELS.get(world)?.values() ?? [])
    for (const endpoint of kernel.backingOff) lastNs = Math.max(lastNs, endpoint.awaitedRetransmissionNs);
  return lastNs;
}

/** Whether other machines can connect to this TCP port. */
export function isListening(world: SimWorld, machine: Machine, port: number): boolean {
  const kernel = Kernel.of(world, machine);
  return kernel.listeners.find({ address: kernel.address, port }) !== undefined;
}
