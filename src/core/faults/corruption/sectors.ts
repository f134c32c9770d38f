/** A file as a series of sectors: which of them hold data, and which have changed. */

export const SECTOR_BYTES = 512;
/** Only this prefix of a file is examined, which bounds the time that one file takes. */
const EXAMINED_BYTES_MAX = 256 * 1024 * 1024;
const CHUNK_BYTES = 1024 * 1024;
const SECTOR_WORDS = SECTOR_BYTES / 4;
const LENGTH_BITS = 10;
const HASH_FACTOR = 0x9e3779b1;

/** A simulated or a real file. */
export interface FileContent {
  readonly size: number;
  /** Copies from `offset` on into `target`, and returns the number of bytes. */
  read(offset: number, target: Uint8Array): number;
}

/** For each sector, a hash of its content and its `usedBytes`. A sector of zeros has the digest 0. */
export type Digests = Int32Array;

/** Returns fewer bytes at the end of the file. */
export function bytesAt(file: FileContent, offset: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  return bytes.subarray(0, file.read(offset, bytes));
}

export function digestsOf(file: FileContent): Digests {
  const digests = new Int32Array(Math.ceil(Math.min(file.size, EXAMINED_BYTES_MAX) / SECTOR_BYTES));
  const chunk = new Uint8Array(Math.min(CHUNK_BYTES, digests.length * SECTOR_BYTES));
  const words = new Int32Array(chunk.buffer);
  for (let sector = 0; sector < digests.length; sector++) {
    const start = (sector * SECTOR_BYTES) % CHUNK_BYTES;
    if (start === 0) chunk.fill(0, file.read(sector * SECTOR_BYTES, chunk));
    const first = start / 4;
    let end = first + SECTOR_WORDS;
    while (end > first && words[end - 1] === 0) end--;
    if (end === first) continue;
    let hash = 0;
    for (let at = first; at < end; at++) hash = Math.imul(hash ^ (hash >>> 15) ^ words[at]!, HASH_FACTOR);
    let used = 4 * (end - first);
    while (chunk[start + used - 1] === 0) used--;
    digests[sector] = (hash & -(1 << LENGTH_BITS)) | used;
  }
  return digests;
}

/** The length of a sector without its trailing zeros. */
export function usedBytes(digest: number): number {
  return digest & ((1 << LENGTH_BITS) - 1);
}

/** The length of a file without its trailing zeros. */
export function dataEndOf(digests: Digests): number {
  const last = digests.findLastIndex((digest) => digest !== 0);
  return last < 0 ? 0 : last * SECTOR_BYTES + usedBytes(digests[last]!);
}
