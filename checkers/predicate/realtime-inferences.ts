/**
 * Real-time inferences about deletable records that a read lacks. Only records whose insert was invoked
 * before the read completed, and whose delete had not completed before the read was invoked, are relevant.
 * They are kept in a sliding window per key while reads are processed in order. A read usually contains them,
 * so the work is proportional to the size of the reads.
 *
 * Once a read is known to follow a record's delete, the record is dropped for all reads invoked after that
 * read: real-time order implies the same for them.
 */
import { NONE, TYPE } from '../../src/index.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import type { Inference } from './inferences.ts';
import { eachRead } from './observations.ts';
import { lifeOf, type Predicates } from './predicates.ts';

const NEVER = 0x7fffffff;

export function realtimeInferences(predicates: Predicates, add: (inference: Inference) => void): void {
  const { table, codes, records } = predicates;
  const { slots } = records;
  const window = new Window(predicates);
  const observedBy = new Int32Array(slots.count).fill(NONE);
  eachRead(table, codes, records, (micro, txn) => {
    const key = table.key[micro]!;
    for (let i = table.at[micro]!; i < table.at[micro]! + table.length[micro]!; i++) {
      const slot = slots.find(key, table.words[i]!);
      if (slot !== NONE) observedBy[slot] = micro;
    }
    for (const slot of window.at(key, txn)) {
      if (observedBy[slot] !== micro) conclude({ predicates, window, add }, { txn, micro, slot });
    }
  });
}

interface Parts {
  readonly predicates: Predicates;
  readonly window: Window;
  readonly add: (inference: Inference) => void;
}

interface Absence {
  readonly txn: number;
  readonly micro: number;
  readonly slot: number;
}

function conclude({ predicates, window, add }: Parts, { txn, micro, slot }: Absence): void {
  const { table, records } = predicates;
  const { invoke, complete, outcome } = table;
  const [by, until] = [records.inserter[slot]!, records.deleter[slot]!];
  if (by === txn || until === txn || invoke[by]! > complete[txn]!) return;
  const about = { reason: 'realtime' as const, slot, micro };
  if (complete[txn]! < invoke[until]!) add({ from: txn, to: by, type: EDGE.rw, ...about });
  else if (outcome[by] === TYPE.ok && complete[by]! < invoke[txn]!) {
    add({ from: until, to: txn, type: EDGE.wr, ...about });
    window.close(slot, complete[txn]!);
  }
}

/** Sliding window of the records whose absence is informative, for reads in invocation order. */
class Window {
  readonly #table: Predicates['table'];
  readonly #inserter: Int32Array;
  /** By key: its deletable records in order of insert invocation, and how many have entered the window. */
  readonly #slots: ReadonlyMap<number, readonly number[]>;
  readonly #reached: Int32Array;
  readonly #open = new Map<number, number[]>();
  /** By slot: reads invoked after this point are uninformative. */
  readonly #closesAt: Int32Array;

  constructor(predicates: Predicates) {
    const { table, records } = predicates;
    const { outcome, complete } = table;
    this.#table = table;
    this.#inserter = records.inserter;
    this.#slots = candidates(predicates);
    this.#reached = new Int32Array(table.keyCount);
    this.#closesAt = new Int32Array(records.slots.count).fill(NEVER);
    for (const slots of this.#slots.values()) {
      for (const slot of slots) {
        const until = records.deleter[slot]!;
        if (outcome[until] === TYPE.ok) this.#closesAt[slot] = complete[until]!;
      }
    }
  }

  at(key: number, txn: number): readonly number[] {
    const slots = this.#slots.get(key) ?? [];
    const began = this.#table.invoke[txn]!;
    const open = (this.#open.get(key) ?? []).filter((slot) => this.#closesAt[slot]! > began);
    for (let next = this.#reached[key]!; next < slots.length; this.#reached[key] = ++next) {
      if (this.#table.invoke[this.#inserter[slots[next]!]!]! > this.#table.complete[txn]!) break;
      if (this.#closesAt[slots[next]!]! > began) open.push(slots[next]!);
    }
    this.#open.set(key, open);
    return open;
  }

  close(slot: number, at: number): void {
    this.#closesAt[slot] = Math.min(this.#closesAt[slot]!, at);
  }
}

/**
 * Records with a known deleter. One that was never observed, and whose insert and delete both lack a
 * successful completion, may never have existed.
 */
function candidates(predicates: Predicates): Map<number, number[]> {
  const { table, records, observations } = predicates;
  const { outcome, key } = table;
  const found = new Map<number, number[]>();
  for (let txn = 0; txn < table.rowCount; txn++) {
    for (let micro = table.first[txn]!; micro < table.first[txn + 1]!; micro++) {
      const slot = records.slotOf[micro]!;
      if (slot === NONE || records.insertAt[slot] !== micro || lifeOf(predicates, slot) !== 'deletable')
        continue;
      const until = records.deleter[slot]!;
      const isSeen = observations.readersStart[slot + 1]! > observations.readersStart[slot]!;
      if (until < 0 || !(isSeen || outcome[txn] === TYPE.ok || outcome[until] === TYPE.ok)) continue;
      const all = found.get(key[micro]!);
      if (all === undefined) found.set(key[micro]!, [slot]);
      else all.push(slot);
    }
  }
  return found;
}
