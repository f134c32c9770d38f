/**
 * Partition ownership by consistent hashing with virtual nodes. Each member has many positions on the ring,
 * derived from its name. A partition's owners (Dynamo's preference list) are the first N distinct members
 * clockwise from it. A membership change moves only the partitions next to that member's positions.
 *
 * Members join and leave one at a time, in steps agreed through Raft (`ring-machine.ts`). During a change, a
 * partition can have an old and a new group of owners, and quorums must hold in both. Each join assigns a new
 * replica id for version vectors, so a node that returns with an empty disk is not mistaken for its former
 * self.
 */
import { type Codec, hash3, hashString, type NodeId, wire } from '../../../src/index.ts';
import { PARTITIONS } from './merkle-tree.ts';

const { list, oneOf, record, uint } = wire;

/**
 * - `joining`: receives writes for its future partitions and catches up on them.
 * - `leaving`: still serves its partitions while the new owners catch up.
 * - `emptying`: owns nothing, but may still hold data that others lack.
 */
export type Phase = 'joining' | 'member' | 'leaving' | 'emptying';

export interface Member {
  /** Index in `env.nodes`. */
  readonly node: number;
  /** Identifies its writes in version vectors. Never reused. */
  readonly replicaId: number;
  readonly phase: Phase;
}

/** True if the node has been a member since the ring was bootstrapped. */
export function isBootstrapMember({ node, replicaId }: Member): boolean {
  return node === replicaId;
}

export interface RingState {
  /** Increases whenever ownership may have changed. */
  readonly epoch: number;
  readonly members: readonly Member[];
  /** The nodes that have received all partitions that they gain in the current change. */
  readonly ready: readonly number[];
  readonly nextReplicaId: number;
}

const member: Codec<Member> = record({
  node: uint,
  replicaId: uint,
  phase: oneOf<Phase>(['joining', 'member', 'leaving', 'emptying']),
});
export const ringState: Codec<RingState> = record({
  epoch: uint,
  members: list(member),
  ready: list(uint),
  nextReplicaId: uint,
});

/** Virtual nodes per member. More of them balance the load more evenly. */
const VNODES = 64;

export interface RingOptions {
  readonly nodes: readonly NodeId[];
  readonly replicas: number;
}

/** A set of owners within which a quorum is counted. */
export type OwnerGroup = readonly number[];

/** The state before the first ring is known. */
export const NO_RING: RingState = Object.freeze({ epoch: 0, members: [], ready: [], nextReplicaId: 0 });

export class Ring {
  readonly state: RingState;
  /** For each partition, one group, or two during a handoff. */
  readonly #groups: readonly (readonly OwnerGroup[])[];
  /** For each partition, the union of its groups. */
  readonly #owners: readonly (readonly number[])[];

  constructor(state: RingState, options: RingOptions) {
    this.state = state;
    const before = ownersAmong(state, ['member', 'leaving'], options);
    const isChanging = state.members.some(({ phase }) => phase === 'joining' || phase === 'leaving');
    const after = !isChanging ? before : ownersAmong(state, ['member', 'joining'], options);
    this.#groups = before.map((group, partition) => {
      const next = after[partition]!;
      return isSame(group, next) ? [group] : [group, next];
    });
    this.#owners = this.#groups.map((groups) => [...new Set(groups.flat())]);
  }

  get epoch(): number {
    return this.state.epoch;
  }

  memberAt(node: number): Member | undefined {
    return this.state.members.find((each) => each.node === node);
  }

  /** The nodes that coordinate requests. During a change, these are the old owners. */
  coordinatorsOf(partition: number): OwnerGroup {
    return this.#groups[partition]![0]!;
  }

  groupsOf(partition: number): readonly OwnerGroup[] {
    return this.#groups[partition]!;
  }

  ownersOf(partition: number): readonly number[] {
    return this.#owners[partition]!;
  }

  owns(node: number, partition: number): boolean {
    return this.#owners[partition]!.includes(node);
  }

  /** True if the node owns a partition that it did not own in `before`. */
  hasGained(node: number, before: Ring): boolean {
    return this.#owners.some((owners, partition) => owners.includes(node) && !before.owns(node, partition));
  }

  /** True if the node gains the partition in the current change. */
  gains(node: number, partition: number): boolean {
    return this.owns(node, partition) && !this.coordinatorsOf(partition).includes(node);
  }

  /** The nodes that gain partitions in the current change. */
  gainers(): number[] {
    const { members } = this.state;
    return members
      .map(({ node }) => node)
      .filter((node) => this.#owners.some((_, partition) => this.gains(node, partition)));
  }
}

function isSame(a: OwnerGroup, b: OwnerGroup): boolean {
  return a.length === b.length && a.every((node) => b.includes(node));
}

interface VirtualNode {
  readonly at: number;
  readonly node: number;
}

/** The owners of each partition, counting only members in the given phases. */
function ownersAmong(
  state: RingState,
  phases: readonly Phase[],
  { nodes, replicas }: RingOptions,
): OwnerGroup[] {
  const among = state.members.filter(({ phase }) => phases.includes(phase)).map(({ node }) => node);
  const vnodes = among.flatMap((node) => virtualNodesOf(node, nodes[node]!)).sort((a, b) => a.at - b.at);
  const count = Math.min(replicas, among.length);
  return Array.from({ length: PARTITIONS }, (_, partition) => ownersFrom(vnodes, partition, count));
}

function virtualNodesOf(node: number, name: NodeId): VirtualNode[] {
  return Array.from({ length: VNODES }, (_, i) => ({ at: hash3(hashString(name), i, 0) >>> 0, node }));
}

function ownersFrom(vnodes: readonly VirtualNode[], partition: number, count: number): number[] {
  const at = (partition * 0x1_0000_0000) / PARTITIONS;
  const first = vnodes.findIndex((vnode) => vnode.at >= at);
  const owners: number[] = [];
  for (let i = Math.max(0, first); owners.length < count; i++) {
    const { node } = vnodes[i % vnodes.length]!;
    if (!owners.includes(node)) owners.push(node);
  }
  return owners;
}
