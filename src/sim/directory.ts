/** The names on a simulated disk. `Storage` makes every change, so that it can undo those not yet synced. */
import type { Inode } from './inode.ts';

export type Entry = Inode | Directory | Symlink;

export class Directory {
  /** What programs see. */
  entries = new Map<string, Entry>();
  /** The content that is guaranteed to survive a power failure. */
  readonly durable = new Map<string, Entry>();
  /** The number of names that refer to it: 0 once it is removed. */
  links = 0;
}

export class Symlink {
  readonly target: string;
  links = 0;

  constructor(target: string) {
    this.target = target;
  }
}
