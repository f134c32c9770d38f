/** A Bloom filter over 32-bit hashes, with about 1 % false positives at its capacity. */
const BITS_PER_KEY = 10;
const PROBES = 6;

export class BloomFilter {
  readonly #bytes: Uint8Array;

  constructor(capacity: number) {
    this.#bytes = new Uint8Array(8 + Math.ceil((capacity * BITS_PER_KEY) / 8));
  }

  get memoryBytes(): number {
    return this.#bytes.length;
  }

  add(hash: number): void {
    for (let probe = 0; probe < PROBES; probe++) {
      const bit = this.#bitOf(hash, probe);
      this.#bytes[bit >>> 3]! |= 1 << (bit & 7);
    }
  }

  mayContain(hash: number): boolean {
    for (let probe = 0; probe < PROBES; probe++) {
      const bit = this.#bitOf(hash, probe);
      if ((this.#bytes[bit >>> 3]! & (1 << (bit & 7))) === 0) return false;
    }
    return true;
  }

  /** Double hashing, with the rotated hash as the step. */
  #bitOf(hash: number, probe: number): number {
    const step = (hash >>> 15) | (hash << 17) | 1;
    return ((hash + Math.imul(probe, step)) >>> 0) % (this.#bytes.length * 8);
  }
}
