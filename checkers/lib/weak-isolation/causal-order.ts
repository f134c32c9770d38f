/**
 * The causal order is the transitive closure of session order and reads-from. This module computes a
 * topological sort of it by iterative depth-first search.
 */
import { NONE, TYPE } from '../../../src/index.ts';
import type { Recorded } from './recorded.ts';

export interface CausalOrder {
  /** Transactions that did not fail, each after its dependencies. */
  readonly order: Int32Array;
  /** By transaction: its index in `order`. */
  readonly rank: Int32Array;
}

/** Search states of a transaction, besides 0 (unvisited). */
const OPEN = 1;
const DONE = 2;

class Search {
  readonly #recorded: Recorded;
  readonly #state: Uint8Array;
  /** By transaction on the stack: the next dependency to visit; NONE for its session predecessor. */
  readonly #next: Int32Array;
  readonly #order: Int32Array;
  readonly #rank: Int32Array;
  #end = 0;

  constructor(recorded: Recorded) {
    const { count } = recorded.txns;
    this.#recorded = recorded;
    this.#state = new Uint8Array(count);
    this.#next = new Int32Array(count).fill(NONE);
    this.#order = new Int32Array(count);
    this.#rank = new Int32Array(count).fill(NONE);
  }

  run(): CausalOrder | undefined {
    const { count, outcome } = this.#recorded.txns;
    for (let txn = 0; txn < count; txn++) {
      if (outcome[txn] === TYPE.fail || this.#state[txn] === DONE) continue;
      if (!this.#from(txn)) return undefined;
    }
    return { order: this.#order.subarray(0, this.#end), rank: this.#rank };
  }

  /** False if there is a cycle. */
  #from(root: number): boolean {
    const way = [root];
    this.#state[root] = OPEN;
    while (way.length > 0) {
      const txn = way[way.length - 1]!;
      const dependency = this.#advance(txn);
      if (dependency === NONE) {
        way.pop();
        this.#state[txn] = DONE;
        this.#rank[txn] = this.#end;
        this.#order[this.#end++] = txn;
      } else if (this.#state[dependency] === OPEN) return false;
      else {
        this.#state[dependency] = OPEN;
        way.push(dependency);
      }
    }
    return true;
  }

  /** The next unfinished dependency, or NONE. */
  #advance(txn: number): number {
    const { sessions, seen } = this.#recorded;
    const start = seen.readsAt[txn]!;
    const end = seen.readsAt[txn + 1]!;
    for (let next = this.#next[txn]!; ; next++) {
      this.#next[txn] = next;
      if (start + next >= end) return NONE;
      const dependency = next === NONE ? sessions.before[txn]! : seen.from[start + next]!;
      if (dependency >= 0 && this.#state[dependency] !== DONE) return dependency;
    }
  }
}

/** Undefined if the dependencies are cyclic. */
export function causalOrderOf(recorded: Recorded): CausalOrder | undefined {
  return new Search(recorded).run();
}
