/**
 * Read committed (Biswas and Enea, OOPSLA 2019): once t3 has read from t2, it sees all of t2's writes. If it
 * later reads from t1 a key that t2 wrote, t2 must precede t1. It suffices to link the first read from each
 * t2 to the next reads of its keys; later reads follow by transitivity. Each transaction is scanned
 * backwards, remembering two reads per key because the next one may be from t2 itself. Iterating over the
 * smaller side of each intersection gives O(n^1.5) (AWDIT, PLDI 2025, section 4.1).
 */
import { NONE } from '../../../src/index.ts';
import type { CausalOrder } from './causal-order.ts';
import { CommitOrder } from './commit-order.ts';
import { INITIAL } from './observations.ts';
import { type Recorded, writeOf } from './recorded.ts';
import { isEarlierInSession } from './sessions.ts';
import { isSuspect, SuspectSearch, type Suspects } from './suspects.ts';

class Scan {
  readonly #recorded: Recorded;
  readonly #suspects: Suspects;
  readonly #order = new CommitOrder();
  /** By key, for the transaction `scannedBy`: the next read, and the next read with a different writer. */
  readonly #scannedBy: Int32Array;
  readonly #near: Int32Array;
  readonly #second: Int32Array;
  readonly #keys: number[] = [];
  /** By transaction: its most recent reader. */
  readonly #readBy: Int32Array;

  constructor(recorded: Recorded, suspects: Suspects) {
    const { versions, count } = recorded.txns;
    this.#recorded = recorded;
    this.#suspects = suspects;
    this.#scannedBy = new Int32Array(versions.keyCount).fill(NONE);
    this.#near = new Int32Array(versions.keyCount);
    this.#second = new Int32Array(versions.keyCount);
    this.#readBy = new Int32Array(count).fill(NONE);
  }

  order(): CommitOrder {
    const { readsAt, from } = this.#recorded.seen;
    const firsts: boolean[] = [];
    for (let txn = 0; txn < this.#recorded.txns.count; txn++) {
      const start = readsAt[txn]!;
      const end = readsAt[txn + 1]!;
      if (end - start < 2) continue;
      for (let read = start; read < end; read++) {
        const writer = from[read]!;
        firsts[read - start] = writer !== INITIAL && this.#readBy[writer] !== txn;
        if (writer !== INITIAL) this.#readBy[writer] = txn;
      }
      this.#keys.length = 0;
      for (let read = end - 1; read >= start; read--) {
        if (firsts[read - start]) this.#addFrom(txn, from[read]!);
        this.#remember(txn, read);
      }
    }
    return this.#order;
  }

  /** Adds the edges implied by the first read of `reader` from `writer`. */
  #addFrom(reader: number, writer: number): void {
    if (this.#suspects?.[writer] === 0) return;
    const { writesAt, writtenKeys } = this.#recorded.seen;
    const start = writesAt[writer]!;
    const end = writesAt[writer + 1]!;
    this.#order.steps += Math.min(end - start, this.#keys.length);
    if (end - start <= this.#keys.length) {
      for (let write = start; write < end; write++) this.#add({ reader, writer, key: writtenKeys[write]! });
      return;
    }
    for (const key of this.#keys) {
      if (writeOf(this.#recorded, { txn: writer, key }) !== -1) this.#add({ reader, writer, key });
    }
  }

  #add({ reader, writer, key }: { reader: number; writer: number; key: number }): void {
    if (this.#scannedBy[key] !== reader) return;
    const { from } = this.#recorded.seen;
    let read = this.#near[key]!;
    if (from[read] === writer) read = this.#second[key]!;
    if (read === NONE) return;
    const edge = { before: writer, after: from[read]!, reader, read };
    if (!isSuspect(this.#suspects, edge.before, edge.after)) return;
    if (!isEarlierInSession(this.#recorded.sessions, edge)) this.#order.add(edge);
  }

  #remember(txn: number, read: number): void {
    const { readKeys, from } = this.#recorded.seen;
    const key = readKeys[read]!;
    if (this.#scannedBy[key] !== txn) {
      this.#scannedBy[key] = txn;
      this.#second[key] = NONE;
      this.#keys.push(key);
    } else if (from[this.#near[key]!] !== from[read]) this.#second[key] = this.#near[key]!;
    this.#near[key] = read;
  }
}

function searched(recorded: Recorded, causal: CausalOrder): SuspectSearch {
  const { readsAt, from } = recorded.seen;
  const readBy = new Int32Array(recorded.txns.count).fill(NONE);
  const search = new SuspectSearch(recorded, causal, (writer, reader) => readBy[writer] === reader);
  for (const txn of causal.order) {
    for (let read = readsAt[txn]!; read < readsAt[txn + 1]!; read++) {
      search.read(txn, read);
      if (from[read] !== INITIAL) readBy[from[read]!] = txn;
    }
    search.wrote(txn);
  }
  return search;
}

/** The edges that may be in a cycle or lead to the initial state. */
export function readCommittedOrder(recorded: Recorded, causal: CausalOrder): CommitOrder {
  const search = searched(recorded, causal);
  const order = search.isClear ? new CommitOrder() : new Scan(recorded, search.suspects()).order();
  order.steps += search.steps;
  return order;
}
