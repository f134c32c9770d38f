/**
 * Misdirected and lost writes, for simulated and real disks alike. Both leave a sector full of plausible data
 * in the wrong place or from the wrong time, which a checksum stored in that same sector cannot detect.
 */
import type { Random } from '../random.ts';

export const SECTOR_BYTES = 512;

/** Bytes to write over part of a file. They differ from what is there. */
export interface SectorFault {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** Overwrites a sector within the first `limit` bytes with another sector of the same file. */
export function misdirectedWrite(content: Uint8Array, limit: number, random: Random): SectorFault | null {
  const sectors = Math.floor(content.length / SECTOR_BYTES);
  if (sectors < 2) return null;
  const shift = 1 + random.int(sectors - 1);
  return firstChange(content, limit, random, (sector) => sectorOf(content, (sector + shift) % sectors));
}

/** Reverts a sector within the first `limit` bytes to its `earlier` content, which is zeros past its end. */
export function lostWrite(
  content: Uint8Array,
  limit: number,
  earlier: Uint8Array,
  random: Random,
): SectorFault | null {
  return firstChange(content, limit, random, (sector) => sectorOf(earlier, sector));
}

function sectorOf(content: Uint8Array, sector: number): Uint8Array {
  const bytes = new Uint8Array(SECTOR_BYTES);
  bytes.set(content.subarray(sector * SECTOR_BYTES, (sector + 1) * SECTOR_BYTES));
  return bytes;
}

/** Scans from a random sector for one that its replacement changes: preallocated files are mostly zeros. */
function firstChange(
  content: Uint8Array,
  limit: number,
  random: Random,
  replacement: (sector: number) => Uint8Array,
): SectorFault | null {
  const end = Math.min(limit, content.length);
  const sectors = Math.ceil(end / SECTOR_BYTES);
  const first = random.int(sectors);
  for (let i = 0; i < sectors; i++) {
    const sector = (first + i) % sectors;
    const offset = sector * SECTOR_BYTES;
    const bytes = replacement(sector).subarray(0, end - offset);
    if (bytes.some((byte, at) => byte !== content[offset + at])) return { offset, bytes };
  }
  return null;
}
