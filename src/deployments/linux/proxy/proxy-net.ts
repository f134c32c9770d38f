/**
 * One fault proxy for each direction between two nodes. All traffic between nodes passes through them, so
 * network faults need no privileges.
 */
import type { Effect, Link, LinkShape, NetFaults } from '../../../core/cluster.ts';
import { assert } from '../../../core/errors.ts';
import { type ShapeCounts, shapeEffect, sumOfCounts } from '../../../core/faults/shape-counts.ts';
import type { NodeId } from '../../../core/node.ts';
import { KeyedRandom } from '../../../core/random.ts';
import type { Address, AddressBook } from '../../../env/real/dialler.ts';
import { LinkProxy } from './link-proxy.ts';

interface Proxied {
  readonly link: Link;
  readonly proxy: LinkProxy;
  address: Address | null;
}

export interface ProxyNetOptions {
  readonly links: readonly Link[];
  /** A node's real address, while it is up. */
  readonly addressOf: AddressBook;
  readonly seed: number;
}

/** All links between these nodes. */
export function linksBetween(nodes: readonly NodeId[]): Link[] {
  return nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));
}

export class ProxyNet implements NetFaults {
  readonly #proxied: Proxied[] = [];

  constructor({ links, addressOf, seed }: ProxyNetOptions) {
    for (const link of links) {
      const random = new KeyedRandom(seed, `link ${link.from}>${link.to}`);
      const proxy = new LinkProxy(() => addressOf(link.to), random);
      this.#proxied.push({ link, proxy, address: null });
    }
  }

  async listen(): Promise<void> {
    await Promise.all(
      this.#proxied.map(async (each) => {
        each.address = await each.proxy.listen();
      }),
    );
  }

  /** The proxy addresses at which a node reaches its peers. */
  addressesFor(node: NodeId): Record<NodeId, Address> {
    const own = this.#proxied.filter(({ link }) => link.from === node);
    return Object.fromEntries(own.map(({ link, address }) => [link.to, address!]));
  }

  /** Sets the link's base latency. */
  place(link: Link, distanceMs: number): void {
    for (const proxy of this.#of([link])) proxy.state.distanceMs = distanceMs;
  }

  /** The proof comes with the heal: a cut that dropped nothing had no effect. */
  cut(links: readonly Link[]): Effect {
    for (const proxy of this.#of(links)) proxy.cut();
    return { count: 0, evidence: { links: links.length } };
  }

  /** Messages dropped by the current cuts. */
  get stopped(): number {
    return this.#proxied.reduce((sum, { proxy }) => sum + (proxy.state.cut ? proxy.state.dropped : 0), 0);
  }

  /** Messages delayed by the current shapes. */
  get delayed(): number {
    return this.#proxied.reduce((sum, { proxy }) => sum + proxy.state.delayed, 0);
  }

  heal(): Effect {
    const messagesStopped = this.#proxied.reduce((sum, { proxy }) => sum + proxy.mend(), 0);
    return { count: messagesStopped, evidence: { messagesStopped } };
  }

  /** @deprecated Use `heal`. */
  mend(): Effect {
    return this.heal();
  }

  shape(links: readonly Link[], shape: LinkShape): Effect {
    for (const proxy of this.#of(links)) proxy.shape(shape);
    return { count: 0, evidence: { links: links.length, via: 'proxy' } };
  }

  unshape(): Effect {
    return shapeEffect(this.endShapes());
  }

  endShapes(): ShapeCounts {
    return sumOfCounts(this.#proxied.map(({ proxy }) => proxy.unshape()));
  }

  reset(links: readonly Link[]): Effect {
    const connections = this.#of(links).reduce((sum, proxy) => sum + proxy.reset(), 0);
    return { count: connections, evidence: { connectionsReset: connections } };
  }

  async close(): Promise<void> {
    await Promise.all(this.#proxied.map(({ proxy }) => proxy.close()));
  }

  #of(links: readonly Link[]): LinkProxy[] {
    return links.map(({ from, to }) => {
      const found = this.#proxied.find(({ link }) => link.from === from && link.to === to);
      assert(found !== undefined, `there is no link ${from}>${to}`);
      return found.proxy;
    });
  }
}
