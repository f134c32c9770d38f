/** Finds the keys of the next requests of a batch, and prefetches them; see `ByteMap.prefetch`. */
import { MalformedError, Reader } from '../../../src/index.ts';
import { OPERATION, REQUEST } from './protocol.ts';
import type { Versions } from './versions.ts';

/** Few enough that their paths stay in the processor's cache until they are used. */
const REQUESTS_MAX = 64;
/** The operations on a single key, which is their first field. */
const KEYED: readonly number[] = [
  OPERATION.put,
  OPERATION.get,
  OPERATION.delete,
  OPERATION.append,
  OPERATION.add,
];

export class ReadAhead {
  readonly #versions: Versions;
  readonly #keysMin: number;
  readonly #reader = new Reader(new Uint8Array(0));
  #bounds: Int32Array | null = null;

  constructor(versions: Versions, keysMin: number) {
    this.#versions = versions;
    this.#keysMin = Math.max(1, keysMin);
  }

  /** Prefetches for the requests from `offset`, and returns where it stopped. */
  from(batch: Uint8Array, offset: number): number {
    if (this.#versions.size < this.#keysMin) return batch.length;
    this.#bounds ??= new Int32Array(2 * REQUESTS_MAX);
    const from = this.#reader.reset(batch, offset);
    let count = 0;
    try {
      for (let i = 0; i < REQUESTS_MAX && from.remaining > 0; i++) {
        const start = from.skipBytes();
        const end = from.offset;
        from.offset = start;
        if (skipToFirstKey(from)) {
          this.#bounds[2 * count] = from.skipBytes();
          this.#bounds[2 * count++ + 1] = from.offset;
        }
        from.offset = end;
      }
    } catch (error) {
      // The store reports it when it gets there.
      if (error instanceof MalformedError) return batch.length;
      throw error;
    }
    if (count > 1) this.#versions.prefetch(batch, this.#bounds, count);
    return from.offset;
  }
}

/** Moves to the key of a transaction's first condition or operation. False if there is none. */
function skipToFirstKey(from: Reader): boolean {
  if (from.u8() !== REQUEST.transaction) return false;
  const hasConditions = from.varint() > 0;
  return hasConditions || (from.varint() > 0 && KEYED.includes(from.u8()));
}
