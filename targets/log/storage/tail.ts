/**
 * The end of the log in memory: all that is not on the disk yet, and as much before it as there is room for.
 */
import type { Chunk } from './chunk.ts';
import type { ReadLimits } from './cold-read.ts';

/** A small chunk costs several times its bytes, and a quiet partition would collect them for hours. */
const CHUNKS_MAX = 1024;

export class Tail {
  readonly #bytesMax: number;
  /** In the order of their offsets, without a gap. */
  readonly #chunks: Chunk[] = [];
  /** Of those that are on the disk. */
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  add(chunk: Chunk): void {
    this.#chunks.push(chunk);
  }

  /** The chunk is on the disk, and can be read from there: makes room by leaving out the oldest of these. */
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

  /** The disk has something else before this offset now. */
  forgetBefore(offset: number): void {
    const count = this.#chunks.findIndex(({ end }) => end > offset);
    for (const { bytes } of this.#chunks.splice(0, count < 0 ? this.#chunks.length : count))
      this.#bytes -= bytes;
  }

  /** The log ends there now. */
  truncate(to: number): void {
    while (this.#chunks.length > 0 && this.#chunks.at(-1)!.base >= to) {
      const { isWritten, bytes } = this.#chunks.pop()!;
      if (isWritten) this.#bytes -= bytes;
    }
    const last = this.#chunks.at(-1);
    if (last === undefined || last.end <= to) return;
    const { isWritten, bytes } = last;
    last.cut(to);
    if (isWritten) this.#bytes -= bytes - last.bytes;
  }

  /**
   * Whole batches from the one that has `from` on, or null where it is on the disk only. They are not copied
   * where one chunk has enough of them.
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
    return parts.length === 1 ? parts[0]! : joined(parts, size);
  }

  /** The chunk that has the offset; -1: none. */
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

function joined(parts: readonly Uint8Array[], size: number): Uint8Array {
  const all = new Uint8Array(size);
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
