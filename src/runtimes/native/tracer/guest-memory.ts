/** The memory of a guest. A bad address fails with `EFAULT`. */

import { NS_PER_S } from '../../../core/time.ts';
import { fail } from '../../../sim/kernel/errno.ts';
import { PAGE_BYTES, readLong } from '../abi/words.ts';
import type { Addon } from './addon.ts';

const STRING_CHUNK_BYTES = 256;
const IOV_MAX = 1024;
const TIME_BYTES = 16;
/** For values that are decoded at once. V8 does not move a buffer of this size. */
const SCRATCH = Buffer.alloc(128);

export interface Span {
  readonly address: number;
  readonly length: number;
}

function decodeTimeNs(bytes: Buffer, at: number, unitNs: number, baseS: number): number {
  const seconds = readLong(bytes, at);
  const fractionNs = readLong(bytes, at + 8) * unitNs;
  if (seconds < 0 || fractionNs < 0 || (unitNs === 1 && fractionNs >= NS_PER_S)) fail('EINVAL');
  return (seconds - baseS) * NS_PER_S + fractionNs;
}

export class GuestMemory {
  readonly #addon: Addon;
  readonly #thread: number;
  readonly #scratchAddress: number;
  #latestAddress = -1;
  #latestText = '';

  constructor(addon: Addon, thread: number) {
    this.#addon = addon;
    this.#thread = thread;
    this.#scratchAddress = addon.addressOf(SCRATCH);
  }

  read(address: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    if (length > 0 && this.#addon.copy(0, this.#thread, address, bytes, length) !== length) fail('EFAULT');
    return bytes;
  }

  write(address: number, bytes: Uint8Array): void {
    const { length } = bytes;
    if (length > 0 && this.#addon.copy(1, this.#thread, address, bytes, length) !== length) fail('EFAULT');
  }

  /** For a result that the caller may omit with a null pointer. */
  writeOptional(address: number, bytes: Uint8Array): void {
    if (address !== 0) this.write(address, bytes);
  }

  #peek(address: number, length: number): Buffer {
    if (this.#addon.copy(0, this.#thread, address, this.#scratchAddress, length) !== length) fail('EFAULT');
    return SCRATCH;
  }

  int(address: number): number {
    return this.#peek(address, 4).readInt32LE();
  }

  long(address: number): number {
    return readLong(this.#peek(address, 8), 0);
  }

  signalSet(address: number): bigint {
    return this.#peek(address, 8).readBigUInt64LE();
  }

  /** A `timespec`, or with a `unitNs` of 1,000 a `timeval`, in nanoseconds since `baseS`. */
  timeNs(address: number, unitNs = 1, baseS = 0): number {
    return decodeTimeNs(this.#peek(address, TIME_BYTES), 0, unitNs, baseS);
  }

  /** Two adjacent times, as in an `itimerspec`. */
  timePairNs(address: number, unitNs: number): [number, number] {
    const bytes = this.#peek(address, 2 * TIME_BYTES);
    return [decodeTimeNs(bytes, 0, unitNs, 0), decodeTimeNs(bytes, TIME_BYTES, unitNs, 0)];
  }

  /** Without the final zero. */
  stringBytes(address: number): Buffer {
    const chunks: Buffer[] = [];
    for (let at = address; ; at += chunks.at(-1)!.length) {
      const chunk = this.read(at, Math.min(STRING_CHUNK_BYTES, PAGE_BYTES - (at % PAGE_BYTES)));
      const end = chunk.indexOf(0);
      chunks.push(end === -1 ? chunk : chunk.subarray(0, end));
      if (end !== -1) return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
    }
  }

  string(address: number): string {
    this.#latestText = this.stringBytes(address).toString();
    this.#latestAddress = address;
    return this.#latestText;
  }

  /** A string that the handler of the present call has read. The latest one is not copied again. */
  knownString(address: number): string {
    return address === this.#latestAddress ? this.#latestText : this.string(address);
  }

  /** A list of pointers that ends with a null pointer. */
  strings(address: number): string[] {
    const all: string[] = [];
    for (let at = address; at !== 0 && this.long(at) !== 0; at += 8) all.push(this.string(this.long(at)));
    return all;
  }

  /** An array of `struct iovec`. */
  spans(address: number, count: number): Span[] {
    if (count < 0 || count > IOV_MAX) fail('EINVAL');
    const bytes = this.read(address, 16 * count);
    return Array.from({ length: count }, (_, i) => ({
      address: readLong(bytes, 16 * i),
      length: readLong(bytes, 16 * i + 8),
    }));
  }

  gather(spans: readonly Span[]): Buffer {
    if (spans.length === 1) return this.read(spans[0]!.address, spans[0]!.length);
    return Buffer.concat(spans.map(({ address, length }) => this.read(address, length)));
  }

  /** Fills the spans in order, after their first `skip` bytes. */
  scatter(spans: readonly Span[], bytes: Uint8Array, skip = 0): void {
    let start = -skip;
    for (const { address, length } of spans) {
      if (start === 0 && length >= bytes.length) this.write(address, bytes);
      else if (start + length > 0)
        this.write(address + Math.max(0, -start), bytes.subarray(Math.max(0, start), start + length));
      start += length;
    }
  }
}
