/** What the network modules of one program share: its network stack, its send queue and name resolution. */
import { isIP } from 'node:net';
import type { DnsFailure } from '../../../core/cluster.ts';
import { noteLine } from '../../../core/harness-lines.ts';
import { SocketFiles } from '../../../sim/kernel/fs/socket-files.ts';
import { LOOPBACK } from '../../../sim/kernel/net/addresses.ts';
import { DNS_ATTEMPTS, DNS_TIMEOUT_NS, type LookupLimits } from '../../../sim/kernel/net/resolver.ts';
import type { NetworkStack } from '../../../sim/kernel/net/stack.ts';
import { canonicalName } from '../../../sim/kernel/net/topology.ts';
import { vfsOf } from '../fs/vfs.ts';
import type { NodeHost } from '../host.ts';
import { SendQueue } from './send-queue.ts';

const LOOKUP_NS = 50_000;
const NETWORKS = new WeakMap<NodeHost, ProgramNetwork>();

export class ProgramNetwork {
  readonly host: NodeHost;
  readonly stack: NetworkStack;
  readonly sends: SendQueue;
  readonly #reportedHosts = new Set<string>();

  static of(host: NodeHost): ProgramNetwork {
    if (!NETWORKS.has(host)) NETWORKS.set(host, new ProgramNetwork(host));
    return NETWORKS.get(host)!;
  }

  private constructor(host: NodeHost) {
    this.host = host;
    this.stack = host.kernel.network.stackOf(host.process.machine);
    this.sends = new SendQueue(host);
    host.onEnd((cause) => this.sends.end(cause));
  }

  get socketFiles(): SocketFiles {
    return new SocketFiles(vfsOf(this.host));
  }

  monotonicMs(): number {
    return this.stack.machine.clock.monotonicMs(this.host.world.nowNs);
  }

  /** Completes a request in a later event, and keeps the program alive until then. */
  defer(fn: () => void, delayNs = 0): void {
    const handle = this.host.handle();
    this.host.later(delayNs, () => {
      handle.close();
      fn();
    });
  }

  /** Resolves a host name, after the delay of a lookup. `failure` says why there is no address. */
  lookup(
    name: string,
    done: (addresses: readonly string[], failure: DnsFailure) => void,
    { attempts = DNS_ATTEMPTS, timeoutNs = DNS_TIMEOUT_NS }: LookupLimits = {},
  ): void {
    const local = this.#resolveLocally(name);
    const failure = local === undefined ? this.stack.resolver.query(this.host.world.nowNs, timeoutNs) : null;
    if (failure === null)
      this.defer(() => done(local ? [local] : this.#resolve(name), 'nxdomain'), LOOKUP_NS);
    else if (failure !== 'timeout') this.defer(() => done([], failure), LOOKUP_NS);
    else if (attempts === 1) this.defer(() => done([], failure), timeoutNs);
    else this.defer(() => this.lookup(name, done, { attempts: attempts - 1, timeoutNs }), timeoutNs);
  }

  /** The host name of an address. */
  nameOf(address: string): string | undefined {
    return address === LOOPBACK || address === '::1' ? 'localhost' : this.stack.route(address)?.machine.id;
  }

  /** What needs no name server: an address, or a name in `/etc/hosts`. */
  #resolveLocally(name: string): string | undefined {
    if (isIP(name) !== 0) return name;
    const wanted = canonicalName(name);
    if (wanted === 'localhost') return LOOPBACK;
    return wanted === this.stack.machine.id.toLowerCase() ? this.stack.address : undefined;
  }

  #resolve(name: string): string[] {
    const addresses = this.stack.nameServer.addressesOf(name);
    if (addresses.length === 0) this.reportUnknownHost(name);
    return addresses;
  }

  /** Programs often swallow connection errors, so the log says once why this host cannot be reached. */
  reportUnknownHost(name: string): void {
    if (this.#reportedHosts.has(name)) return;
    this.#reportedHosts.add(name);
    const known = `${this.host.world.nodes.join(', ')} and localhost`;
    this.host
      .builtin<NodeJS.Process>('process')
      .stderr.write(
        noteLine(`${JSON.stringify(name)} is not on the simulated network, which has only ${known}\n`),
      );
  }
}
