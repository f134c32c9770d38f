/**
 * A store such as LevelDB leaves the user's files behind when it opens: it rewrites a few of them, and then
 * appends to a new one. Watching only the user's own files would miss every write to such a store.
 */
import path from 'node:path';
import { filesIn, fileVersion } from './changed-files.ts';

/** SQLite's companions belong to their database, which may have been replaced on purpose. */
const COMPANION_SUFFIX = /-(wal|shm|journal)$/;

/** What the start of the server has done to the user's files. */
export interface StartEffects {
  /** The files that the start has changed, replaced or deleted. */
  readonly touched: readonly string[];
  readonly untouched: readonly string[];
}

export class OpenedStores {
  readonly #versions = new Map<string, string | undefined>();

  /**
   * Watches the other files of each directory that the start has touched only in part. A start that replaces
   * a whole directory has reset it, and `root` holds the server's logs beside everything else.
   */
  constructor(root: string, { touched, untouched }: StartEffects, isExempt: (file: string) => boolean) {
    const own = new Set([...touched, ...untouched]);
    const kept = new Set(untouched.map((file) => path.dirname(file)));
    for (const directory of new Set(touched.map((file) => path.dirname(file)))) {
      if (directory === root || !kept.has(directory)) continue;
      for (const file of filesIn(directory))
        if (!own.has(file.replace(COMPANION_SUFFIX, '')) && !isExempt(file))
          this.#versions.set(file, fileVersion(file));
    }
  }

  acceptChanges(): void {
    for (const file of this.#versions.keys()) this.#versions.set(file, fileVersion(file));
  }

  /** The directory of a store that has been written to. */
  changedStore(): string | undefined {
    const file = [...this.#versions].find(([each, version]) => fileVersion(each) !== version)?.[0];
    return file && path.dirname(file);
  }
}
