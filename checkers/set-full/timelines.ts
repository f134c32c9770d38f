/**
 * Builds each element's timeline from the reads. Only the elements that a read contains need visiting: an
 * element's latest absence is either the very last read, or the read just before the final run of reads that
 * contain it. The cost is therefore the total length of the reads, not elements × reads.
 */
import { type History, NONE } from '../../src/index.ts';
import type { SetPart } from '../lib/sets/set-part.ts';
import type { Observation } from '../lib/sets/wrong-elements.ts';

/** The outcome of an element that was definitely in the set. */
export interface ElementResult {
  readonly part: SetPart;
  readonly code: number;
  readonly kind: 'stable' | 'lost' | 'never-read';
  /** Invocation of the first operation whose completion proved it present: its add, or a read. */
  readonly proof: number;
  /** The latest-invoked read that contains it, or NONE. */
  readonly present: number;
  /** The latest read that missed it despite being invoked after the proof, or NONE. */
  readonly absent: number;
}

export class Timelines {
  /** For each element that cannot have been added by then, the first read that contains it. */
  readonly unexpected: readonly Observation[];
  /** For each duplicated element, the read with the most copies. */
  readonly duplicated: readonly (Observation & { readonly times: number })[];
  /** Elements that were definitely present, in the order in which they were added. */
  readonly elementResults: ElementResult[] = [];
  readonly #history: History;
  readonly #part: SetPart;
  /** By code: the proof, and the index of its completion. */
  readonly #proof: number[] = [];
  readonly #provenAt: number[] = [];
  /** By code: rank of the latest read that contains it, and of the first read in the run that ends there. */
  readonly #latest: number[] = [];
  readonly #runStart: number[] = [];
  /** By code: the first read that contains it before it can have been added; its maximum multiplicity. */
  readonly #tooEarly = new Map<number, number>();
  readonly #mostTimes = new Map<number, Observation & { readonly times: number }>();

  constructor(history: History, part: SetPart) {
    this.#history = history;
    this.#part = part;
    for (const add of part.okAdd) this.#append(add);
    for (let rank = 0; rank < part.reads.length; rank++) this.#scan(rank);
    this.unexpected = [...this.#tooEarly].map(([code, read]) => ({ part, read, code }));
    this.duplicated = [...this.#mostTimes.values()];
    this.#conclude();
  }

  #append(proof: number): void {
    this.#proof.push(proof);
    this.#provenAt.push(proof === NONE ? Number.POSITIVE_INFINITY : this.#history.pairOf(proof));
    this.#latest.push(NONE);
    this.#runStart.push(NONE);
  }

  /** Visits the elements of a read. */
  #scan(rank: number): void {
    const { elements, reads } = this.#part;
    const read = reads[rank]!;
    const done = this.#history.pairOf(read);
    let again: Map<number, number> | undefined;
    for (const value of this.#part.readAt(this.#history, read)) {
      const code = elements.code(value);
      if (code === this.#latest.length) this.#append(NONE);
      const latest = this.#latest[code]!;
      if (latest === rank) {
        again ??= new Map();
        again.set(code, (again.get(code) ?? 1) + 1);
        continue;
      }
      if (latest === NONE || latest !== rank - 1) this.#runStart[code] = rank;
      this.#latest[code] = rank;
      if (done < this.#provenAt[code]!) this.#prove({ code, read, done });
    }
    for (const [code, times] of again ?? []) this.#duplicate({ part: this.#part, read, code, times });
  }

  /** A read proves an element present, unless the element cannot have been added by then. */
  #prove({
    code,
    read,
    done,
  }: {
    readonly code: number;
    readonly read: number;
    readonly done: number;
  }): void {
    const add = this.#part.firstAdd[code] ?? NONE;
    if (add === NONE || add > done) {
      if (!this.#tooEarly.has(code)) this.#tooEarly.set(code, read);
      return;
    }
    this.#provenAt[code] = done;
    this.#proof[code] = read;
  }

  #duplicate(found: Observation & { readonly times: number }): void {
    const most = this.#mostTimes.get(found.code);
    if (most === undefined || found.times > most.times) this.#mostTimes.set(found.code, found);
  }

  #conclude(): void {
    const { firstAdd } = this.#part;
    for (let code = 0; code < firstAdd.length; code++) {
      // An element that cannot have been added is unexpected and does not count as a member.
      if (firstAdd[code] === NONE || this.#proof[code] === NONE) continue;
      this.elementResults.push(this.#resultOf(code));
    }
  }

  #resultOf(code: number): ElementResult {
    const { reads } = this.#part;
    const [proof, provenAt, latest] = [this.#proof[code]!, this.#provenAt[code]!, this.#latest[code]!];
    const last = reads.length - 1;
    const isSeenLast = latest === last && latest !== NONE;
    const missing = reads[isSeenLast ? this.#runStart[code]! - 1 : last] ?? NONE;
    const absent = missing > provenAt ? missing : NONE;
    const present = latest === NONE ? NONE : reads[latest]!;
    const kind = !isSeenLast && absent !== NONE ? 'lost' : present === NONE ? 'never-read' : 'stable';
    return { part: this.#part, code, kind, proof, present, absent };
  }
}
