/**
 * Group configurations. Membership changes use joint consensus (paper, section 6): the transitional
 * configuration needs majorities of both the old and the new voters, so two disjoint quorums can never exist.
 * A configuration takes effect as soon as it is appended to a node's log, and is rolled back if its entry is
 * truncated.
 */
import { type NodeId, Reader, Writer } from '../../../src/index.ts';
import { ENTRY, type Entry } from './entry.ts';

export interface Members {
  readonly voters: readonly NodeId[];
  /** In a joint configuration, the old voters (C_old). Otherwise empty. */
  readonly outgoing: readonly NodeId[];
  /** Non-voting members that receive the log. */
  readonly learners: readonly NodeId[];
}

export function isJoint(members: Members): boolean {
  return members.outgoing.length > 0;
}

export function isVoter({ voters, outgoing }: Members, node: NodeId): boolean {
  return voters.includes(node) || outgoing.includes(node);
}

/** Whether every quorum of `next` overlaps every quorum of `old`, by the rules of joint consensus. */
export function maySucceed(next: Members, old: Members): boolean {
  if (isJoint(old) && isJoint(next)) return false;
  return (isJoint(next) ? next.outgoing : next.voters).join() === old.voters.join();
}

/** All voters and learners, without duplicates. */
export function allMembers({ voters, outgoing, learners }: Members): readonly NodeId[] {
  return [...new Set([...voters, ...outgoing, ...learners])];
}

export function writeMembers({ voters, outgoing, learners }: Members, to: Writer): void {
  for (const list of [voters, outgoing, learners]) {
    to.varint(list.length);
    for (const node of list) to.string(node);
  }
}

export function readMembers(from: Reader): Members {
  const list = (): NodeId[] => {
    const nodes: NodeId[] = [];
    for (let left = from.varint(); left > 0; left--) nodes.push(from.string());
    return nodes;
  };
  return { voters: list(), outgoing: list(), learners: list() };
}

export function membersEntry(term: number, members: Members): Entry {
  const writer = new Writer(64);
  writeMembers(members, writer);
  return { term, kind: ENTRY.members, data: writer.bytesCopy() };
}

interface ConfigurationAt {
  /** Index of the entry that introduced the configuration. */
  readonly index: number;
  readonly members: Members;
}

/** The configurations in the log, preceded by the one in effect at its base index. */
export class MemberHistory {
  #changes: ConfigurationAt[];

  /** `voters` is the bootstrap configuration, in effect before the first entry. */
  constructor(voters: readonly NodeId[]) {
    this.#changes = [{ index: 0, members: { voters, outgoing: [], learners: [] } }];
  }

  get latest(): Members {
    return this.#changes.at(-1)!.members;
  }

  get latestIndex(): number {
    return this.#changes.at(-1)!.index;
  }

  /** The configuration in effect at `index`. */
  at(index: number): Members {
    return this.#changes.findLast((change) => change.index <= index)!.members;
  }

  /** Records an appended entry. Returns true if it is a configuration change. */
  append(index: number, { kind, data }: Entry): boolean {
    if (kind !== ENTRY.members) return false;
    this.#changes.push({ index, members: readMembers(new Reader(data)) });
    return true;
  }

  /** Rolls back the changes after `index`. Returns true if there were any. */
  truncateAfter(index: number): boolean {
    const count = this.#changes.length;
    while (this.#changes.length > 1 && this.latestIndex > index) this.#changes.pop();
    return this.#changes.length < count;
  }

  /** Drops the configurations that were superseded at or before `index`. */
  compactTo(index: number): void {
    while (this.#changes.length > 1 && this.#changes[1]!.index <= index) this.#changes.shift();
  }

  reset(index: number, members: Members): void {
    this.#changes = [{ index, members }];
  }
}
