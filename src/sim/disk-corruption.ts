/** Corrupts the files in the data directory of a simulated node, and repairs them. */
import type { DiskDamage } from '../core/cluster.ts';
import { chooseDamage, type DamageRequest, type NoDamage } from '../core/faults/corruption/choose-damage.ts';
import type { FileDamage } from '../core/faults/corruption/damaged-files.ts';
import { type Exposure, exposureOf, type Writes } from '../core/faults/corruption/exposure.ts';
import { FilePast, RETAINED_BYTES_MAX } from '../core/faults/corruption/file-past.ts';
import { dataEndOf, digestsOf, SECTOR_BYTES } from '../core/faults/corruption/sectors.ts';
import type { Random } from '../core/random.ts';
import type { Inode } from './inode.ts';
import type { Storage } from './storage.ts';

export class DiskCorruption {
  readonly #storage: Storage;
  readonly #pasts = new WeakMap<Inode, FilePast>();

  constructor(storage: Storage) {
    this.#storage = storage;
  }

  onLoadStart(): void {
    if (!this.#storage.isStrict) return;
    let room = RETAINED_BYTES_MAX;
    for (const [, inode] of this.#files())
      room -= this.#past(inode).onLoadStart(inode, digestsOf(inode), room);
  }

  damage(request: DamageRequest, random: Random): FileDamage | NoDamage {
    const files = this.#files().map(([path, content]) => ({
      path,
      content,
      past: this.#past(content),
      exposure: (damage: DiskDamage) => this.#exposure(content, damage),
    }));
    const chosen = chooseDamage(files, request, random);
    if ('reason' in chosen) return chosen;
    const { file, corruption } = chosen;
    file.content.corrupt(corruption);
    return { file: file.path, offset: corruption.offset, bytes: corruption.before.length };
  }

  /** Returns the files that were restored. */
  repair(): string[] {
    return this.#files().flatMap(([path, inode]) => (inode.repair() ? path : []));
  }

  /** A program on `Env` promises to detect corruption in each of its files, so none is preferred. */
  #exposure(inode: Inode, damage: DiskDamage): Exposure {
    if (!this.#storage.isStrict) {
      const to = inode.damageable(damage);
      return { ranges: to > 0 ? [{ from: 0, to }] : [], loadRanges: [], dataEnd: inode.size };
    }
    const digests = digestsOf(inode);
    return exposureOf(damage, digests, this.#past(inode).atLoadStart, writesOf(inode, dataEndOf(digests)));
  }

  #past(inode: Inode): FilePast {
    if (!this.#pasts.has(inode)) this.#pasts.set(inode, new FilePast());
    return this.#pasts.get(inode)!;
  }

  /** The paths of a container's files are relative to their volumes. */
  #files(): (readonly [path: string, inode: Inode])[] {
    const { annex, holdsVolumes } = this.#storage;
    const own = this.#storage.files().filter(([path]) => annex === null || !path.startsWith('/'));
    return holdsVolumes ? own.map(([path, inode]) => [path.slice(path.indexOf('/') + 1), inode]) : own;
  }
}

function writesOf(inode: Inode, dataEnd: number): Writes {
  const { lastWrite, furthestWriteAt } = inode;
  const isInPlace = lastWrite.to < dataEnd;
  const tailAt = isInPlace ? furthestWriteAt : lastWrite.from;
  return {
    sealedSize: inode.damageable('truncate'),
    // A write behind the data was one of zeros, or has been truncated.
    tailAt: tailAt < dataEnd ? tailAt : undefined,
    isLast: (sector) =>
      isInPlace && sector * SECTOR_BYTES < lastWrite.to && (sector + 1) * SECTOR_BYTES > lastWrite.from,
  };
}
