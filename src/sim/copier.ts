/** Copies a message by encoding and decoding it, as on a real wire. */
import type { Protocol } from '../env/env.ts';
import { Reader } from '../env/wire/reader.ts';
import { Writer } from '../env/wire/writer.ts';
import type { Envelope } from './network.ts';

export class Copier {
  readonly #writer = new Writer(1 << 12);
  readonly #reader = new Reader(this.#writer.buffer);
  #words = new Int32Array(this.#writer.buffer.buffer);

  /** Encodes it, replacing the previous one; the digest covers every byte. */
  encode<M>(message: M, protocol: Protocol<M>): number {
    const writer = this.#writer.clear();
    protocol.encode(message, writer);
    if (this.#words.length * 4 !== writer.buffer.length) this.#words = new Int32Array(writer.buffer.buffer);
    const words = this.#words;
    const end = (writer.length + 3) >> 2;
    for (let i = writer.length; i < end * 4; i++) writer.buffer[i] = 0;
    let hash = writer.length;
    for (let i = 0; i < end; i++) hash = Math.imul(hash ^ words[i]!, 0x5bd1e995) ^ (hash >>> 15);
    return hash;
  }

  /**
   * Decodes the last message. Doing that at once is equivalent to decoding on arrival, and needs no buffer.
   */
  envelope<M>(protocol: Protocol<M>, digest: number, cause: number): Envelope {
    const { buffer, length: bytes } = this.#writer;
    return { message: protocol.decode(this.#reader.reset(buffer, 0, bytes)), digest, bytes, cause };
  }
}
