/**
 * Frames on a byte stream: a length (u32, little-endian), then the payload. Complete frames are passed in
 * place. Only a frame that spans chunks is buffered, and that buffer grows with the bytes received, so a
 * false length cannot cause a large allocation.
 */
import { assert } from '../../core/errors.ts';
import type { Codec } from './codec.ts';
import { MalformedError } from './reader.ts';
import type { Writer } from './writer.ts';

export const FRAME_HEADER_BYTES = 4;
/** Longest payload; a longer one is a broken or hostile stream. */
export const FRAME_BYTES_MAX = 64 * 1024 * 1024;

/** Writes a message as one frame; if encoding throws, nothing is written. */
export function writeFrame<M>(message: M, encode: Codec<M>['encode'], to: Writer): void {
  const start = to.length;
  try {
    encode(message, to.u32(0));
    const size = to.length - start - FRAME_HEADER_BYTES;
    assert(
      size <= FRAME_BYTES_MAX,
      `a message of ${size} bytes; at most ${FRAME_BYTES_MAX} fit into a frame`,
    );
    to.patchU32(start, size);
  } catch (error) {
    to.length = start;
    throw error;
  }
}

/**
 * Receives one complete frame in `bytes[start, end)`, with its payload at `start + FRAME_HEADER_BYTES`. The
 * bytes belong to the reader; copy what you retain.
 */
export type OnFrame = (bytes: Uint8Array, start: number, end: number) => void;

/** Splits one stream into frames. */
export class FrameReader {
  /** The first `#size` bytes are an incomplete frame. */
  #held = new Uint8Array(0);
  #size = 0;
  readonly #reusedBytesMax: number;

  /** The buffer of a frame that spanned chunks is reused for the next, unless it exceeds `reusedBytesMax`. */
  constructor(reusedBytesMax = 0) {
    this.#reusedBytesMax = reusedBytesMax;
  }

  /** The bytes of an incomplete frame. */
  get pendingBytes(): number {
    return this.#size;
  }

  /** Passes every frame that this chunk completes, in order. Throws `MalformedError` on an invalid length. */
  push(chunk: Uint8Array, onFrame: OnFrame): void {
    let at = this.#size === 0 ? 0 : this.#complete(chunk, onFrame);
    if (at < 0) return;
    while (chunk.length - at >= FRAME_HEADER_BYTES) {
      const end = at + FRAME_HEADER_BYTES + payloadBytes(chunk, at);
      if (end > chunk.length) break;
      onFrame(chunk, at, end);
      at = end;
    }
    if (at < chunk.length) this.#hold(chunk, at, chunk.length);
  }

  /** Continues the buffered frame. Returns the offset of the next, or -1 if the chunk is used up. */
  #complete(chunk: Uint8Array, onFrame: OnFrame): number {
    let at = 0;
    if (this.#size < FRAME_HEADER_BYTES) {
      at = Math.min(FRAME_HEADER_BYTES - this.#size, chunk.length);
      this.#hold(chunk, 0, at);
      if (this.#size < FRAME_HEADER_BYTES) return -1;
    }
    const end = at + FRAME_HEADER_BYTES + payloadBytes(this.#held, 0) - this.#size;
    const taken = Math.min(end, chunk.length);
    this.#hold(chunk, at, taken);
    if (taken < end) return -1;
    const frame = this.#held;
    const size = this.#size;
    if (frame.length > this.#reusedBytesMax) this.#held = new Uint8Array(0);
    this.#size = 0;
    onFrame(frame, 0, size);
    return taken;
  }

  #hold(chunk: Uint8Array, from: number, to: number): void {
    const size = this.#size + to - from;
    if (size > this.#held.length) {
      const grown = new Uint8Array(Math.max(size, this.#held.length * 2));
      grown.set(this.#held.subarray(0, this.#size));
      this.#held = grown;
    }
    this.#held.set(chunk.subarray(from, to), this.#size);
    this.#size = size;
  }
}

function payloadBytes(bytes: Uint8Array, at: number): number {
  const size = (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
  if (size > FRAME_BYTES_MAX)
    throw new MalformedError(`a frame of ${size} bytes; at most ${FRAME_BYTES_MAX} are allowed`);
  return size;
}
