/** Finds out what has an address outside a project, and whether `share` names it. */
import { isIP, isIPv6, SocketAddress } from 'node:net';
import type { NodeId } from '../../core/node.ts';
import type { Destination } from '../project/egress.ts';

const REMEMBER_MS = 5000;

export interface HostLookups {
  /** The host names and addresses in `share`. */
  readonly sharedHosts: readonly string[];
  /** Whether the name has this address, as the pod resolves it. */
  resolvesTo(pod: NodeId, name: string, address: string): Promise<boolean>;
  containerNameAt(address: string): Promise<string | undefined>;
}

export class OutsideHosts {
  readonly #lookups: HostLookups;
  /** An address stays shared, so that a later DNS fault does not get it blocked. */
  readonly #shared: Set<string>;
  readonly #found = new Map<string, Promise<Destination>>();

  constructor(lookups: HostLookups) {
    this.#lookups = lookups;
    this.#shared = new Set(lookups.sharedHosts.filter(isIP).map(canonicalAddress));
  }

  locate(pod: NodeId, address: string): Promise<Destination> {
    const key = `${pod} ${address}`;
    if (!this.#found.has(key)) {
      this.#found.set(key, this.#lookUp(pod, address));
      setTimeout(() => this.#found.delete(key), REMEMBER_MS).unref();
    }
    return this.#found.get(key)!;
  }

  /** A failed look-up leaves the decision to the setting `egress`. */
  async #lookUp(pod: NodeId, address: string): Promise<Destination> {
    const names = this.#shared.has(address) ? [] : this.#lookups.sharedHosts.filter((host) => !isIP(host));
    const matches = names.map((name) => this.#lookups.resolvesTo(pod, name, address).catch(() => false));
    if ((await Promise.all(matches)).includes(true)) this.#shared.add(address);
    const container = await this.#lookups.containerNameAt(address).catch(() => undefined);
    return {
      kind: this.#shared.has(address) ? 'shared' : 'outside',
      share: address,
      ...(container !== undefined && { owner: `the container ${container}` }),
    };
  }
}

function canonicalAddress(address: string): string {
  return isIPv6(address) ? new SocketAddress({ address, family: 'ipv6' }).address : address;
}
