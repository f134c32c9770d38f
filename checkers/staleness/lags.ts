/**
 * Computes each read's definite lag: which newer versions existed at its invocation, how many, and for how
 * long the earliest had existed. These are lower bounds, because concurrent writes have no definite order
 * (`zones.ts` derives what they imply together). O(n log n): with versions sorted by write invocation, those
 * newer than a given version form a suffix.
 */
import { type History, NONE } from '../../src/index.ts';
import { isWritten, type Register, sinceNs } from './versions.ts';

/** What a read definitely missed. */
export interface Lag {
  /** Index of the read in its register. */
  readonly read: number;
  readonly lagNs: number;
  /** Number of newer versions that existed at its invocation. */
  readonly versionsBehind: number;
  /** The earliest of them. */
  readonly newer: number;
}

/** The lag of each stale read, in invocation order. */
export function lagsOf(history: History, register: Register): Lag[] {
  const written = new Written(history, register);
  const lags: Lag[] = [];
  for (const read of register.reads.keys()) {
    const lag = isWritten(register, register.readVersions[read]!) ? written.lagOf(read) : undefined;
    if (lag !== undefined) lags.push(lag);
  }
  return lags;
}

/** Versions in order of write invocation. */
class Written {
  readonly #history: History;
  readonly #register: Register;
  readonly #byStart: number[];
  readonly #startNs: Float64Array;
  /** For each suffix: the version that existed first. */
  readonly #firstFrom: Int32Array;
  readonly #bySince: number[];
  readonly #position: Int32Array;
  /** Counts of the versions that exist so far, in a Fenwick tree over positions (Fenwick, 1994). */
  readonly #counts: Int32Array;
  #joined = 0;

  constructor(history: History, register: Register) {
    this.#history = history;
    this.#register = register;
    const { write } = register;
    const versions = [...write.keys()].filter((version) => version > 0 && isWritten(register, version));
    this.#byStart = versions.sort((a, b) => write[a]! - write[b]!);
    this.#startNs = Float64Array.from(this.#byStart, (version) => history.timeNsAt(write[version]!));
    this.#position = new Int32Array(write.length);
    this.#byStart.forEach((version, position) => {
      this.#position[version] = position;
    });
    this.#firstFrom = new Int32Array(versions.length + 1).fill(NONE);
    for (let position = versions.length - 1; position >= 0; position--) {
      const before = this.#firstFrom[position + 1]!;
      const version = this.#byStart[position]!;
      this.#firstFrom[position] =
        before === NONE || this.#since(version) < this.#since(before) ? version : before;
    }
    this.#bySince = [...versions].sort((a, b) => this.#since(a) - this.#since(b));
    this.#counts = new Int32Array(versions.length + 1);
  }

  #since(version: number): number {
    return sinceNs(this.#history, this.#register, version);
  }

  /** Must be called in invocation order. */
  lagOf(read: number): Lag | undefined {
    const { reads, readVersions } = this.#register;
    const invokedNs = this.#history.timeNsAt(reads[read]!);
    this.#join(invokedNs);
    const position = this.#firstAfter(this.#since(readVersions[read]!));
    const newer = this.#firstFrom[position]!;
    if (newer === NONE || this.#since(newer) >= invokedNs) return undefined;
    const versionsBehind = this.#joined - this.#joinedBefore(position);
    return { read, lagNs: invokedNs - this.#since(newer), versionsBehind, newer };
  }

  #join(invokedNs: number): void {
    while (this.#joined < this.#bySince.length && this.#since(this.#bySince[this.#joined]!) < invokedNs) {
      const position = this.#position[this.#bySince[this.#joined++]!]!;
      for (let node = position + 1; node < this.#counts.length; node += node & -node) this.#counts[node]!++;
    }
  }

  #joinedBefore(position: number): number {
    let count = 0;
    for (let node = position; node > 0; node -= node & -node) count += this.#counts[node]!;
    return count;
  }

  /** The first position whose write was invoked after this time. */
  #firstAfter(timeNs: number): number {
    let low = 0;
    let high = this.#startNs.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#startNs[middle]! <= timeNs) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
