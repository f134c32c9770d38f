/**
 * The micro-operation columns of a transaction table. A packed transaction is a count followed by the name,
 * key, length and values of each micro-operation. The columns index them, so that scans can skip the values,
 * which are most of a history.
 */
import { LENGTH_INT, NONE, type PackedTxns } from '../../../src/index.ts';
import { sizeOf } from './txn-shape.ts';
import type { TxnTable } from './txn-table.ts';

/** Initial capacity per transaction. */
const MICROS_GUESS = 3;

export class MicroColumns {
  readonly #packed: Pick<PackedTxns, 'at' | 'words'>;
  count = 0;
  #f: Uint8Array;
  #key: Int32Array;
  #length: Int32Array;
  #at: Int32Array;
  #word: Int32Array;
  /** For each key, the event whose transaction last accessed it. */
  readonly #lastEvent: Int32Array;

  constructor(packed: Pick<PackedTxns, 'at' | 'words' | 'keys'>, txnCount: number) {
    const size = Math.max(64, MICROS_GUESS * txnCount);
    this.#packed = packed;
    this.#f = new Uint8Array(size);
    this.#key = new Int32Array(size);
    this.#length = new Int32Array(size);
    this.#at = new Int32Array(size);
    this.#word = new Int32Array(size);
    this.#lastEvent = new Int32Array(packed.keys.length).fill(NONE);
  }

  /** Adds an event's transaction; returns whether it accesses a key more than once. */
  addTxn(event: number): boolean {
    const start = this.#packed.at[event]!;
    if (start === NONE) return false;
    const { words } = this.#packed;
    const end = this.count + words[start]!;
    while (end > this.#f.length) this.#grow();
    let comesBack = false;
    let next = start + 1;
    for (let micro = this.count; micro < end; micro++) {
      const key = words[next + 1]!;
      const length = words[next + 2]!;
      this.#f[micro] = words[next]!;
      this.#key[micro] = key;
      this.#length[micro] = length;
      this.#at[micro] = next + 3;
      if (length === LENGTH_INT) this.#word[micro] = words[next + 3]!;
      if (this.#lastEvent[key] === event) comesBack = true;
      this.#lastEvent[key] = event;
      next += 3 + sizeOf(length);
    }
    this.count = end;
    return comesBack;
  }

  #grow(): void {
    this.#f = grown(this.#f, new Uint8Array(2 * this.#f.length));
    this.#key = grown(this.#key, new Int32Array(2 * this.#key.length));
    this.#length = grown(this.#length, new Int32Array(2 * this.#length.length));
    this.#at = grown(this.#at, new Int32Array(2 * this.#at.length));
    this.#word = grown(this.#word, new Int32Array(2 * this.#word.length));
  }

  views(): Pick<TxnTable, 'f' | 'key' | 'length' | 'at' | 'word'> {
    const end = this.count;
    return {
      f: this.#f.subarray(0, end),
      key: this.#key.subarray(0, end),
      length: this.#length.subarray(0, end),
      at: this.#at.subarray(0, end),
      word: this.#word.subarray(0, end),
    };
  }
}

function grown<C extends Uint8Array | Int32Array>(column: C, bigger: C): C {
  bigger.set(column);
  return bigger;
}
