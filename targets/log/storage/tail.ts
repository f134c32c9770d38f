/** The in-memory tail of the log: all unwritten chunks, plus as many written ones as fit in the cache. */
import { assert } from '../../../src/index.ts';
import type { Chunk } from './chunk.ts';
import type { ReadLimits } from './cold-read.ts';

/** A small chunk has a large overhead, and a quiet partition would accumulate them for hours. */
const CHUNKS_MAX = 1024;

export class Tail {
  readonly #bytesMax: number;
  /** In offset order, without gaps. */
  readonly #chunks: Chunk[] = [];
  /** Total size of the written chunks. */
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  add(chunk: Chunk): void {
    assert((this.#chunks.at(-1)?.end ?? chunk.base) === chunk.base, 'the cache has no gap');
    this.#chunks.push(chunk);
  }

  /** The chunk can now be read from disk. Evicts the oldest written chunks if the cache is full. */
  onWritten(chunk: Chunk): void {
    this.#bytes += chunk.bytes;
    let count = 0;
    const tooMany = this.#chunks.length - CHUNKS_MAX;
    while ((this.#bytes > this.#bytesMax || count < tooMany) && this.#chunks[count]?.isWritten) {
      const oldest = this.#chunks[count++]!;
      this.#bytes -= oldest.bytes;
      oldest.release();
    }
    if (count > 0) this.#chunks.splice(0, count);
  }

  /** Evicts the chunks before `offset`, which compaction has rewritten. */
  evictBefore(offset: number): void {
    const count = this.#chunks.findIndex(({ end }) => end > offset);
    for (const { bytes } of this.#chunks.splice(0, count < 0 ? this.#chunks.length : count))
      this.#bytes -= bytes;
  }

  /** Drops everything from offset `to` on. */
  truncate(to: number): void {
    while (this.#chunks.length > 0 && this.#chunks.at(-1)!.base >= to) {
      const { isWritten, bytes } = this.#chunks.pop()!;
      if (isWritten) this.#bytes -= bytes;
    }
    const last = this.#chunks.at(-1);
    if (last === undefined || last.end <= to) return;
    const { isWritten, bytes } = last;
    last.truncate(to);
    if (isWritten) this.#bytes -= bytes - last.bytes;
  }

  /**
   * Reads whole batches, starting with the batch that contains `from`. Returns null if it is only on disk.
   * Avoids a copy if one chunk has enough data.
   */
  read(from: number, { bytesMax, below }: ReadLimits): Uint8Array | null {
    let index = this.#find(from);
    if (index < 0) return null;
    let chunk = this.#chunks[index]!;
    let part = chunk.read(from, { bytesMax, below });
    if (part.length * 2 >= bytesMax) return part;
    const parts = [part];
    let size = part.length;
    while (chunk.endsWith(part) && chunk.end < below) {
      const { end } = chunk;
      chunk = this.#chunks[++index]!;
      part = chunk.read(end, { bytesMax: bytesMax - size, below });
      if (size + part.length > bytesMax) break;
      parts.push(part);
      size += part.length;
    }
    return parts.length === 1 ? parts[0]! : concat(parts, size);
  }

  /** The index of the chunk that contains `offset`, or -1. */
  #find(offset: number): number {
    let [low, high] = [0, this.#chunks.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#chunks[middle]!.base <= offset) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}

function concat(parts: readonly Uint8Array[], size: number): Uint8Array {
  const all = new Uint8Array(size);
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
