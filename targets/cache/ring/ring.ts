/**
 * Consistent hashing with virtual nodes and bounded loads (Mirrokni, Thorup and Zadimoghaddam, "Consistent
 * hashing with bounded loads", SODA 2018). Keys hash to slots, and a slot belongs to the first member
 * clockwise with spare capacity. No member gets more than 25% above the average, and a membership change
 * moves few slots besides that member's.
 *
 * The ring is a function of the member list. It affects only performance, because any cache can serve any
 * key.
 */
import { hash3, hashString, type NodeId } from '../../../src/index.ts';

export const SLOTS = 1024;
const VNODES = 64;
const EXCESS_RATIO = 0.25;

interface VirtualNode {
  readonly at: number;
  readonly node: number;
}

export class Ring {
  /** Node indexes, in ascending order. */
  readonly members: readonly number[];
  readonly digest: number;
  readonly #vnodes: readonly VirtualNode[];
  /** Indexed by slot. */
  readonly #owners: readonly number[];

  constructor(members: readonly number[], names: readonly NodeId[]) {
    this.members = members;
    this.digest = digestOf(members);
    this.#vnodes = members.flatMap((node) => virtualNodesOf(node, names[node]!)).sort(byPosition);
    this.#owners = members.length === 0 ? [] : this.#assign();
  }

  #assign(): number[] {
    const capacityMax = Math.ceil(((1 + EXCESS_RATIO) * SLOTS) / this.members.length);
    const capacity = new Map(this.members.map((node) => [node, capacityMax]));
    return Array.from({ length: SLOTS }, (_, slot) => {
      const owner = this.#from(slot, (node) => capacity.get(node)! > 0)!;
      capacity.set(owner, capacity.get(owner)! - 1);
      return owner;
    });
  }

  /** The first matching member clockwise from the slot. */
  #from(slot: number, fits: (node: number) => boolean): number | undefined {
    const vnodes = this.#vnodes;
    const first = firstFrom(vnodes, hash3(slot, SLOTS, 1) >>> 0);
    for (let i = 0; i < vnodes.length; i++) {
      const { node } = vnodes[(first + i) % vnodes.length]!;
      if (fits(node)) return node;
    }
    return undefined;
  }

  ownerOf(slot: number): number {
    return this.#owners[slot]!;
  }

  /** All members in failover order for the key, starting with its owner. */
  nodesFor(key: string): number[] {
    const slot = slotOf(key);
    if (this.members.length === 0) return [];
    const nodes = [this.#owners[slot]!];
    while (nodes.length < this.members.length) nodes.push(this.#from(slot, (node) => !nodes.includes(node))!);
    return nodes;
  }
}

export function slotOf(key: string): number {
  return (hashString(key) >>> 0) % SLOTS;
}

/** A digest for comparing membership views. */
export function digestOf(members: readonly number[]): number {
  return members.reduce((digest, node) => hash3(digest, node, 2) >>> 0, 1);
}

function virtualNodesOf(node: number, name: NodeId): VirtualNode[] {
  return Array.from({ length: VNODES }, (_, i) => ({ at: hash3(hashString(name), i, 0) >>> 0, node }));
}

function byPosition(a: VirtualNode, b: VirtualNode): number {
  return a.at - b.at || a.node - b.node;
}

/** The index of the first virtual node at or after position `at`. */
function firstFrom(vnodes: readonly VirtualNode[], at: number): number {
  let [low, high] = [0, vnodes.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (vnodes[middle]!.at < at) low = middle + 1;
    else high = middle;
  }
  return low;
}
