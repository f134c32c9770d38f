/**
 * Saturates the ordering constraints that one session's reads place on its causal past. Each transaction in
 * the past has a *label*: the earliest position in the session that it precedes. A writer of a key with label
 * at most i precedes the i-th transaction, and hence also the writer from which that transaction read the
 * key. Such an edge can lower labels, and lower labels imply more edges, round by round. Labels never
 * decrease along a session, so each session's last writer suffices and is found by binary search.
 *
 * A session costs two passes over its past: one for the initial labels, and one to look for a cycle at the
 * end. The rounds in between touch only the transactions whose labels fall.
 */
import { NONE } from '../../src/index.ts';
import type { CausalOrder } from '../lib/weak-isolation/causal-order.ts';
import { type CommitEdge, CommitOrder } from '../lib/weak-isolation/commit-order.ts';
import type { Recorded } from '../lib/weak-isolation/recorded.ts';
import type { WritersByKey } from '../lib/weak-isolation/writers-by-key.ts';

/** A session whose reads no order can explain. */
export interface Saturated {
  /** The constraints from its reads, and the round in which each edge was derived from earlier ones. */
  readonly order: CommitOrder;
  readonly rounds: readonly number[];
  /** A read of the initial state of a key that had been written. If omitted, there is a cycle. */
  readonly initial?: CommitEdge;
}

export interface SaturateInput {
  /** The session's successful transactions, in order. */
  readonly session: Int32Array;
  /** The constraints that its reads imply by causality alone. */
  edges(): Iterable<CommitEdge>;
  readonly budget: { left: number };
}

const NEVER = 0x7fffffff;
/** A pass over arrays is far cheaper per transaction than a step of the other checkers' searches. */
const TXNS_PER_STEP = 4;

export class Saturation {
  readonly #recorded: Recorded;
  readonly #causalOrder: CausalOrder;
  readonly #by: WritersByKey;
  /** By transaction; `NEVER` if it is not in the past. */
  readonly #label: Int32Array;
  /** The labels implied by causality alone. */
  readonly #causal: Int32Array;
  /** By transaction of the session: its position. For any other, `NEVER`. */
  readonly #position: Int32Array;
  /** By transaction: the number of its causal successors in the past. */
  readonly #successors: Int32Array;
  readonly #stack: Int32Array;
  /** By write: the writer group that its transaction belongs to for that key. */
  readonly #groupOf: Int32Array;
  /** By group: the last round in which a writer's label fell. Other groups imply no new edges. */
  readonly #loweredIn: Int32Array;
  /** By key: the same for any of its groups. */
  readonly #keyLoweredIn: Int32Array;
  /** Counts the rounds of all sessions. */
  #clock = 0;
  #forced: Forced;

  constructor(recorded: Recorded, causalOrder: CausalOrder, by: WritersByKey) {
    const { count } = recorded.txns;
    this.#groupOf = groupsOfWrites(recorded, by);
    this.#loweredIn = new Int32Array(by.session.length);
    this.#keyLoweredIn = new Int32Array(by.groupsAt.length);
    this.#recorded = recorded;
    this.#causalOrder = causalOrder;
    this.#by = by;
    this.#label = new Int32Array(count);
    this.#causal = new Int32Array(count);
    this.#position = new Int32Array(count).fill(NEVER);
    this.#successors = new Int32Array(count);
    this.#stack = new Int32Array(count);
    this.#forced = new Forced(new Int32Array(count).fill(NONE));
  }

  /** Undefined if some order explains the session's reads. */
  saturate(input: SaturateInput): Saturated | 'out of steps' | undefined {
    const result = this.#saturate(input, false);
    // The earliest cycle has the shortest explanation.
    return typeof result === 'object'
      ? this.#saturate({ ...input, budget: { left: Infinity } }, true)
      : result;
  }

