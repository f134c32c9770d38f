/** The advisory file locks of a world: those of `fcntl`, and those of `flock`. */

import type { Entry } from '../../../sim/directory.ts';
import { Description } from '../../../sim/kernel/descriptors.ts';
import { fail } from '../../../sim/kernel/errno.ts';
import { Notifier } from './outcome.ts';

export interface FileLock {
  /** A process, or an open file description. */
  readonly owner: { readonly pid: number } | Description;
  readonly mode: 'shared' | 'exclusive' | 'none';
  readonly start: number;
  readonly end: number;
}

/** The locks of `flock` never conflict with those of `fcntl`, so they lie before the file. */
export const FLOCK_RANGE = { start: -2, end: -1 } as const;

function overlap(a: FileLock, b: FileLock): boolean {
  return a.start < b.end && b.start < a.end;
}

export class FileLocks {
  readonly releases = new Notifier();
  readonly #held = new WeakMap<Entry, readonly FileLock[]>();
  readonly #waiting = new Map<FileLock, Entry>();

  conflict(entry: Entry, wanted: FileLock): FileLock | undefined {
    if (wanted.mode === 'none') return undefined;
    return this.#held
      .get(entry)
      ?.find(
        (each) =>
          each.owner !== wanted.owner &&
          overlap(each, wanted) &&
          [each.mode, wanted.mode].includes('exclusive'),
      );
  }

  /** Replaces the owner's locks in the range, and returns true, unless another owner is in the way. */
  acquire(entry: Entry, wanted: FileLock): boolean {
    if (this.conflict(entry, wanted) !== undefined) return false;
    let { start, end } = wanted;
    const others = (this.#held.get(entry) ?? []).flatMap((each) => {
      if (each.owner !== wanted.owner || each.end < wanted.start || wanted.end < each.start) return each;
      if (each.mode !== wanted.mode)
        return [
          { ...each, end: Math.min(each.end, wanted.start) },
          { ...each, start: Math.max(each.start, wanted.end) },
        ];
      [start, end] = [Math.min(start, each.start), Math.max(end, each.end)];
      return [];
    });
    this.#set(entry, [...others, { ...wanted, start, end }]);
    return true;
  }

  /** Returns a function that ends the wait. As on Linux, deadlocks are detected only among processes. */
  startWaiting(entry: Entry, wanted: FileLock): () => void {
    if (wanted.owner instanceof Description) return () => {};
    const blockers = new Set([this.conflict(entry, wanted)?.owner]);
    for (const blocker of blockers)
      for (const [lock, file] of this.#waiting)
        if (lock.owner === blocker) blockers.add(this.conflict(file, lock)?.owner);
    if (blockers.has(wanted.owner)) fail('EDEADLK');
    this.#waiting.set(wanted, entry);
    return () => void this.#waiting.delete(wanted);
  }

  /** A process loses its locks with any descriptor of the file, and a description with its last one. */
  onClose(entry: Entry, process: FileLock['owner']): void {
    const isKept = ({ owner }: FileLock) => (owner instanceof Description ? owner.isOpen : owner !== process);
    const held = this.#held.get(entry);
    if (held !== undefined) this.#set(entry, held.filter(isKept));
  }

  #set(entry: Entry, locks: readonly FileLock[]): void {
    this.#held.set(
      entry,
      locks
        .filter(({ mode, start, end }) => mode !== 'none' && start < end)
        .sort((a, b) => a.start - b.start),
    );
    this.releases.notify();
  }
}
