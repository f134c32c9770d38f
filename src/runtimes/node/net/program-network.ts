/** What the network modules of one program share: its kernel, its open sockets and name resolution. */
import { isIP } from 'node:net';
import { SocketFiles } from '../fs/socket-files.ts';
import type { NodeHost } from '../host.ts';
import { addressOf, LOOPBACK } from './addresses.ts';
import { Kernel } from './kernel.ts';
import { SendQueue } from './send-queue.ts';

/** A socket that the kernel closes when its program ends. */
export interface OpenSocket {
  release(): void;
}

const LOOKUP_NS = 50_000;
const NETWORKS = new WeakMap<NodeHost, ProgramNetwork>();

export class ProgramNetwork {
  readonly host: NodeHost;
  readonly kernel: Kernel;
  readonly sends: SendQueue;
  readonly sockets = new Set<OpenSocket>();
  readonly #reportedHosts = new Set<string>();

  static of(host: NodeHost): ProgramNetwork {
    if (!NETWORKS.has(host)) NETWORKS.set(host, new ProgramNetwork(host));
    return NETWORKS.get(host)!;
  }

  private constructor(host: NodeHost) {
    this.host = host;
    this.kernel = Kernel.of(host.world, host.process.machine);
    this.sends = new SendQueue(host);
    host.onEnd((cause) => {
      this.sends.end(cause);
      for (const socket of this.sockets) socket.release();
      this.sockets.clear();
    });
  }

  get socketFiles(): SocketFiles {
    return new SocketFiles(this.host);
  }

  monotonicMs(): number {
    return this.kernel.machine.clock.monotonicMs(this.host.world.nowNs);
  }

  /** Completes a request in a later event, and keeps the program alive until then. */
  defer(fn: () => void, delayNs = 0): void {
    const handle = this.host.handle();
    this.host.later(delayNs, () => {
      handle.close();
      fn();
    });
  }

  /** Resolves a host name, after the delay of a lookup. */
  lookup(name: string, done: (address: string | undefined) => void): void {
    this.defer(() => done(this.#resolve(name)), LOOKUP_NS);
  }

  /** The host name of an address. */
  nameOf(address: string): string | undefined {
    return address === LOOPBACK || address === '::1' ? 'localhost' : this.kernel.route(address)?.machine.id;
  }

  #resolve(name: string): string | undefined {
    if (isIP(name) !== 0) return name;
    const wanted = name.toLowerCase().replace(/\.$/, '');
    if (wanted === 'localhost') return LOOPBACK;
    const { world } = this.host;
    if (wanted === this.kernel.machine.id.toLowerCase()) return this.kernel.address;
    const node = world.nodes.find((id) => id.toLowerCase() === wanted);
    if (node !== undefined) return addressOf(world.machine(node));
    this.reportUnknownHost(name);
    return undefined;
  }

  /** Programs often swallow connection errors, so the log says once why this host cannot be reached. */
  reportUnknownHost(name: string): void {
    if (this.#reportedHosts.has(name)) return;
    this.#reportedHosts.add(name);
    const known = `${this.host.world.nodes.join(', ')} and localhost`;
    this.host
      .builtin<NodeJS.Process>('process')
      .stderr.write(
        `faultline: ${JSON.stringify(name)} is not on the simulated network, which has only ${known}\n`,
      );
  }
}