  #saturate(
    { session, edges, budget }: SaturateInput,
    stopsAtCycle: boolean,
  ): Saturated | 'out of steps' | undefined {
    budget.left -= Math.ceil(this.#label.length / TXNS_PER_STEP);
    if (budget.left < 0) return 'out of steps';
    session.forEach((txn, position) => {
      this.#position[txn] = position;
    });
    const last = session[session.length - 1]!;
    const pastSize = this.#labelByCausality(last);
    for (const edge of edges()) this.#forced.add(edge, 0);
    const hasCycle = () => this.#isCyclic(last, pastSize);
    const initial = this.#rounds(session, budget, () => stopsAtCycle && hasCycle());
    const { order, rounds } = this.#forced;
    const isCyclic = initial === undefined && hasCycle();
    this.#forced = this.#forced.cleared();
    for (const txn of session) this.#position[txn] = NEVER;
    if (isCyclic) return { order, rounds };
    return typeof initial === 'object' ? { order, rounds, initial } : initial;
  }

  /** Also counts successors. Returns the number of transactions in the past of `last`, including itself. */
  #labelByCausality(last: number): number {
    const { order, rank } = this.#causalOrder;
    const { before } = this.#recorded.sessions;
    const { readsAt, from } = this.#recorded.seen;
    const label = this.#causal.fill(NEVER);
    const successors = this.#successors.fill(0);
    let size = 0;
    for (let i = rank[last]!; i >= 0; i--) {
      const txn = order[i]!;
      const bound = Math.min(label[txn]!, this.#position[txn]!);
      if (bound === NEVER) continue;
      size++;
      for (let read = readsAt[txn]!, end = readsAt[txn + 1]!; read <= end; read++) {
        const other = read < end ? from[read]! : before[txn]!;
        if (other < 0) continue;
        successors[other]!++;
        if (label[other]! > bound) label[other] = bound;
      }
    }
    this.#label.set(label);
    return size;
  }

  /** Adds edges up to the fixed point, or up to one that leads to the initial state, which it returns. */
  #rounds(
    session: Int32Array,
    budget: { left: number },
    isDone: () => boolean,
  ): CommitEdge | 'out of steps' | undefined {
    const { order } = this.#forced;
    for (let round = 1, known = 0; known < order.length && !isDone(); round++) {
      this.#clock++;
      const lowered = this.#lower(known);
      budget.left -= Math.ceil((lowered + session.length) / TXNS_PER_STEP);
      if (budget.left < 0) return 'out of steps';
      known = order.length;
      const initial = lowered === 0 ? undefined : this.#demand(session, round);
      if (initial !== undefined) return initial;
    }
    return undefined;
  }

  /**
   * Propagates labels from the edges that are new, lowest first so that none falls twice. Counts those that
   * do.
   */
  #lower(firstEdge: number): number {
    const { before, after } = this.#forced.order;
    const label = this.#label;
    const sources: (readonly [txn: number, bound: number])[] = [];
    for (let edge = firstEdge; edge < before.length; edge++) {
      const bound = Math.min(label[after[edge]!]!, this.#position[after[edge]!]!);
      if (label[before[edge]!]! > bound) sources.push([before[edge]!, bound]);
    }
    let lowered = 0;
    for (const [source, bound] of sources.sort((a, b) => a[1] - b[1])) {
      this.#walk(source, (txn) => {
        if (label[txn]! <= bound) return false;
        label[txn] = bound;
        this.#markLowered(txn);
        lowered++;
        return true;
      });
    }
    return lowered;
  }

  #markLowered(txn: number): void {
    const { writesAt, writtenKeys } = this.#recorded.seen;
    for (let write = writesAt[txn]!; write < writesAt[txn + 1]!; write++) {
      this.#loweredIn[this.#groupOf[write]!] = this.#clock;
      this.#keyLoweredIn[writtenKeys[write]!] = this.#clock;
    }
  }

  /** Removes transactions without successors, backwards from the last one; a cycle leaves some behind. */
  #isCyclic(last: number, pastSize: number): boolean {
    const successors = this.#successors.slice();
    for (const txn of this.#forced.order.before) successors[txn]!++;
    successors[last]!++;
    let left = pastSize;
    this.#walk(last, (txn) => {
      if (--successors[txn]! > 0) return false;
      left--;
      return true;
    });
    return left > 0;
  }

  /** Walks backwards along all edges, through the transactions that `enter` accepts; it accepts each once. */
  #walk(start: number, enter: (txn: number) => boolean): void {
    const { before } = this.#recorded.sessions;
    const { readsAt, from } = this.#recorded.seen;
    const forced = this.#forced;
    const stack = this.#stack;
    let size = 0;
    if (enter(start)) stack[size++] = start;
    while (size > 0) {
      const txn = stack[--size]!;
      for (let read = readsAt[txn]!, end = readsAt[txn + 1]!; read <= end; read++) {
        const other = read < end ? from[read]! : before[txn]!;
        if (other >= 0 && enter(other)) stack[size++] = other;
      }
      for (let edge = forced.lastInto[txn]!; edge !== NONE; edge = forced.previous[edge]!)
        if (enter(forced.source[edge]!)) stack[size++] = forced.source[edge]!;
    }
  }

  /** Adds the edges that the labels imply, or returns an edge that leads to the initial state. */
  #demand(session: Int32Array, round: number): CommitEdge | undefined {
    const { seen } = this.#recorded;
    const { groupsAt } = this.#by;
    for (let position = 0; position < session.length; position++) {
      const reader = session[position]!;
      for (let read = seen.readsAt[reader]!; read < seen.readsAt[reader + 1]!; read++) {
        const key = seen.readKeys[read]!;
        if (this.#keyLoweredIn[key] !== this.#clock) continue;
        const after = seen.from[read]!;
        for (let group = groupsAt[key]!; group < groupsAt[key + 1]!; group++) {
          if (this.#loweredIn[group] !== this.#clock) continue;
          const before = this.#last(group, position);
          // Skip edges already implied by causality.
          if (before === NONE || before === after || this.#causal[before]! <= position) continue;
          const edge = { before, after, reader, read };
          if (after < 0) return edge;
          this.#forced.add(edge, round);
        }
      }
    }
    return undefined;
  }

  /** The last writer of the group with a label of at most `position`. */
  #last(group: number, position: number): number {
    const { writers, writersAt } = this.#by;
    const label = this.#label;
    let low = writersAt[group]!;
    let high = writersAt[group + 1]!;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (label[writers[middle]!]! <= position) low = middle + 1;
      else high = middle;
    }
    return low === writersAt[group] ? NONE : writers[low - 1]!;
  }
}

