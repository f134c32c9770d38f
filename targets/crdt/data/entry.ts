/**
 * The building blocks of all data types. Each replica numbers its updates, and the pair of replica and
 * sequence number is the update's *dot*, a permanent unique id. An update puts an *entry* into an object,
 * where it stays until an update that has observed it removes it. If a replica has seen a dot but lacks its
 * entry, the entry was removed, so no tombstones are needed (Bieniusa et al., "An optimized conflict-free
 * replicated set", 2012).
 */

export interface Dot {
  /** Index of the replica. */
  readonly origin: number;
  readonly seq: number;
}

export interface Entry extends Dot {
  /** Hybrid logical clock timestamp if the type compares times; `TOMBSTONE` for a tombstone; otherwise 0. */
  readonly stamp: number;
  readonly value: string;
}

/** The contents of one slot of an object. Concurrent updates leave several entries. */
export type Slot = readonly Entry[];

export const EMPTY_SLOT: Slot = Object.freeze([]);

export function isSameDot(a: Dot, b: Dot): boolean {
  return a.seq === b.seq && a.origin === b.origin;
}

/** A change to one slot: removes the entries in `replaces` and optionally adds one. */
export interface Change {
  /** The object's name. */
  readonly name: string;
  readonly slot: string;
  readonly replaces: readonly Dot[];
  readonly entry: Entry | null;
}
