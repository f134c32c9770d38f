/** Keys with their states, one after another: what the store, journals, streams and comparisons carry. */
import { hashBytes, mix32, Reader, textOfUtf8, type Writer } from '../../../src/index.ts';
import { NOTHING_SEEN, readVector } from '../../shared/version-vector.ts';
import { type KeyState, readState, writeState } from './key-state.ts';

export function writeRecord(key: string, state: KeyState, to: Writer): void {
  writeState(state, to.string(key));
}

/** Gives each record; throws `MalformedError` where the bytes are none. */
export function eachRecord(from: Reader, take: (key: string, state: KeyState) => void): void {
  while (from.remaining > 0) take(from.string(), readState(from));
}

/** A key in UTF-8, where it lies. */
export class KeyBytes {
  bytes: Uint8Array = new Uint8Array(0);
  keyStart = 0;
  keyEnd = 0;
  hash = 0;
  /** A note of the store's, which spares it a second search: where it has found the key, and when. */
  cell = 0;
  foundAt = -1;

  pointAt(bytes: Uint8Array, start: number, end: number): this {
    this.bytes = bytes;
    this.keyStart = start;
    this.keyEnd = end;
    this.hash = hashBytes(bytes, start, end);
    this.foundAt = -1;
    return this;
  }
}

/**
 * A look at a record where it lies. Most records replace all that a replica has of their key, and are kept
 * as they come: for that no text and no value has to be made of them. Used again for the next record.
 */
export class RecordView extends KeyBytes {
  /** Of the same bytes. */
  view = new DataView(this.bytes.buffer);
  start = 0;
  end = 0;
  seen = NOTHING_SEEN;
  isDeleted = false;
  /** Digest of the key, of what was seen of it, and of which siblings are there. */
  low = 0;
  high = 0;
  readonly #from = new Reader(this.bytes);

  /** Throws `MalformedError` where no record begins at `start`. */
  at(bytes: Uint8Array, start: number): this {
    const from = this.#from.reset(bytes, start);
    if (bytes !== this.bytes) this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.start = start;
    this.pointAt(bytes, from.skipBytes(), from.offset);
    this.low = this.hash;
    this.high = ~this.hash;
    const seen = readVector(from);
    for (let node = 0; node < seen.length; node++) if (seen[node]! > 0) this.#digest(node, seen[node]!);
    const siblings = from.varint();
    for (let i = 0; i < siblings; i++) {
      this.#digest(from.varint(), from.varint());
      from.skipBytes();
      readVector(from);
    }
    this.seen = seen;
    this.isDeleted = siblings === 0;
    this.end = from.offset;
    return this;
  }

  #digest(node: number, seq: number): void {
    this.low = mix32(Math.imul(this.low, 31) + seq + node);
    this.high = mix32(Math.imul(this.high, 37) + seq - node);
  }

  key(): string {
    return textOfUtf8(this.bytes, this.keyStart, this.keyEnd);
  }

  state(): KeyState {
    return readState(this.#from.reset(this.bytes, this.keyEnd, this.end));
  }
}
