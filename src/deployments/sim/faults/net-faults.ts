/** Cuts and shapes the links of the simulated world, including those of clients that do not exist yet. */
import { CLIENTS, type Effect, type Link, type LinkShape, type NetFaults } from '../../../core/cluster.ts';
import { shapeEffect, sumOfCounts } from '../../../core/faults/shape-counts.ts';
import type { NodeId } from '../../../core/node.ts';
import type { Link as SimLink } from '../../../sim/network.ts';
import type { Machine } from '../../../sim/process.ts';
import type { SimWorld } from '../../../sim/world.ts';

/** A fault of the links between the clients and one node, in one direction. */
interface ClientRule {
  readonly kind: 'cut' | 'shape';
  readonly link: Link;
  apply(link: SimLink): void;
}

export class SimNetFaults implements NetFaults {
  readonly #world: SimWorld;
  readonly #cut = new Set<SimLink>();
  readonly #shaped = new Set<SimLink>();
  #clientRules: ClientRule[] = [];

  constructor(world: SimWorld) {
    this.#world = world;
    world.onClient = (client) => {
      for (const { link, apply } of this.#clientRules) apply(this.#find(link, client));
    };
  }

  #find({ from, to }: Link, client?: Machine): SimLink {
    const machineOf = (id: NodeId): Machine => (id === CLIENTS ? client! : this.#world.machine(id));
    return this.#world.link(machineOf(from), machineOf(to));
  }

  #add(rule: ClientRule): void {
    const { link, apply } = rule;
    if (link.from !== CLIENTS && link.to !== CLIENTS) {
      apply(this.#find(link));
      return;
    }
    this.#clientRules.push(rule);
    for (const client of this.#world.clients) apply(this.#find(link, client));
  }

  /** Proof comes with the heal: a cut that nothing ran into had no effect. */
  cut(links: readonly Link[]): Effect {
    for (const link of links) {
      const apply = (found: SimLink): void => {
        found.sever(this.#world.nowNs, link.port);
        this.#cut.add(found);
      };
      this.#add({ kind: 'cut', link, apply });
    }
    return { count: 0, evidence: { links: links.length } };
  }

  heal(): Effect {
    let stopped = 0;
    for (const link of this.#cut) stopped += this.#world.heal(link);
    this.#cut.clear();
    this.#clientRules = this.#clientRules.filter(({ kind }) => kind !== 'cut');
    return { count: stopped, evidence: { messagesStopped: stopped } };
  }

  /** @deprecated Use `heal`. */
  mend(): Effect {
    return this.heal();
  }

  shape(links: readonly Link[], shape: LinkShape): Effect {
    for (const link of links) {
      const apply = (found: SimLink): void => {
        found.shape(shape, link.port);
        this.#shaped.add(found);
      };
      this.#add({ kind: 'shape', link, apply });
    }
    return { count: 0, evidence: { links: links.length } };
  }

  unshape(): Effect {
    const counts = [...this.#shaped].map((link) => link.unshape());
    this.#shaped.clear();
    this.#clientRules = this.#clientRules.filter(({ kind }) => kind !== 'shape');
    return shapeEffect(sumOfCounts(counts));
  }
}
