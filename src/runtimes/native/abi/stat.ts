/** `struct stat`, `struct statx` and `struct statfs`. */

import { NS_PER_US } from '../../../core/time.ts';
import type { Stat } from '../../../sim/kernel/fs/stat.ts';
import { ints, longs, PAGE_BYTES, padded } from './words.ts';

const STAT_BYTES = 144;
/** The mask has the basic fields and the time of birth. */
const STATX = { bytes: 256, mask: 0xfff } as const;
const STATFS_BYTES = 120;
const EXT4_MAGIC = 0xef53;
const DISK = { blocks: 2 ** 24, files: 2 ** 20, nameBytes: 255 } as const;

/** A double is exact only to the microsecond here. */
function timeOf(ms: number): [number, number] {
  const us = Math.round(ms * 1000);
  const seconds = Math.floor(us / 1e6);
  return [seconds, (us - seconds * 1e6) * NS_PER_US];
}

export function statBytes(stat: Stat): Buffer {
  const { dev, ino, nlink, mode, uid, gid, rdev, size, blksize, blocks, atimeMs, mtimeMs, ctimeMs } = stat;
  const times = [atimeMs, mtimeMs, ctimeMs].flatMap(timeOf);
  return padded(
    STAT_BYTES,
    longs(dev, ino, nlink),
    ints(mode, uid, gid, 0),
    longs(rdev, size, blksize, blocks, ...times),
  );
}

export function statxBytes(stat: Stat): Buffer {
  const { dev, ino, nlink, mode, uid, gid, rdev, size, blksize, blocks } = stat;
  const times = [stat.atimeMs, stat.birthtimeMs, stat.ctimeMs, stat.mtimeMs].flatMap(timeOf);
  return padded(
    STATX.bytes,
    ints(STATX.mask, blksize, 0, 0, nlink, uid, gid, mode),
    longs(ino, size, blocks, 0, ...times),
    ints(rdev >> 8, rdev & 0xff, dev >> 8, dev & 0xff),
  );
}

export function statfsBytes(isFull: boolean): Buffer {
  const { blocks, files, nameBytes } = DISK;
  const free = isFull ? 0 : blocks / 2;
  return padded(
    STATFS_BYTES,
    longs(EXT4_MAGIC, PAGE_BYTES, blocks, free, free, files, files / 2, 0, nameBytes, PAGE_BYTES),
  );
}
