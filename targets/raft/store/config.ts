/** The store's tunable constants. Tests and simulated runs use smaller values. */
export interface StoreConfig {
  /**
   * Past revisions that can be read and watched. All nodes of a group must use the same value, or their
   * responses would diverge.
   */
  readonly retainedRevisions: number;
  /** A B+-tree block splits when it exceeds this size. */
  readonly blockBytes: number;
  /** Compacted changes are garbage-collected in batches of this size, which saves a lookup for each. */
  readonly sweepChanges: number;
  /** If more compacted revisions than this await garbage collection, they are not indexed. */
  readonly backlogRevisions: number;
  /** Target size of one part of a capture. */
  readonly partBytes: number;
  /**
   * Changes are retained for an incremental capture up to this fraction of the key count. Beyond that it
   * would not be much smaller than a full capture.
   */
  readonly changesRatio: number;
  /** From this many keys, the tree outgrows the processor's caches, and batches prefetch their keys. */
  readonly prefetchKeys: number;
}

export const STORE_CONFIG: StoreConfig = {
  retainedRevisions: 10_000,
  blockBytes: 4096,
  sweepChanges: 128,
  backlogRevisions: 50_000,
  partBytes: 16_384,
  changesRatio: 0.25,
  prefetchKeys: 32_768,
};
