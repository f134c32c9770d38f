/**
 * The state of a key as its bytes were at some moment. Most reads hand on what a replica has without looking
 * at it: for those no vector, no sibling and no value has to be made.
 */
import { Reader, Writer } from '../../../src/index.ts';
import type { VersionVector } from '../../shared/version-vector.ts';
import { type KeyState, readState, type Sibling } from './key-state.ts';

const SHEET_BYTES = 8192;

export class PackedState implements KeyState {
  readonly #sheet: DataView;
  readonly #start: number;
  readonly #end: number;
  #unpacked: KeyState | null = null;

  /** Nobody may write to these bytes again. */
  constructor(sheet: DataView, start: number, end: number) {
    this.#sheet = sheet;
    this.#start = start;
    this.#end = end;
  }

  get seen(): VersionVector {
    return this.#unpack().seen;
  }

  get siblings(): readonly Sibling[] {
    return this.#unpack().siblings;
  }

  #unpack(): KeyState {
    this.#unpacked ??= readState(new Reader(new Uint8Array(this.#sheet.buffer), this.#start, this.#end));
    return this.#unpacked;
  }

  /** What `writeState` would. */
  write(to: Writer): void {
    to.rawWords(this.#sheet, this.#start, this.#end);
  }
}

/** Makes the copies, many on one sheet, which goes with the last of them. */
export class Packer {
  #writer = new Writer(0);
  #sheet = new DataView(this.#writer.buffer.buffer);

  pack(from: DataView, start: number, end: number): PackedState {
    if (this.#writer.length + end - start > this.#writer.buffer.length) {
      this.#writer = new Writer(Math.max(SHEET_BYTES, end - start));
      this.#sheet = new DataView(this.#writer.buffer.buffer);
    }
    const { length } = this.#writer;
    return new PackedState(this.#sheet, length, this.#writer.rawWords(from, start, end).length);
  }
}
