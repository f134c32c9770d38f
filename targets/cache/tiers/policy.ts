/** The interface of an eviction policy. */

export interface Policy {
  /** The number of entries that it tracks. */
  readonly size: number;
  /** The number of slots has grown. */
  grow(slots: number): void;
  /** An entry was inserted. `hash` is its key's hash. */
  added(slot: number, hash: number): void;
  /** The entry was read. */
  hit(slot: number, hash: number): void;
  /** The entry was removed, for any reason. */
  removed(slot: number): void;
  /** The slot to evict. There is at least one entry. */
  victim(): number;
}
