/**
 * Lets a pipe be read more than once. Bytes are taken from the pipe only when a reader needs them, so that
 * bad input is rejected at its first bad line, however long it is.
 */
import { closeSync, openSync, readSync } from 'node:fs';
import { BadInputError } from '../core/errors.ts';
import { errnoOf, guarded } from './file-errors.ts';

const CHUNK_BYTES = 96 * 1024;
const RETAINED_BYTES_MAX = 2 ** 31 - 1;
const RETRY_MS = 5;

export class RetainedInput implements Iterable<Buffer> {
  readonly #file: string | undefined;
  readonly #name: string;
  readonly #chunks: Buffer[] = [];
  #fd: number | undefined;
  #isWhole = false;

  /** Without a file, the input is standard input. `name` is the input's name in messages. */
  constructor(file: string | undefined, name: string) {
    this.#file = file;
    this.#name = name;
  }

  /** Yields at least one chunk. Only the last chunk can be short. */
  *[Symbol.iterator](): Generator<Buffer> {
    for (let i = 0; i < this.#chunks.length || !this.#isWhole; i++) {
      this.#chunks[i] ??= guarded({ verb: 'read', path: this.#name }, () => this.#readChunk());
      if (i * CHUNK_BYTES > RETAINED_BYTES_MAX) {
        const message = `${this.#name} holds more than 2 GiB; save it as an uncompressed file in UTF-8`;
        throw new BadInputError('too-large', message);
      }
      yield this.#chunks[i]!;
    }
  }

  close(): void {
    if (this.#file !== undefined && this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
  }

  #readChunk(): Buffer {
    this.#fd ??= this.#file === undefined ? 0 : openSync(this.#file, 'r');
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    let length = 0;
    while (length < CHUNK_BYTES && !this.#isWhole) {
      const count = readBlocking(this.#fd, chunk.subarray(length));
      length += count;
      this.#isWhole = count === 0;
    }
    if (this.#isWhole) this.close();
    return chunk.subarray(0, length);
  }
}

/** An inherited descriptor may be non-blocking. */
function readBlocking(fd: number, buffer: Buffer): number {
  for (;;) {
    try {
      return readSync(fd, buffer);
    } catch (thrown) {
      if (errnoOf(thrown) === 'EOF') return 0;
      if (errnoOf(thrown) !== 'EAGAIN') throw thrown;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    }
  }
}
