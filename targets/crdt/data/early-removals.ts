/**
 * Tombstones for dots whose removal arrived before their entry, which can happen when delivery is not causal.
 * Each is retained until its update arrives, and suppresses that update's entry.
 */
import type { Reader, Writer } from '../../../src/index.ts';
import type { Dot } from './entry.ts';

export class EarlyRemovals {
  /** Sequence numbers, by origin. */
  readonly #seqs: Set<number>[];
  size = 0;

  constructor(nodes: number) {
    this.#seqs = Array.from({ length: nodes }, () => new Set());
  }

  add({ origin, seq }: Dot): void {
    const seqs = this.#seqs[origin]!;
    this.size += seqs.has(seq) ? 0 : 1;
    seqs.add(seq);
  }

  has({ origin, seq }: Dot): boolean {
    return this.size > 0 && this.#seqs[origin]!.has(seq);
  }

  /** Drops the origin's tombstones up to `seq`, once all of those updates have arrived. */
  discardUpTo(origin: number, seq: number): void {
    if (this.size === 0) return;
    const seqs = this.#seqs[origin]!;
    for (const each of seqs) if (each <= seq && seqs.delete(each)) this.size--;
  }

  list(): readonly Dot[] {
    return this.#seqs.flatMap((seqs, origin) => Array.from(seqs, (seq) => ({ origin, seq })));
  }
}

export function writeDots(dots: readonly Dot[], to: Writer): void {
  to.varint(dots.length);
  for (const { origin, seq } of dots) to.varint(origin).varint(seq);
}

export function readDots(from: Reader): Dot[] {
  const dots: Dot[] = [];
  for (let count = from.varint(); count > 0; count--)
    dots.push({ origin: from.varint(), seq: from.varint() });
  return dots;
}
