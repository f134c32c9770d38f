/**
 * Keyed randomness: every draw is a pure function of (seed, label, bucket, ordinal), never of a shared
 * stream. Taking one operation or fault out of a run then leaves all other draws as they were, which is
 * what makes shrinking and counterfactual replays possible. The mixer is MurmurHash3's finalizer.
 */

export interface Random {
  /** Uniform in [0, 1). */
  unit(): number;
  /** Uniform integer in [0, below). */
  int(below: number): number;
  /** Exponentially distributed with the given mean. */
  exponential(mean: number): number;
  /** True with the given probability. */
  chance(probability: number): boolean;
  /** One of the items; the list must not be empty. */
  pick<T>(items: readonly T[]): T;
  /** The items in random order, as a new list. */
  shuffle<T>(items: readonly T[]): T[];
}

/** Spreads 32 bits so that each bit of the input sways all of the output. */
export function mix32(h: number): number {
  let x = h | 0;
  x = Math.imul(x ^ (x >>> 16), 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
  return x ^ (x >>> 16);
}

/** 32 bits of a text (FNV-1a over UTF-16 units, mixed). */
export function hashString(text: string): number {
  let h = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193);
  return mix32(h);
}

/** 32 bits from `bytes[start, end)`; of ASCII the same as `hashString` gives. */
export function hashBytes(bytes: Uint8Array, start: number, end: number): number {
  let h = 0x811c9dc5;
  for (let i = start; i < end; i++) h = Math.imul(h ^ bytes[i]!, 0x01000193);
  return mix32(h);
}

/** 32 bits from a key of three numbers; equal keys, equal bits, on every machine. */
export function hash3(a: number, b: number, c: number): number {
  let h = mix32(a ^ 0x9e3779b9);
  h = mix32(Math.imul(h, 31) + b + 0x7f4a7c15);
  return mix32(Math.imul(h, 31) + c + 0x165667b1);
}

/** Spreads a seed (any safe integer) over 32 bits. */
export function seedBits(seed: number): number {
  return hash3(seed | 0, Math.floor(seed / 0x1_0000_0000) | 0, 0x5eed);
}

/** A source of 32 random bits, and all the draws that follow from it. */
export abstract class RandomBase implements Random {
  protected abstract bits(): number;

  unit(): number {
    return (this.bits() >>> 0) / 0x1_0000_0000;
  }

  int(below: number): number {
    return Math.floor(this.unit() * below);
  }

  exponential(mean: number): number {
    return -Math.log(1 - this.unit()) * mean;
  }

  chance(probability: number): boolean {
    return this.unit() < probability;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.int(items.length)]!;
  }

  shuffle<T>(items: readonly T[]): T[] {
    const out = items.slice();
    for (let i = out.length - 1; i > 0; i--) {
      const j = this.int(i + 1);
      const swap = out[i]!;
      out[i] = out[j]!;
      out[j] = swap;
    }
    return out;
  }
}

/** Draws keyed by an explicit (bucket, ordinal): the caller moves the bucket on with `at`. */
export class KeyedRandom extends RandomBase {
  readonly #key: number;
  #bucket = 0;
  #ordinal = 0;

  constructor(seed: number, label: string) {
    super();
    this.#key = hash3(seedBits(seed), hashString(label), 0x6b);
  }

  /** Begins a bucket: its draws depend on nothing drawn before. */
  at(bucket: number): this {
    this.#bucket = bucket;
    this.#ordinal = 0;
    return this;
  }

  protected override bits(): number {
    return hash3(
      this.#key,
      this.#bucket | 0,
      this.#ordinal++ + (Math.floor(this.#bucket / 0x1_0000_0000) << 16),
    );
  }
}

/** Another future with the same past: from this time on all draws come from another seed. */
export interface Fork {
  readonly atNs: number;
  readonly seed: number;
  /**
   * The noise is that of so much later, whole milliseconds: when time is cut out of a run, what comes after
   * it stays as it was.
   */
  readonly aheadNs?: number;
}

/** Where the noise of a simulated run comes from. */
export interface Noise {
  readonly seed: number;
  /** In order of time. */
  readonly forks?: readonly Fork[] | undefined;
}

const BUCKET_NS = 1_000_000;

/** Draws keyed by virtual time: the bucket is the millisecond in which they are made. */
export class TimeKeyedRandom extends RandomBase {
  readonly #label: string;
  readonly #nowNs: () => number;
  /** Forks that are still to come. */
  readonly #forks: Fork[];
  #key: number;
  #aheadBuckets = 0;
  #bucket = -1;
  #ordinal = 0;

  constructor({ seed, forks = [] }: Noise, label: string, nowNs: () => number) {
    super();
    this.#label = label;
    this.#nowNs = nowNs;
    this.#forks = forks.slice();
    this.#key = timeKey(seed, label);
  }

  protected override bits(): number {
    const bucket = Math.floor(this.#nowNs() / BUCKET_NS);
    if (bucket !== this.#bucket) {
      this.#bucket = bucket;
      this.#ordinal = 0;
      while (this.#forks.length > 0 && bucket >= Math.floor(this.#forks[0]!.atNs / BUCKET_NS))
        this.#enter(this.#forks.shift()!);
    }
    return hash3(this.#key, (bucket + this.#aheadBuckets) | 0, this.#ordinal++);
  }

  #enter({ seed, aheadNs = 0 }: Fork): void {
    this.#key = timeKey(seed, this.#label);
    this.#aheadBuckets = Math.round(aheadNs / BUCKET_NS);
  }
}

function timeKey(seed: number, label: string): number {
  return hash3(seedBits(seed), hashString(label), 0x74);
}
