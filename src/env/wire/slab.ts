/**
 * Copies of short ranges of bytes, many of them in one buffer: a buffer of its own for each costs several
 * times as much, and burdens the garbage collector for as long as it lives. What shares a buffer keeps all of
 * it, so buffers are small, and long ranges get their own.
 */

const SLAB_BYTES = 8192;
/** Up to here an array lies in the heap of the engine itself, and is cheap. */
const SHORT_BYTES_MAX = 64;
const SHARED_BYTES_MAX = 1024;
const NO_BYTES = new Uint8Array(0);

export class Slab {
  #buffer = new ArrayBuffer(0);
  #used = SLAB_BYTES;

  copy(bytes: Uint8Array, start: number, end: number): Uint8Array {
    const size = end - start;
    if (size === 0) return NO_BYTES;
    if (size > SHARED_BYTES_MAX) return bytes.slice(start, end);
    const copy = size <= SHORT_BYTES_MAX ? new Uint8Array(size) : this.#part(size);
    if (size > SHORT_BYTES_MAX) copy.set(bytes.subarray(start, end));
    else for (let i = 0; i < size; i++) copy[i] = bytes[start + i]!;
    return copy;
  }

  #part(size: number): Uint8Array {
    if (this.#used + size > SLAB_BYTES) {
      this.#buffer = new ArrayBuffer(SLAB_BYTES);
      this.#used = 0;
    }
    this.#used += size;
    return new Uint8Array(this.#buffer, this.#used - size, size);
  }
}
