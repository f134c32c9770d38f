/** The source of all randomness that the programs of one machine can read. */
import type { Random } from '../../core/random.ts';
import type { SimWorld } from '../world.ts';

/**
 * A keyed stream has 32 bits of state, so it would repeat a UUID within about 100,000. Taking successive
 * words from independent streams makes a repeat as unlikely as it is in reality.
 */
const STREAMS = 4;
const WORD = 0x1_0000_0000;

export class Entropy {
  readonly #streams: readonly Random[];

  constructor(world: SimWorld, label: string) {
    this.#streams = Array.from({ length: STREAMS }, (_, i) => world.noise(`entropy ${i} of ${label}`));
  }

  /** Uniform in [0, 1), with 53 bits. */
  unit(): number {
    return (this.#streams[0]!.int(WORD) + this.#streams[1]!.int(0x20_0000) / 0x20_0000) / WORD;
  }

  fill(bytes: Uint8Array): void {
    let word = 0;
    for (let i = 0; i < bytes.length; i++) {
      word = i % 4 === 0 ? this.#streams[(i >> 2) % STREAMS]!.int(WORD) : word >>> 8;
      bytes[i] = word;
    }
  }
}
