/**
 * Inferences from the absence of a deletable record. A read that lacks it precedes the insert (rw) or follows
 * the delete (wr). One alternative is inferred if the other is ruled out:
 * - `own`: the reader itself deleted the record later, so the read precedes the insert;
 * - `together`: the reader saw another record of the inserter, so it follows the delete; or it saw another
 *   record that the deleter also deleted, so it precedes the insert;
 * - `realtime`: the reader was invoked after the insert committed, or completed before the delete was
 *   invoked.
 *
 * If no rule applies, nothing is inferred, and an anomaly there may go undetected.
 *
 * An inference is only as strong as its premise: if it is wrong, some other order in the history is violated.
 * A cycle that uses it proves the weaker of the two anomalies; see `cycles-of-layers.ts`.
 */
import { type CheckContext, NONE } from '../../src/index.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import { eachRead } from './observations.ts';
import { lifeOf, type Predicates } from './predicates.ts';
import { realtimeInferences } from './realtime-inferences.ts';

/** Each assumes more than the previous ones. */
export const REASONS = ['own', 'together', 'realtime'] as const;
export type Reason = (typeof REASONS)[number];

export interface Inference {
  readonly from: number;
  readonly to: number;
  readonly type: number;
  readonly reason: Reason;
  /** The absent record, and the read that lacks it. */
  readonly slot: number;
  readonly micro: number;
  /** `together`: the slot of the other record. */
  readonly other?: number;
}

/** Keyed by the earlier transaction. */
export type Inferences = ReadonlyMap<number, readonly Inference[]>;

export function conclusionsOf(
  predicates: Predicates,
  { realtime }: Pick<CheckContext, 'realtime'>,
): Inferences {
  const found = new Map<number, Inference[]>();
  if (!predicates.records.hasDeletes) return found;
  const add = (inference: Inference) => {
    const all = found.get(inference.from);
    if (all === undefined) found.set(inference.from, [inference]);
    else all.push(inference);
  };
  new Together(predicates, add).run();
  if (realtime !== false) realtimeInferences(predicates, add);
  return found;
}

/** Inferences from the reading transaction's other writes and observations. */
class Together {
  readonly #predicates: Predicates;
  readonly #add: (inference: Inference) => void;
  /** By slot: the micro-operation of the last read that contained it. */
  readonly #observedBy: Int32Array;
  /** By transaction: the last read for which its inserts, and its deletes, were scanned. */
  readonly #insertsFor: Int32Array;
  readonly #deletesFor: Int32Array;
  /** By transaction: 1 if it inserted or deleted a deletable record. Most did not and yield no inference. */
  readonly #isInvolved: Uint8Array;

  constructor(predicates: Predicates, add: (inference: Inference) => void) {
    const { table, records } = predicates;
    this.#predicates = predicates;
    this.#add = add;
    this.#observedBy = new Int32Array(records.slots.count).fill(NONE);
    this.#insertsFor = new Int32Array(table.rowCount).fill(NONE);
    this.#deletesFor = new Int32Array(table.rowCount).fill(NONE);
    this.#isInvolved = new Uint8Array(table.rowCount);
    for (let slot = 0; slot < records.slots.count; slot++) {
      if (lifeOf(predicates, slot) !== 'deletable') continue;
      this.#isInvolved[records.inserter[slot]!] = 1;
      if (records.deleter[slot]! >= 0) this.#isInvolved[records.deleter[slot]!] = 1;
    }
  }

  run(): void {
    const { table, codes, records } = this.#predicates;
    eachRead(table, codes, records, (read, txn) => {
      for (const slot of observedBy(this.#predicates, read)) this.#observedBy[slot] = read;
      if (this.#isInvolved[txn] === 1) this.#fromItself(txn, read);
      for (const other of this.#known(txn)) this.#fromOther({ txn, read, other });
    });
  }

  #fromItself(txn: number, read: number): void {
    const { records } = this.#predicates;
    for (const slot of this.#changes(txn, read)) {
      const isDeletedLater = records.deleter[slot] === txn && records.deleteAt[slot]! > read;
      if (isDeletedLater) this.#conclude({ txn, read, slot, isBefore: true, reason: 'own' });
    }
  }

  /** Deletable records of the read's key that the transaction inserted or deleted and that the read lacks. */
  *#changes(txn: number, read: number): Generator<number> {
    const { table, records } = this.#predicates;
    for (let micro = table.first[txn]!; micro < table.first[txn + 1]!; micro++) {
      const slot = records.slotOf[micro]!;
      if (slot === NONE || table.key[micro] !== table.key[read] || this.#observedBy[slot] === read) continue;
      if (lifeOf(this.#predicates, slot) === 'deletable') yield slot;
    }
  }

  /** Records that the transaction observed, in any of its reads or by deleting them. */
  *#known(txn: number): Generator<number> {
    const { table, codes, records } = this.#predicates;
    for (let micro = table.first[txn]!; micro < table.first[txn + 1]!; micro++) {
      if (records.ambiguous.has(table.key[micro]!)) continue;
      if (table.f[micro] === codes.read) yield* observedBy(this.#predicates, micro);
      else if (table.f[micro] === codes.remove && records.slotOf[micro] !== NONE)
        yield records.slotOf[micro]!;
    }
  }

  #fromOther({ txn, read, other }: { txn: number; read: number; other: number }): void {
    const { inserter, deleter } = this.#predicates.records;
    const life = lifeOf(this.#predicates, other);
    if (life === 'none' || life === 'passing') return;
    const [by, until] = [inserter[other]!, deleter[other]!];
    if (by !== txn && this.#isInvolved[by] === 1 && this.#insertsFor[by] !== read) {
      this.#insertsFor[by] = read;
      for (const slot of this.#changes(by, read)) {
        if (inserter[slot] === by)
          this.#conclude({ txn, read, slot, isBefore: false, reason: 'together', other });
      }
    }
    if (until < 0 || until === txn || this.#deletesFor[until] === read) return;
    this.#deletesFor[until] = read;
    for (const slot of this.#changes(until, read)) {
      if (deleter[slot] === until)
        this.#conclude({ txn, read, slot, isBefore: true, reason: 'together', other });
    }
  }

  #conclude({ txn, read, slot, isBefore, reason, other }: Concluded): void {
    const { inserter, deleter } = this.#predicates.records;
    const [by, until] = [inserter[slot]!, deleter[slot]!];
    const about = { reason, slot, micro: read, ...(other === undefined ? {} : { other }) };
    if (isBefore && by !== txn) this.#add({ from: txn, to: by, type: EDGE.rw, ...about });
    if (!isBefore && until >= 0 && until !== txn)
      this.#add({ from: until, to: txn, type: EDGE.wr, ...about });
  }
}

interface Concluded {
  readonly txn: number;
  readonly read: number;
  readonly slot: number;
  /** True if the read precedes the insert, false if it follows the delete. */
  readonly isBefore: boolean;
  readonly reason: Reason;
  readonly other?: number;
}

/** Slots of the records that a read contains. */
export function* observedBy({ table, records }: Predicates, micro: number): Generator<number> {
  for (let i = table.at[micro]!; i < table.at[micro]! + table.length[micro]!; i++) {
    const slot = records.slots.find(table.key[micro]!, table.words[i]!);
    if (slot !== NONE && records.inserter[slot] !== NONE) yield slot;
  }
}
