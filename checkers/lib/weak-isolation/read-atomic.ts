/**
 * Read atomic (Bailis et al., SIGMOD 2014; Biswas and Enea, OOPSLA 2019): t3 sees all of t2's writes if it
 * read from t2 or follows t2 in its session. If it reads from t1 a key that t2 wrote, t2 must precede t1. The
 * session's last writer of the key suffices, because earlier ones precede it. Repeated reads of a key must
 * have the same writer. O(n^1.5), like read committed (AWDIT, PLDI 2025, section 4.2).
 */
import { NONE, TYPE } from '../../../src/index.ts';
import type { CausalOrder } from './causal-order.ts';
import { type CommitEdge, CommitOrder } from './commit-order.ts';
import { INITIAL } from './observations.ts';
import { type Recorded, writeOf } from './recorded.ts';
import { isEarlierInSession } from './sessions.ts';
import { isSuspect, SuspectSearch, type Suspects } from './suspects.ts';

/** Two reads of one key in one transaction with different writers, as indices in `Observations.reads`. */
export interface NonRepeatableRead {
  readonly txn: number;
  readonly first: number;
  readonly second: number;
}

export interface ReadAtomicOrder {
  readonly order: CommitOrder;
  readonly nonRepeatable: readonly NonRepeatableRead[];
}

/** Successful transactions grouped by process: those of `p` run from `at[p]` to `at[p + 1]`. */
export function okByProcess({ txns }: Recorded): { readonly at: Int32Array; readonly list: Int32Array } {
  const { count, outcome, process, processes } = txns;
  const at = new Int32Array(processes + 1);
  for (let txn = 0; txn < count; txn++) if (outcome[txn] === TYPE.ok) at[process[txn]! + 1]!++;
  for (let p = 0; p < processes; p++) at[p + 1]! += at[p]!;
  const next = at.slice();
  const list = new Int32Array(at[processes]!);
  for (let txn = 0; txn < count; txn++) if (outcome[txn] === TYPE.ok) list[next[process[txn]!]!++] = txn;
  return { at, list };
}

class Scan {
  readonly #recorded: Recorded;
  readonly #suspects: Suspects;
  readonly order = new CommitOrder();
  /** By key: the last writer in the process `writtenIn`. */
  readonly #writtenIn: Int32Array;
  readonly #lastWriter: Int32Array;
  /** By key: the first read of the transaction `readBy`. */
  readonly #readBy: Int32Array;
  readonly #firstRead: Int32Array;
  /** By transaction: its most recent reader. */
  readonly #observedBy: Int32Array;
  readonly #keys: number[] = [];

  constructor(recorded: Recorded, suspects: Suspects) {
    const { versions, count } = recorded.txns;
    this.#recorded = recorded;
    this.#suspects = suspects;
    this.#writtenIn = new Int32Array(versions.keyCount).fill(NONE);
    this.#lastWriter = new Int32Array(versions.keyCount);
    this.#readBy = new Int32Array(versions.keyCount).fill(NONE);
    this.#firstRead = new Int32Array(versions.keyCount);
    this.#observedBy = new Int32Array(count).fill(NONE);
  }

