/**
 * Causal consistency with a single commit order: t3 sees its whole causal past. If it reads a key from t1,
 * every writer t2 of that key in its past must precede t1; the last such writer per session suffices. O(n k)
 * for k sessions, using vector clocks (AWDIT, PLDI 2025, section 4.3). Edges already implied by the causal
 * past of t1 are omitted. In a fault-free history that is nearly all of them, so the graph stays small.
 */
import { NONE } from '../../../src/index.ts';
import type { CausalOrder } from './causal-order.ts';
import { Pasts } from './causal-pasts.ts';
import { type Clock, known } from './clock.ts';
import { CommitOrder } from './commit-order.ts';
import type { Recorded } from './recorded.ts';
import { SuspectSearch, type Suspects } from './suspects.ts';
import { LastWriters, type WritersByKey, writersByKey } from './writers-by-key.ts';

export interface CausalInput {
  readonly causal: CausalOrder;
  /** Emit an edge once per transaction that requires it, instead of deduplicating. */
  readonly ofEachReader?: boolean;
  /** Also emit edges that cannot be in a cycle and do not lead to the initial state. */
  readonly isWhole?: boolean;
}

class Scan {
  readonly #recorded: Recorded;
  readonly #pasts: Pasts;
  readonly #by: WritersByKey;
  readonly #last: LastWriters;
  /** By group: the endpoints of the most recent edge. All readers of t1 yield the same one. */
  readonly #edgeBefore: Int32Array;
  readonly #edgeAfter: Int32Array;
  readonly #ofEachReader: boolean;
  readonly #suspects: Suspects;
  readonly order = new CommitOrder();

  constructor(recorded: Recorded, { causal, ofEachReader = false }: CausalInput, suspects: Suspects) {
    this.#recorded = recorded;
    this.#pasts = new Pasts(recorded, causal);
    this.#by = writersByKey(recorded);
    this.#last = new LastWriters(this.#by, recorded.sessions.position);
    this.#edgeBefore = new Int32Array(this.#by.session.length).fill(NONE);
    this.#edgeAfter = new Int32Array(this.#by.session.length).fill(NONE);
    this.#ofEachReader = ofEachReader;
    this.#suspects = suspects;
  }

  run(): CommitOrder {
    const { readsAt, writtenKeys } = this.#recorded.seen;
    if (writtenKeys.length === 0) return this.order;
    this.#pasts.each((txn, past) => {
      for (let read = readsAt[txn]!; read < readsAt[txn + 1]!; read++) this.#scanRead({ txn, read, past });
    });
    return this.order;
  }

  #scanRead({ txn, read, past }: { txn: number; read: number; past: Clock }): void {
    const { seen } = this.#recorded;
    const { groupsAt, session } = this.#by;
    const key = seen.readKeys[read]!;
    const after = seen.from[read]!;
    if (this.#suspects !== undefined && this.#suspects[after] !== 1) return;
    this.order.steps += groupsAt[key + 1]! - groupsAt[key]!;
    for (let group = groupsAt[key]!; group < groupsAt[key + 1]!; group++) {
      const count = known(past, session[group]!);
      const before = count === 0 ? NONE : this.#last.within(group, count);
      if (before === NONE || before === after || this.#isFound({ group, before, after })) continue;
      if (this.#suspects?.[before] === 0) continue;
      if (after >= 0 && this.#pasts.includes({ txn: after, other: before })) continue;
      this.#edgeBefore[group] = before;
      this.#edgeAfter[group] = after;
      this.order.add({ before, after, reader: txn, read });
    }
  }

  #isFound({ group, before, after }: { group: number; before: number; after: number }): boolean {
    if (this.#ofEachReader) return false;
    return this.#edgeBefore[group] === before && this.#edgeAfter[group] === after;
  }
}

/** Looks for reads of values overwritten by a later write in the reader's causal past. */
export function causalSuspects(recorded: Recorded, causal: CausalOrder): SuspectSearch {
  const { seen, sessions } = recorded;
  const { session, position } = sessions;
  let now: Clock = [];
  const sees = (writer: number) => known(now, session[writer]!) >= position[writer]!;
  const search = new SuspectSearch(recorded, causal, sees);
  new Pasts(recorded, causal).each((txn, past) => {
    now = past;
    for (let read = seen.readsAt[txn]!; read < seen.readsAt[txn + 1]!; read++) search.read(txn, read);
    search.wrote(txn);
  });
  return search;
}

export function causalCommitOrder(recorded: Recorded, input: CausalInput): CommitOrder {
  if (input.isWhole) return new Scan(recorded, input, undefined).run();
  const search = causalSuspects(recorded, input.causal);
  const order = search.isClear ? new CommitOrder() : new Scan(recorded, input, search.suspects()).run();
  order.steps += search.steps;
  return order;
}
