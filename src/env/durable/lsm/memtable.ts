/** The writes that are in no table yet. Values are appended to one buffer, to avoid an object for each. */
import { Reader } from '../../wire/reader.ts';
import { Writer } from '../../wire/writer.ts';
import { appendValue, takeValue, type Value } from './block.ts';
import type { Cursor } from './merge.ts';

/** A map slot and a string header. */
const ENTRY_BYTES = 64;

export class Memtable {
  readonly #offsets = new Map<string, number>();
  readonly #values = new Writer(64);
  #keyLength = 0;

  get count(): number {
    return this.#offsets.size;
  }

  /** Includes overwritten values, and the spare half that a growing buffer may have. */
  get memoryBytes(): number {
    return 2 * this.#values.length + this.#keyLength + ENTRY_BYTES * this.count;
  }

  put(key: string, value: Value): void {
    const { count } = this;
    this.#offsets.set(key, this.#values.length);
    if (this.count > count) this.#keyLength += key.length;
    appendValue(value, this.#values);
  }

  get(key: string): Value | undefined {
    const offset = this.#offsets.get(key);
    return offset === undefined ? undefined : valueAt(this.#values.buffer, offset);
  }

  /** A snapshot of the entries from this key on. */
  cursor(from: string): Cursor {
    const keys = [...this.#offsets.keys()].filter((key) => key >= from).sort();
    const offsets = keys.map((key) => this.#offsets.get(key)!);
    return new MemtableCursor(keys, offsets, this.#values.buffer);
  }
}

function valueAt(bytes: Uint8Array, offset: number): Value {
  return takeValue(new Reader(bytes, offset), bytes);
}

class MemtableCursor implements Cursor {
  readonly hasNextPage = false;
  key: string | null;
  readonly #keys: readonly string[];
  readonly #offsets: readonly number[];
  readonly #values: Uint8Array;
  #at = 0;

  constructor(keys: readonly string[], offsets: readonly number[], values: Uint8Array) {
    this.#keys = keys;
    this.#offsets = offsets;
    this.#values = values;
    this.key = keys[0] ?? null;
  }

  get value(): Value {
    return valueAt(this.#values, this.#offsets[this.#at]!);
  }

  advance(): void {
    this.key = this.#keys[++this.#at] ?? null;
  }

  readPage(done: () => void): void {
    done();
  }

  close(): void {}
}