function groupsOfWrites({ seen, txns }: Recorded, { writers, writersAt }: WritersByKey): Int32Array {
  const groupOf = new Int32Array(writers.length);
  const next = seen.writesAt.slice(0, txns.count);
  for (let group = 0; group < writersAt.length - 1; group++) {
    for (let i = writersAt[group]!; i < writersAt[group + 1]!; i++) groupOf[next[writers[i]!]!++] = group;
  }
  return groupOf;
}

/** Commit-order edges, deduplicated by endpoints. */
class Forced {
  readonly order = new CommitOrder();
  readonly rounds: number[] = [];
  /** The edges into each transaction, as linked lists: by transaction the last, by edge the one before it. */
  readonly lastInto: Int32Array;
  readonly previous: number[] = [];
  readonly source: number[] = [];

  constructor(lastInto: Int32Array) {
    this.lastInto = lastInto;
  }

  add(edge: CommitEdge, round: number): void {
    const last = this.lastInto[edge.after]!;
    for (let known = last; known !== NONE; known = this.previous[known]!)
      if (this.source[known] === edge.before) return;
    this.lastInto[edge.after] = this.order.length;
    this.previous.push(last);
    this.source.push(edge.before);
    this.order.add(edge);
    this.rounds.push(round);
  }

  /** An empty set that reuses the array. */
  cleared(): Forced {
    for (const txn of this.order.after) this.lastInto[txn] = NONE;
    return new Forced(this.lastInto);
  }
}
