/**
 * The bytes of a file that corruption may hit: those that hold data, and that a torn write cannot explain.
 *
 *   preallocated log    data data data TAIL 0000 0000
 *   B-tree              meta LAST data 0000 data TAIL
 *
 * Zeros are padding. A power failure could have torn the LAST write, or the one at the TAIL of the data, so
 * a correct program may silently discard either. For the same reason the log cannot be truncated anywhere.
 * The B-tree can, behind its last write: that write survives, and earlier ones are gone.
 */
import type { DiskDamage } from '../../cluster.ts';
import { type Digests, dataEndOf, SECTOR_BYTES, usedBytes } from './sectors.ts';

/** Assumed to exceed the size of a write that was not observed. */
const WRITE_BYTES_MAX = 16 * 1024;

export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

export interface Exposure {
  /** In ascending order. */
  readonly ranges: readonly ByteRange[];
  /** Those of `ranges` that have changed since the load started. */
  readonly loadRanges: readonly ByteRange[];
  /** Only padding follows. */
  readonly dataEnd: number;
}

/** What a deployment has observed of the writes to a file. */
export interface Writes {
  /** This prefix was complete when the file was renamed into place, so none of it can be torn. */
  readonly sealedSize: number;
  /** The start of the write at the end of the data, if it is known. */
  readonly tailAt: number | undefined;
  /** Whether the last write may have changed this sector. */
  isLast(sector: number): boolean;
}

export function exposureOf(damage: DiskDamage, now: Digests, atLoadStart: Digests, writes: Writes): Exposure {
  const dataEnd = dataEndOf(now);
  const { sealedSize, tailAt = dataEnd - WRITE_BYTES_MAX } = writes;
  const [ranges, loadRanges]: [ByteRange[], ByteRange[]] = [[], []];
  let followsLastWrite = false;
  for (let sector = 0, from = 0; from < dataEnd; sector++, from += SECTOR_BYTES) {
    const digest = now[sector]!;
    const isLast = writes.isLast(sector);
    followsLastWrite ||= isLast;
    const mayBeTorn = isLast || (damage === 'truncate' && !followsLastWrite);
    const length = damage === 'flip' || damage === 'truncate' ? usedBytes(digest) : SECTOR_BYTES;
    const to = Math.min(from + length, mayBeTorn ? sealedSize : Math.max(sealedSize, tailAt));
    if (digest === 0 || to <= from) continue;
    const isChanged = digest !== atLoadStart[sector];
    if (isChanged) loadRanges.push({ from, to });
    // The earlier content of any other sector is not known.
    if (isChanged || damage !== 'lost-write') ranges.push({ from, to });
  }
  return { ranges, loadRanges, dataEnd };
}
