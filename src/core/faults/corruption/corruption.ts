/** One corrupted range of a file, and whether a repair may restore it. */
import { bytesAt, dataEndOf, digestsOf, type FileContent } from './sectors.ts';

export interface Corruption {
  readonly offset: number;
  readonly before: Uint8Array;
  /** Empty for a truncation. */
  readonly after: Uint8Array;
  /** It has put zeros in front of other data. */
  readonly isGap: boolean;
}

/** Without `after`, the file is truncated at `offset`. */
export function corruptionOf(file: FileContent, offset: number, after = NO_BYTES): Corruption {
  const before = bytesAt(file, offset, after.length > 0 ? after.length : file.size - offset);
  const isZeros = after.length > 0 && after.every((byte) => byte === 0);
  return { offset, before, after, isGap: isZeros && hasDataFrom(file, offset + after.length) };
}

const NO_BYTES: Uint8Array = new Uint8Array(0);

/**
 * False if the program has changed the range since. A program that takes a gap for the end of its log may
 * cut the log there and preallocate it again. The zeros are then its own padding, which must stay zeros.
 */
export function isRepairable(file: FileContent, { offset, before, after, isGap }: Corruption): boolean {
  const found = bytesAt(file, offset, before.length);
  if (file.size < offset || found.length !== after.length) return false;
  return found.every((byte, i) => byte === after[i]) && (!isGap || hasDataFrom(file, offset));
}

function hasDataFrom(file: FileContent, offset: number): boolean {
  return dataEndOf(digestsOf(file)) > offset;
}
