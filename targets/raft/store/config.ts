/** Every constant of the store that a test, or a small run, wants to have smaller. */
export interface StoreConfig {
  /**
   * Revisions that can be read beside the newest one, and whose changes can be watched. All nodes of a group
   * must keep as many, as all must answer alike.
   */
  readonly revisionsKept: number;
  /** A block of a map is split when it has more. */
  readonly blockBytes: number;
  /** Old changes are forgotten so many at a time, which spares looking for each of them. */
  readonly sweepChanges: number;
  /** A part of a capture is complete with so many. */
  readonly partBytes: number;
  /**
   * Changes are kept for the next capture as long as they are fewer than this part of the keys: with more of
   * them it would not be much smaller than a full one.
   */
  readonly changesRatio: number;
}

export const STORE_CONFIG: StoreConfig = {
  revisionsKept: 10_000,
  blockBytes: 4096,
  sweepChanges: 128,
  partBytes: 16_384,
  changesRatio: 0.25,
};
