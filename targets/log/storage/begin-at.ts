/**
 * A follower may resume at an offset inside a batch that the leader has since merged by compaction. It must
 * not receive the records that it already has. A merged batch has no producer, so it can be split again.
 */
import { readHead, trimBefore } from '../batch.ts';

/** Trims the first batch to start at `from`, if it has no producer. */
export function beginAt(batches: Uint8Array, from: number): Uint8Array {
  if (batches.length === 0) return batches;
  const { producer, kind } = readHead(batches);
  return producer.id === 0 && kind === 'data' ? trimBefore(batches, from) : batches;
}
