/**
 * Who keeps which partition: consistent hashing with virtual nodes. Every member stands on the ring at many
 * places that follow from its name; the owners of a partition are the first members that one meets from the
 * partition's own place on. When a member comes or goes, only the partitions at its places change hands.
 *
 * Members come and go one at a time, in steps on which all agree (`ring-machine.ts`). While a node joins or
 * leaves, a partition may have two groups of owners, those before the change and those after it, and
 * whatever must be known to most owners must be known to most of either group. Each join gives the node a
 * new number, by which version vectors know its writes: whoever comes back, maybe with an empty disk, is
 * not taken for who it was.
 */
import { type Codec, hash3, hashString, type NodeId, wire } from '../../../src/index.ts';
import { PARTITIONS } from './tree.ts';

const { list, oneOf, record, uint } = wire;

/**
 * `joining`: it keeps its partitions too, and gets what it lacks of them. `leaving`: it still has all its
 * duties, and others get its partitions. `emptying`: it has none any more, but things that others may lack.
 */
export type Phase = 'joining' | 'member' | 'leaving' | 'emptying';

export interface Member {
  /** Place of the node in `env.nodes`. */
  readonly node: number;
  /** By which its writes are known; never given twice. */
  readonly number: number;
  readonly phase: Phase;
}

/** Whether the node has been a member from the beginning. */
export function isFounder({ node, number }: Member): boolean {
  return node === number;
}

export interface RingState {
  /** Rises whenever owners may be others. */
  readonly epoch: number;
  readonly members: readonly Member[];
  /** Nodes that have all of the partitions that they get by the change under way. */
  readonly ready: readonly number[];
  readonly nextNumber: number;
}

const member: Codec<Member> = record({
  node: uint,
  number: uint,
  phase: oneOf<Phase>(['joining', 'member', 'leaving', 'emptying']),
});
export const ringState: Codec<RingState> = record({
  epoch: uint,
  members: list(member),
  ready: list(uint),
  nextNumber: uint,
});

/** Places of each member on the ring: the more, the more even are their shares. */
const PLACES = 64;

export interface RingOptions {
  readonly nodes: readonly NodeId[];
  readonly copies: number;
}

/** Owners of a partition that must agree among themselves. */
export type Group = readonly number[];

/** Before anybody knows better. */
export const NO_RING: RingState = Object.freeze({ epoch: 0, members: [], ready: [], nextNumber: 0 });

export class Ring {
  readonly state: RingState;
  /** By partition: one group, or two while it changes hands. */
  readonly #groups: readonly (readonly Group[])[];
  /** By partition: all who keep it. */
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

  /** Those who take requests: the owners before a change, as long as it is under way. */
  takersOf(partition: number): Group {
    return this.#groups[partition]![0]!;
  }

  groupsOf(partition: number): readonly Group[] {
    return this.#groups[partition]!;
  }

  ownersOf(partition: number): readonly number[] {
    return this.#owners[partition]!;
  }

  owns(node: number, partition: number): boolean {
    return this.#owners[partition]!.includes(node);
  }

  /** Whether the node keeps a partition that it did not keep before. */
  hasMore(node: number, before: Ring): boolean {
    return this.#owners.some((owners, partition) => owners.includes(node) && !before.owns(node, partition));
  }

  /** Whether the node gets the partition by the change under way. */
  gains(node: number, partition: number): boolean {
    return this.owns(node, partition) && !this.takersOf(partition).includes(node);
  }

  /** Nodes that get partitions by the change under way. */
  gainers(): number[] {
    const { members } = this.state;
    return members
      .map(({ node }) => node)
      .filter((node) => this.#owners.some((_, partition) => this.gains(node, partition)));
  }
}

function isSame(a: Group, b: Group): boolean {
  return a.length === b.length && a.every((node) => b.includes(node));
}

interface Place {
  readonly at: number;
  readonly node: number;
}

/** By partition, as if only members in these phases were there. */
function ownersAmong(state: RingState, phases: readonly Phase[], { nodes, copies }: RingOptions): Group[] {
  const among = state.members.filter(({ phase }) => phases.includes(phase)).map(({ node }) => node);
  const places = among.flatMap((node) => placesOf(node, nodes[node]!)).sort((a, b) => a.at - b.at);
  const count = Math.min(copies, among.length);
  return Array.from({ length: PARTITIONS }, (_, partition) => ownersFrom(places, partition, count));
}

function placesOf(node: number, name: NodeId): Place[] {
  return Array.from({ length: PLACES }, (_, i) => ({ at: hash3(hashString(name), i, 0) >>> 0, node }));
}

function ownersFrom(places: readonly Place[], partition: number, count: number): number[] {
  const at = (partition * 0x1_0000_0000) / PARTITIONS;
  const first = places.findIndex((place) => place.at >= at);
  const owners: number[] = [];
  for (let i = Math.max(0, first); owners.length < count; i++) {
    const { node } = places[i % places.length]!;
    if (!owners.includes(node)) owners.push(node);
  }
  return owners;
}
