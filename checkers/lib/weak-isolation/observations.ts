/**
 * Computes the reads-from relation. Values are unique per key, so a version identifies its writer. Also
 * detects individually invalid reads, which every isolation level above read uncommitted prohibits: the first
 * six transactional anomalous patterns of Plume (Liu et al., OOPSLA 2024, section 3.2), called "read
 * consistency" in AWDIT (Møldrup and Pavlogiannis, PLDI 2025).
 */
import { NONE, TYPE } from '../../../src/index.ts';
import { type FinalWrites, finalWrites } from './final-writes.ts';
import { Ints } from './ints.ts';
import type { Txns } from './transactions.ts';

/** In `from`: the key had not been written yet. */
export const INITIAL = -2;

export type ReadFaultType =
  | 'thin-air-read'
  | 'aborted-read'
  | 'future-read'
  | 'not-my-own-write'
  | 'not-my-last-write'
  | 'intermediate-read';

/** An individually invalid read; `micro` is its index in `Txns.micros`. */
export interface ReadFault {
  readonly type: ReadFaultType;
  readonly txn: number;
  readonly micro: number;
}

/** Concatenated per-transaction lists: those of `txn` run from `at[txn]` to `at[txn + 1]`. */
export interface Observations extends FinalWrites {
  /** External reads of a final write or of the initial state, in program order, with their writers. */
  readonly readsAt: Int32Array;
  readonly reads: Int32Array;
  readonly readKeys: Int32Array;
  readonly from: Int32Array;
  readonly faults: readonly ReadFault[];
  /** The first read of a value that was written twice, so that its writer is ambiguous. Omitted if none. */
  readonly ambiguous?: { readonly txn: number; readonly version: number };
}

/** In `Writers.marks`: the version is its transaction's last write to the key. */
const FINAL = 1;
/** In `Writers.marks`: two transactions wrote the version. */
export const DOUBLE = 2;

/** The writer of each version. */
export interface Writers {
  /** The non-failed transaction that wrote it, or NONE; INITIAL for a key's initial version. */
  readonly writer: Int32Array;
  /** Index in `micros` of that transaction's first write of it. */
  readonly position: Int32Array;
  /** Bit flags. */
  readonly marks: Uint8Array;
  /** The failed transaction that wrote it, or NONE. */
  readonly failed: Int32Array;
  /** Some version was written by two transactions. */
  readonly hasDuplicates: boolean;
}

export function writersOf({ count, outcome, at, micros, keys, versions }: Txns): Writers {
  const writer = new Int32Array(versions.count).fill(NONE);
  const position = new Int32Array(versions.count);
  const failed = new Int32Array(versions.count).fill(NONE);
  const marks = new Uint8Array(versions.count);
  let hasDuplicates = false;
  const seenBy = new Int32Array(versions.keyCount).fill(NONE);
  for (let txn = 0; txn < count; txn++) {
    for (let micro = at[txn + 1]! - 1; micro >= at[txn]!; micro--) {
      const version = ~micros[micro]!;
      if (version < 0) continue;
      if (outcome[txn] === TYPE.fail) {
        failed[version] = txn;
        continue;
      }
      if (writer[version] !== NONE && writer[version] !== txn) {
        marks[version]! |= DOUBLE;
        hasDuplicates = true;
      }
      writer[version] = txn;
      position[version] = micro;
      const key = keys[micro]!;
      if (seenBy[key] !== txn) marks[version]! |= FINAL;
      seenBy[key] = txn;
    }
  }
  for (let key = 0; key < versions.keyCount; key++) {
    const initial = versions.knownInitial(key);
    if (initial !== NONE) writer[initial] = INITIAL;
  }
  return { writer, position, marks, failed, hasDuplicates };
}

/** Processes reads, one transaction at a time. */
class Observer {
  readonly #txns: Txns;
  readonly #writers: Writers;
  /** By key: the last transaction processed that wrote it, and the version it wrote. */
  readonly #ownBy: Int32Array;
  readonly #own: Int32Array;
  readonly reads = new Ints();
  readonly readKeys = new Ints();
  readonly from = new Ints();
  readonly faults: ReadFault[] = [];
  ambiguous: { txn: number; version: number } | undefined;

  constructor(txns: Txns, writers: Writers) {
    this.#txns = txns;
    this.#writers = writers;
    this.#ownBy = new Int32Array(txns.versions.keyCount).fill(NONE);
    this.#own = new Int32Array(txns.versions.keyCount);
  }

  observe(txn: number): void {
    const { at, micros, keys } = this.#txns;
    for (let micro = at[txn]!; micro < at[txn + 1]!; micro++) {
      const entry = micros[micro]!;
      const key = keys[micro]!;
      if (entry < 0) {
        this.#ownBy[key] = txn;
        this.#own[key] = ~entry;
        continue;
      }
      const own = this.#ownBy[key] === txn ? this.#own[key]! : NONE;
      if (own === entry) continue;
      const type = this.#faultOf({ txn, micro, version: entry, wroteBefore: own !== NONE });
      if (type !== undefined) this.faults.push({ type, txn, micro });
    }
  }

  /** Returns the fault of an invalid read, or records a valid one. */
  #faultOf(read: {
    readonly txn: number;
    readonly micro: number;
    readonly version: number;
    readonly wroteBefore: boolean;
  }): ReadFaultType | undefined {
    const { txn, micro, version, wroteBefore } = read;
    const { writer, position, marks, failed } = this.#writers;
    const from = writer[version]!;
    if (from === NONE) return failed[version] === NONE ? 'thin-air-read' : 'aborted-read';
    if ((marks[version]! & DOUBLE) !== 0) {
      this.ambiguous ??= { txn, version };
      return wroteBefore ? 'not-my-own-write' : undefined;
    }
    if (from === txn) return position[version]! < micro ? 'not-my-last-write' : 'future-read';
    if (wroteBefore) return 'not-my-own-write';
    if (from !== INITIAL && (marks[version]! & FINAL) === 0) return 'intermediate-read';
    this.reads.push(version);
    this.readKeys.push(this.#txns.keys[micro]!);
    this.from.push(from);
    return undefined;
  }
}

export function observationsOf(txns: Txns, writers: Writers): Observations {
  const observer = new Observer(txns, writers);
  const readsAt = new Int32Array(txns.count + 1);
  for (let txn = 0; txn < txns.count; txn++) {
    readsAt[txn] = observer.reads.length;
    if (txns.outcome[txn] === TYPE.ok) observer.observe(txn);
  }
  readsAt[txns.count] = observer.reads.length;
  return {
    readsAt,
    reads: observer.reads.view(),
    readKeys: observer.readKeys.view(),
    from: observer.from.view(),
    ...finalWrites(txns),
    faults: observer.faults,
    ...(observer.ambiguous ? { ambiguous: observer.ambiguous } : {}),
  };
}