  scan(): void {
    const { at, list } = okByProcess(this.#recorded);
    for (let process = 0; process < this.#recorded.txns.processes; process++) {
      for (let i = at[process]!; i < at[process + 1]!; i++) this.#scanTxn(list[i]!, process);
    }
  }

  #scanTxn(txn: number, process: number): void {
    const { readsAt, from, writesAt, writtenKeys } = this.#recorded.seen;
    this.#keys.length = 0;
    for (let read = readsAt[txn]!; read < readsAt[txn + 1]!; read++) this.#note({ txn, read, process });
    for (let read = readsAt[txn]!; read < readsAt[txn + 1]!; read++) {
      const writer = from[read]!;
      if (writer === INITIAL || this.#observedBy[writer] === txn) continue;
      this.#observedBy[writer] = txn;
      this.#addFrom(txn, writer);
    }
    for (let write = writesAt[txn]!; write < writesAt[txn + 1]!; write++) {
      const key = writtenKeys[write]!;
      this.#writtenIn[key] = process;
      this.#lastWriter[key] = txn;
    }
  }

  /** Records a read and adds its session edge. */
  #note({ txn, read, process }: { txn: number; read: number; process: number }): void {
    const { readKeys, from } = this.#recorded.seen;
    const key = readKeys[read]!;
    if (this.#readBy[key] === txn) return;
    this.#readBy[key] = txn;
    this.#firstRead[key] = read;
    this.#keys.push(key);
    const last = this.#lastWriter[key]!;
    if (this.#writtenIn[key] === process)
      this.#addEdge({ before: last, after: from[read]!, reader: txn, read });
  }

  /** Adds the edges implied by `reader` reading from `writer`. */
  #addFrom(reader: number, writer: number): void {
    if (this.#suspects?.[writer] === 0) return;
    const { writesAt, writtenKeys } = this.#recorded.seen;
    const start = writesAt[writer]!;
    const end = writesAt[writer + 1]!;
    this.order.steps += Math.min(end - start, this.#keys.length);
    if (end - start <= this.#keys.length) {
      for (let write = start; write < end; write++) this.#add({ reader, writer, key: writtenKeys[write]! });
      return;
    }
    for (const key of this.#keys) {
      if (writeOf(this.#recorded, { txn: writer, key }) !== -1) this.#add({ reader, writer, key });
    }
  }

  #add({ reader, writer, key }: { reader: number; writer: number; key: number }): void {
    if (this.#readBy[key] !== reader) return;
    const read = this.#firstRead[key]!;
    this.#addEdge({ before: writer, after: this.#recorded.seen.from[read]!, reader, read });
  }

  /** Adds the edge unless it is redundant. */
  #addEdge(edge: CommitEdge): void {
    if (edge.before === edge.after || !isSuspect(this.#suspects, edge.before, edge.after)) return;
    if (isEarlierInSession(this.#recorded.sessions, edge)) return;
    this.order.add(edge);
  }
}

/** Finds non-repeatable reads, one process at a time. */
function nonRepeatableReads({ txns, seen }: Recorded): NonRepeatableRead[] {
  const { readsAt, readKeys, from } = seen;
  const readBy = new Int32Array(txns.versions.keyCount).fill(NONE);
  const firstRead = new Int32Array(txns.versions.keyCount);
  const found: NonRepeatableRead[] = [];
  for (let txn = 0; txn < txns.count; txn++) {
    for (let read = readsAt[txn]!; read < readsAt[txn + 1]!; read++) {
      const key = readKeys[read]!;
      if (readBy[key] !== txn) {
        readBy[key] = txn;
        firstRead[key] = read;
      } else if (from[firstRead[key]!] !== from[read]) {
        found.push({ txn, first: firstRead[key]!, second: read });
      }
    }
  }
  return found.sort((a, b) => txns.process[a.txn]! - txns.process[b.txn]!);
}

function searched(recorded: Recorded, causal: CausalOrder): SuspectSearch {
  const { seen, txns } = recorded;
  const { process, outcome } = txns;
  const readBy = new Int32Array(txns.count).fill(NONE);
  const search = new SuspectSearch(
    recorded,
    causal,
    (writer, reader) =>
      readBy[writer] === reader || (process[writer] === process[reader] && outcome[writer] === TYPE.ok),
  );
  for (const txn of causal.order) {
    const [start, end] = [seen.readsAt[txn]!, seen.readsAt[txn + 1]!];
    for (let read = start; read < end; read++) if (seen.from[read]! >= 0) readBy[seen.from[read]!] = txn;
    for (let read = start; read < end; read++) search.read(txn, read);
    search.wrote(txn);
  }
  return search;
}

export function readAtomicOrder(recorded: Recorded, causal: CausalOrder): ReadAtomicOrder {
  const search = searched(recorded, causal);
  const scan = new Scan(recorded, search.suspects());
  if (!search.isClear) scan.scan();
  scan.order.steps += search.steps;
  return { order: scan.order, nonRepeatable: nonRepeatableReads(recorded) };
}
