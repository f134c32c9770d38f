/** What selects the command of each node at its next start: its version, and whether it rejoins. */
import { resolve } from 'node:path';
import type { NodeView } from '../../core/context.ts';
import { BadInputError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import { isProject, isServer, type LoadedTarget } from '../../target/kinds.ts';
import {
  addressAt,
  layoutOf,
  type Rejoin,
  type ServerCommand,
  type ServerNode,
  type ServerTarget,
} from '../../target/server-target.ts';
import type { ClusterSpec } from '../deployment.ts';

export class NodeVersions {
  /** Oldest first. */
  readonly names: readonly string[];
  readonly isUpgrading: boolean;
  /** The nodes that differ between versions. The others stay at the first. */
  readonly #indices = new Map<NodeId, number>();
  readonly #rejoins = new Map<NodeId, Rejoin>();

  /** A run with upgrades starts at the oldest version; any other tests the newest. Throws `BadInputError`. */
  static of(spec: Pick<ClusterSpec, 'target' | 'needs' | 'nodes' | 'settings'>): NodeVersions {
    const { target, needs, nodes } = spec;
    const declared = isServer(target) ? (target.versions ?? []) : [];
    if (!needs.includes('process.upgrade')) return new NodeVersions(declared.slice(-1), []);
    if (!isServer(target)) return new NodeVersions(['previous', 'current'], nodes);
    const changing = isProject(target) ? target.upgradedNodes! : changingServers(target, spec);
    if (changing.length > 0) return new NodeVersions(declared, changing);
    const message = `every node is started in the same way in the versions ${declared.join(' and ')}`;
    throw new BadInputError('bad-option', `${message}, so there is nothing to upgrade`);
  }

  constructor(names: readonly string[], changing: readonly NodeId[]) {
    this.names = names;
    this.isUpgrading = changing.length > 0;
    for (const node of changing) this.#indices.set(node, 0);
  }

  /** By the index of the version. */
  commandsOf(target: ServerTarget, node: ServerNode): readonly ServerCommand[] {
    if (this.names.length === 0) return [target.command(node)];
    return this.names.map((version) => target.command({ ...node, version }));
  }

  indexOf(node: NodeId): number {
    return this.#indices.get(node) ?? 0;
  }

  nameOf(node: NodeId): string | undefined {
    return this.names[this.indexOf(node)];
  }

  onRejoin(node: NodeId, rejoin: Rejoin): void {
    this.#rejoins.set(node, rejoin);
  }

  /** Gives the node a `version` and a `rejoin` that are always up to date. */
  attachTo(node: ServerNode): ServerNode {
    Object.defineProperty(node, 'rejoin', { enumerable: true, get: () => this.#rejoins.get(node.id) });
    if (this.names.length === 0) return node;
    return Object.defineProperty(node, 'version', { enumerable: true, get: () => this.nameOf(node.id) });
  }

  /** False if there is no such version, or if it would be two away from that of another node. */
  canMove(node: NodeId, step: number): boolean {
    const next = this.indexOf(node) + step;
    const isNear = [...this.#indices].every(
      ([other, index]) => other === node || Math.abs(index - next) <= 1,
    );
    return this.#indices.has(node) && this.names[next] !== undefined && isNear;
  }

  /** Returns the change, as in `1.4 to 1.5`. */
  move(node: NodeId, step: number): string {
    const before = this.nameOf(node);
    this.#indices.set(node, this.indexOf(node) + step);
    return `${before} to ${this.nameOf(node)}`;
  }

  viewOf(node: NodeId): Pick<NodeView, 'version'> {
    const index = this.#indices.get(node);
    return index === undefined ? {} : { version: { index, count: this.names.length } };
  }
}

/** The nodes whose command depends on the version. Their addresses are not known yet, and do not matter. */
function changingServers(
  target: LoadedTarget<'server'>,
  { nodes: { length }, settings }: Pick<ClusterSpec, 'nodes' | 'settings'>,
): NodeId[] {
  const nodes = layoutOf(target, length).map((node, i) => addressAt(target, node, `127.0.0.${i + 1}`));
  const installFolder = resolve(target.install?.from ?? '');
  return nodes.flatMap((node) => {
    const commandOf = (version: string) =>
      target.command({ ...node, nodes, settings, installFolder, dataDirectory: '/', version });
    return new Set(target.versions!.map((each) => JSON.stringify(commandOf(each)))).size > 1 ? node.id : [];
  });
}
