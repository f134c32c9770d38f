/**
 * Saturates the ordering constraints that one session's reads place on its causal past. Each transaction in
 * the past has a *label*: the earliest position in the session that it precedes. A writer of a key with label
 * at most i precedes the i-th transaction, and hence also the writer from which that transaction read the
 * key. Such an edge can lower labels, and lower labels imply more edges, round by round. Labels never
 * decrease along a session, so each session's last writer suffices and is found by binary search.
 */
import { NONE } from '../../src/index.ts';
import { type CommitEdge, CommitOrder } from '../weak-isolation/commit-order.ts';
import type { Recorded } from '../weak-isolation/recorded.ts';
import type { WritersByKey } from '../weak-isolation/writers-by-key.ts';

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
  readonly edges: readonly CommitEdge[];
  readonly budget: { left: number };
}

const NEVER = 0x7fffffff;
const OPEN = 1;
const DONE = 2;

export class Explanation {
  readonly #recorded: Recorded;
  readonly #by: WritersByKey;
  /** By transaction; `NEVER` if not reached. */
  readonly #label: Int32Array;
  /** The labels implied by causality alone. */
  readonly #causal: Int32Array;
  readonly #position: Int32Array;
  readonly #state: Uint8Array;
  /** By write: the writer group that its transaction belongs to for that key. */
  readonly #groupOf: Int32Array;
  /** By group: 1 if a writer's label is lower than by causality alone. Other groups imply no new edges. */
  readonly #isLowered: Uint8Array;

  constructor(recorded: Recorded, by: WritersByKey) {
    const { count } = recorded.txns;
    this.#groupOf = groupsOfWrites(recorded, by);
    this.#isLowered = new Uint8Array(by.session.length);
    this.#recorded = recorded;
    this.#by = by;
    this.#label = new Int32Array(count).fill(NEVER);
    this.#causal = new Int32Array(count).fill(NEVER);
    this.#position = new Int32Array(count).fill(NONE);
    this.#state = new Uint8Array(count);
  }

  /** Undefined if some order explains the session's reads. */
  saturate({ session, edges, budget }: SaturateInput): Saturated | 'out of steps' | undefined {
    const forced = new Forced();
    session.forEach((txn, position) => {
      this.#position[txn] = position;
    });
    const reached = this.#past(session, forced)!;
    this.#setLabels(reached, forced, this.#causal);
    for (const edge of edges) forced.add(edge, 0);
    const result = this.#rounds(session, forced, budget);
    for (const txn of reached) this.#causal[txn] = NEVER;
    for (const txn of session) this.#position[txn] = NONE;
    return result;
  }

  #rounds(
    session: Int32Array,
    forced: Forced,
    budget: { left: number },
  ): Saturated | 'out of steps' | undefined {
    const { order, rounds } = forced;
    for (let round = 1; ; round++) {
      const past = this.#past(session, forced);
      if (past === undefined) return { order, rounds };
      // The first round is as cheap as reading the history.
      if (round > 1) budget.left -= past.length;
      if (budget.left < 0) return 'out of steps';
      this.#setLabels(past, forced, this.#label);
      const before = order.length;
      this.#markLowered(past, 1);
      const initial = this.#demand(session, forced, round);
      this.#markLowered(past, 0);
      for (const txn of past) this.#label[txn] = NEVER;
      if (initial !== undefined) return { order, rounds, initial };
      if (order.length === before) return undefined;
    }
  }

  /** The last transaction and its predecessors, topologically sorted; undefined if there is a cycle. */
  #past(session: Int32Array, forced: Forced): number[] | undefined {
    const state = this.#state;
    const past: number[] = [];
    const reached = [session[session.length - 1]!];
    const way = [{ txn: reached[0]!, before: this.#before(reached[0]!, forced), next: 0 }];
    state[reached[0]!] = OPEN;
    let isCyclic = false;
    while (way.length > 0 && !isCyclic) {
      const top = way[way.length - 1]!;
      const before = top.before[top.next++];
      if (before === undefined) {
        way.pop();
        state[top.txn] = DONE;
        past.push(top.txn);
      } else if (state[before] === OPEN) isCyclic = true;
      else if (state[before] !== DONE) {
        state[before] = OPEN;
        reached.push(before);
        way.push({ txn: before, before: this.#before(before, forced), next: 0 });
      }
    }
    for (const txn of reached) state[txn] = 0;
    return isCyclic ? undefined : past;
  }

  /** A transaction's direct predecessors. */
  #before(txn: number, forced: Forced): number[] {
    const { sessions, seen } = this.#recorded;
    const before = [...forced.before(txn)];
    if (sessions.before[txn] !== NONE) before.push(sessions.before[txn]!);
    for (let read = seen.readsAt[txn]!; read < seen.readsAt[txn + 1]!; read++) {
      if (seen.from[read]! >= 0) before.push(seen.from[read]!);
    }
    return before;
  }

  #setLabels(past: readonly number[], forced: Forced, label: Int32Array): void {
    for (let i = past.length - 1; i >= 0; i--) {
      const txn = past[i]!;
      const bound = this.#position[txn] === NONE ? label[txn]! : this.#position[txn]!;
      for (const before of this.#before(txn, forced)) {
        if (label[before]! > bound) label[before] = bound;
      }
    }
  }

  #markLowered(past: readonly number[], mark: 0 | 1): void {
    const { writesAt } = this.#recorded.seen;
    for (const txn of past) {
      if (this.#label[txn] === this.#causal[txn]) continue;
      for (let write = writesAt[txn]!; write < writesAt[txn + 1]!; write++) {
        this.#isLowered[this.#groupOf[write]!] = mark;
      }
    }
  }

  /** Adds the edges that the labels imply, or returns an edge that leads to the initial state. */
  #demand(session: Int32Array, forced: Forced, round: number): CommitEdge | undefined {
    const { seen } = this.#recorded;
    const { groupsAt } = this.#by;
    for (const [position, reader] of session.entries()) {
      for (let read = seen.readsAt[reader]!; read < seen.readsAt[reader + 1]!; read++) {
        const key = seen.readKeys[read]!;
        const after = seen.from[read]!;
        for (let group = groupsAt[key]!; group < groupsAt[key + 1]!; group++) {
          if (this.#isLowered[group] === 0) continue;
          const before = this.#last(group, position);
          // Skip edges already implied by causality.
          if (before === NONE || before === after || this.#causal[before]! <= position) continue;
          const edge = { before, after, reader, read };
          if (after < 0) return edge;
          forced.add(edge, round);
        }
      }
    }
    return undefined;
  }

  /** The last writer of the group with a label of at most `place`. */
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
  readonly #before = new Map<number, number[]>();

  add(edge: CommitEdge, round: number): void {
    const known = this.#before.get(edge.after) ?? [];
    if (known.includes(edge.before)) return;
    known.push(edge.before);
    this.#before.set(edge.after, known);
    this.order.add(edge);
    this.rounds.push(round);
  }

  before(txn: number): readonly number[] {
    return this.#before.get(txn) ?? [];
  }
}
