/**
 * Makes the outgoing links of a program on `Env` slow and lossy. netem shapes packets if the kernel has it.
 * Otherwise, and for faults that TCP would hide (duplicates), fault proxies in the agent shape messages. The
 * node therefore always connects to its peers through the proxies.
 */
import type { LinkShape } from '../../../core/cluster.ts';
import { type ShapeCounts, sumOfCounts } from '../../../core/faults/shape-counts.ts';
import type { NodeId } from '../../../core/node.ts';
import type { Address } from '../../../env/real/dialler.ts';
import type { Resource } from '../cleanup/resources.ts';
import type { AgentSetup, ShapedBy } from '../protocol.ts';
import { ProxyNet } from '../proxy/proxy-net.ts';
import { Netem } from './netem.ts';

export class Shaper {
  readonly #node: NodeId;
  readonly #netem: Netem;
  readonly #proxies: ProxyNet;
  #hasNetem = false;

  constructor({ node, hosts, port, seed }: AgentSetup, willMake: (resource: Resource) => void) {
    this.#node = node;
    const others = new Map(Object.entries(hosts).filter(([other]) => other !== node));
    this.#netem = new Netem({ hosts: others, port, willMake });
    this.#proxies = new ProxyNet({
      links: [...others.keys()].map((to) => ({ from: node, to })),
      addressOf: (to) => ({ host: hosts[to]!, port }),
      seed,
    });
  }

  async prepare(): Promise<void> {
    await this.#proxies.listen();
    try {
      await this.#netem.prepare();
      this.#hasNetem = true;
    } catch {
      // No netem, no tc, or a foreign qdisc: the proxies do all shaping, and the evidence says so.
      await this.#netem.remove();
    }
  }

  /** The addresses at which the node reaches its peers. */
  get addresses(): Readonly<Record<NodeId, Address>> {
    return this.#proxies.addressesFor(this.#node);
  }

  async shape(to: readonly NodeId[], shape: LinkShape): Promise<ShapedBy> {
    const byKernel = this.#hasNetem && shape.duplicateRatio === undefined;
    const links = to.map((node) => ({ from: this.#node, to: node }));
    this.#proxies.shape(links, byKernel ? {} : shape);
    if (this.#hasNetem) await this.#netem.shape(to, byKernel ? shape : {});
    return byKernel ? 'netem' : 'proxy';
  }

  async unshape(): Promise<ShapeCounts> {
    return sumOfCounts([this.#proxies.endShapes(), await this.#netem.unshape()]);
  }

  async remove(): Promise<void> {
    await Promise.all([this.#proxies.close(), this.#netem.remove()]);
  }
}
