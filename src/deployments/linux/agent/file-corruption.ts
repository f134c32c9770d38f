/**
 * Corrupts files at rest, as a failing disk does, and restores them. Checksums detect corruption only where
 * the program knows that the data was complete: corruption at the very end of a log looks like a torn write.
 * So corruption avoids the end of a file, and a file is truncated only if it was renamed after its last
 * write, which shows that it was written aside and then published.
 */
import { randomBytes, randomInt } from 'node:crypto';
import {
  closeSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readSync,
  statSync,
  utimesSync,
  writeSync,
} from 'node:fs';
import { relative } from 'node:path';
import type { DiskDamage } from '../../../core/cluster.ts';
import { lostWrite, misdirectedWrite } from '../../../core/faults/sector-faults.ts';
import { KeyedRandom } from '../../../core/random.ts';
import type { Damage } from '../protocol.ts';
import { ownFiles } from './own-files.ts';

/** Assumed to exceed the size of any single write. */
const LAST_WRITE_BYTES = 16 * 1024;
const FLIPPED_BYTES = 8;
/** Misdirected and lost writes stay within this prefix of a file, which is read into memory. */
export const SECTOR_FAULT_PREFIX_BYTES: number = 16 * 1024 * 1024;
/** Files whose earlier content is retained for lost writes. Any other file reverts to zeros. */
const EARLIER_FILES_MAX = 4;

interface Candidate {
  readonly path: string;
  /** The length of the prefix that may be corrupted. */
  readonly reach: number;
  /** It was renamed after its last write. */
  readonly isSealed: boolean;
  readonly modified: Date;
}

interface Hit extends Candidate {
  readonly offset: number;
  readonly before: Uint8Array;
  /** The corrupted bytes; empty after a truncation. */
  readonly after: Uint8Array;
}

export class FileCorruption {
  readonly #directory: string;
  #hits: Hit[] = [];
  /** What a lost write reverts to: by path, the content at the previous lost write. */
  readonly #earlier = new Map<string, Uint8Array>();

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Null if no file is suitable for this kind of corruption. `spared` are absolute paths. */
  damage(damage: DiskDamage, spared: readonly string[] = []): Damage | null {
    const files = this.#files().filter((path) => !spared.includes(path));
    const candidates = files.flatMap((path) => candidate(path, damage) ?? []);
    if (candidates.length === 0) return null;
    const hit =
      damage === 'flip' || damage === 'truncate'
        ? corrupt(candidates[randomInt(candidates.length)]!, damage)
        : this.#replaceSector(candidates, damage);
    if (hit === null) return null;
    this.#hits.push(hit);
    return { file: relative(this.#directory, hit.path), offset: hit.offset, bytes: hit.before.length };
  }

  #replaceSector(candidates: readonly Candidate[], damage: 'misdirected-write' | 'lost-write'): Hit | null {
    const random = new KeyedRandom(randomInt(2 ** 32), damage);
    for (const chosen of random.shuffle(candidates)) {
      const { path, reach } = chosen;
      const hit = change(path, (file) => {
        const content = read(file, 0, Math.min(fstatSync(file).size, SECTOR_FAULT_PREFIX_BYTES));
        const fault =
          damage === 'lost-write'
            ? lostWrite(content, reach, this.#earlier.get(path) ?? new Uint8Array(0), random)
            : misdirectedWrite(content, reach, random);
        if (fault === null) return null;
        if (damage === 'lost-write') this.#retain(path, content);
        const { offset, bytes } = fault;
        writeSync(file, bytes, 0, bytes.length, offset);
        return { ...chosen, offset, before: content.slice(offset, offset + bytes.length), after: bytes };
      });
      if (hit !== null) return hit;
    }
    return null;
  }

  #retain(path: string, content: Uint8Array): void {
    this.#earlier.set(path, content);
    const [oldest] = this.#earlier.keys();
    if (this.#earlier.size > EARLIER_FILES_MAX) this.#earlier.delete(oldest!);
  }

  get needsRepair(): boolean {
    return this.#hits.length > 0;
  }

  /** Restores the ranges that are still corrupted, and returns their files. */
  repair(): string[] {
    const found = new Set(this.#files());
    const repaired = this.#hits.reverse().filter((hit) => found.has(hit.path) && mend(hit));
    this.#hits = [];
    return repaired.map(({ path }) => relative(this.#directory, path));
  }

  #files(): string[] {
    return ownFiles(this.#directory);
  }
}

function candidate(path: string, damage: DiskDamage): Candidate | null {
  const { size, mtime, mtimeMs, ctimeMs } = statSync(path);
  const isSealed = ctimeMs > mtimeMs;
  const open = damage === 'truncate' ? 0 : size - LAST_WRITE_BYTES;
  const reach = isSealed ? size : open;
  return reach > 0 ? { path, reach, isSealed, modified: mtime } : null;
}

function corrupt(chosen: Candidate, damage: 'flip' | 'truncate'): Hit {
  const offset = randomInt(chosen.reach);
  return change(chosen.path, (file) => {
    const { size } = fstatSync(file);
    const before = read(file, offset, damage === 'truncate' ? size - offset : FLIPPED_BYTES);
    if (damage === 'truncate') {
      ftruncateSync(file, offset);
      return { ...chosen, offset, before, after: new Uint8Array(0) };
    }
    const noise = randomBytes(before.length);
    const after = before.map((byte, i) => byte ^ (noise[i]! | 1));
    writeSync(file, after, 0, after.length, offset);
    return { ...chosen, offset, before, after };
  });
}

/** False if the program has overwritten the range since. */
function mend({ path, offset, before, after, isSealed, modified }: Hit): boolean {
  const isRestored = change(path, (file) => {
    const found = read(file, offset, before.length);
    if (Buffer.compare(found, after) !== 0 || fstatSync(file).size < offset) return false;
    writeSync(file, before, 0, before.length, offset);
    return true;
  });
  // Restoring the modification time keeps the file recognizable as complete.
  if (isRestored && isSealed) utimesSync(path, modified, modified);
  return isRestored;
}

/** The change is synced before this returns. */
function change<T>(path: string, act: (file: number) => T): T {
  const file = openSync(path, 'r+');
  try {
    const result = act(file);
    fsyncSync(file);
    return result;
  } finally {
    closeSync(file);
  }
}

/** Returns fewer bytes at the end of the file. */
function read(file: number, offset: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  return bytes.subarray(0, readSync(file, bytes, 0, length, offset));
}
