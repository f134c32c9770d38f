/**
 * The constraints that an isolation level places on the commit order. There is an edge t2 → t1 if some t3
 * reads a key from t1 although t2, which also wrote that key, is visible to it: t2 must then have committed
 * first. A level holds iff the union of session order, reads-from and these edges is acyclic (AWDIT, PLDI
 * 2025, section 3; the axioms are from Biswas and Enea, "On the Complexity of Checking Transactional
 * Consistency", OOPSLA 2019).
 */
import { Ints } from './ints.ts';
import { INITIAL } from './observations.ts';

export interface CommitEdge {
  /** Must precede `after`. If `after` is INITIAL, that is a violation: nothing precedes the initial state. */
  readonly before: number;
  readonly after: number;
  /** The transaction that requires the edge, and the index of its read in `Observations.reads`. */
  readonly reader: number;
  readonly read: number;
}

export class CommitOrder {
  readonly #before = new Ints();
  readonly #after = new Ints();
  readonly #reader = new Ints();
  readonly #read = new Ints();
  /** Number of (writer, key) pairs examined: a machine-independent measure of search cost. */
  steps = 0;

  get length(): number {
    return this.#before.length;
  }

  add({ before, after, reader, read }: CommitEdge): void {
    this.#before.push(before);
    this.#after.push(after);
    this.#reader.push(reader);
    this.#read.push(read);
  }

  /** By edge. A view of the edges so far; fetch it once, not once per edge. */
  get before(): Int32Array {
    return this.#before.view();
  }

  get after(): Int32Array {
    return this.#after.view();
  }

  get reader(): Int32Array {
    return this.#reader.view();
  }

  get read(): Int32Array {
    return this.#read.view();
  }

  at(edge: number): CommitEdge {
    return {
      before: this.#before.view()[edge]!,
      after: this.#after.view()[edge]!,
      reader: this.#reader.view()[edge]!,
      read: this.#read.view()[edge]!,
    };
  }

  /** Edges that require a transaction to precede the initial state. */
  initialConflicts(): CommitEdge[] {
    const found: CommitEdge[] = [];
    this.after.forEach((after, edge) => {
      if (after === INITIAL) found.push(this.at(edge));
    });
    return found;
  }
}
