/** Corrupts the files of a real node at rest, as a failing disk does, and restores them. */
import { randomInt } from 'node:crypto';
import { closeSync, constants, fsyncSync, ftruncateSync, futimesSync, openSync, writeSync } from 'node:fs';
import { relative } from 'node:path';
import type { DiskDamage } from '../../../core/cluster.ts';
import {
  chooseDamage,
  type DamageRequest,
  type NoDamage,
} from '../../../core/faults/corruption/choose-damage.ts';
import { type Corruption, isRepairable } from '../../../core/faults/corruption/corruption.ts';
import type { FileDamage } from '../../../core/faults/corruption/damaged-files.ts';
import { KeyedRandom } from '../../../core/random.ts';
import { FileWatch, type WatchedFile } from './file-watch.ts';
import { unlessGone } from './own-files.ts';

export class FileCorruption {
  readonly watch: FileWatch;
  readonly #directory: string;
  readonly #holdsVolumes: boolean;
  #hits: { readonly file: WatchedFile; readonly corruption: Corruption }[] = [];

  /** With `holdsVolumes`, each subdirectory is a volume, and paths are relative to their volumes. */
  constructor(directory: string, holdsVolumes = false) {
    this.watch = new FileWatch(directory);
    this.#directory = directory;
    this.#holdsVolumes = holdsVolumes;
  }

  /** The node is down. `spared` are absolute paths. */
  damage(request: DamageRequest, spared: readonly string[] = []): FileDamage | NoDamage {
    const files = this.watch.sample(true).filter(([path]) => !spared.includes(path));
    const candidates = files.map(([path, content]) => ({
      path: this.#nameOf(path),
      content,
      past: content.past,
      exposure: (damage: DiskDamage) => content.exposure(damage),
    }));
    const chosen = chooseDamage(candidates, request, new KeyedRandom(randomInt(2 ** 32), request.damage));
    if ('reason' in chosen) return chosen;
    const { file, corruption } = chosen;
    overwrite(file.content, corruption.offset, corruption.after);
    this.#hits.push({ file: file.content, corruption });
    return { file: file.path, offset: corruption.offset, bytes: corruption.before.length };
  }

  get needsRepair(): boolean {
    return this.#hits.length > 0;
  }

  /** Restores the ranges that are still corrupted, also in a file that was renamed. Returns their files. */
  repair(): string[] {
    if (!this.needsRepair) return [];
    const found = new Set(this.watch.sample().map(([, file]) => file));
    const repaired = new Set<string>();
    for (const { file, corruption } of this.#hits.splice(0).reverse()) {
      if (!found.has(file) || !unlessGone(() => isRepairable(file, corruption))) continue;
      overwrite(file, corruption.offset, corruption.before);
      repaired.add(this.#nameOf(file.path));
    }
    return [...repaired];
  }

  #nameOf(path: string): string {
    const name = relative(this.#directory, path);
    return this.#holdsVolumes ? name.slice(name.indexOf('/') + 1) : name;
  }
}

/** Without bytes, the file is truncated at `offset`. The change is synced before this returns. */
function overwrite(file: WatchedFile, offset: number, bytes: Uint8Array): void {
  const fd = openSync(file.path, constants.O_WRONLY | constants.O_NOFOLLOW);
  try {
    if (bytes.length === 0) ftruncateSync(fd, offset);
    else writeSync(fd, bytes, 0, bytes.length, offset);
    // Restoring the modification time keeps the file recognizable as complete.
    if (file.isSealed) futimesSync(fd, file.stats.atime, file.stats.mtime);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
  file.onOwnChange();
}
