/** Replaces a file atomically: write a temporary file, sync it, rename it, sync the directory. */
import type { Disk, DiskDone, DiskError } from '../disk.ts';
import { inOrder } from './in-order.ts';

/** Replaces a file atomically. `done` is called when the new content is durable, or with the error. */
export function replaceFile(disk: Disk, file: string, bytes: Uint8Array, done: DiskDone): void {
  const aside = `${file}.tmp`;
  inOrder(
    [
      (next) => writeEnd(disk, { file: aside, offset: 0, bytes }, next),
      (next) => disk.rename(aside, file, next),
      (next) => disk.syncDir(next),
    ],
    done,
  );
}

/** The new tail of a file. */
export interface FileEnd {
  readonly file: string;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** Writes the tail of a file, truncates what followed it, and syncs. A new file also needs `syncDir`. */
export function writeEnd(disk: Disk, { file, offset, bytes }: FileEnd, done: DiskDone): void {
  let failure: DiskError | null = null;
  const note: DiskDone = (error) => {
    failure ??= error;
  };
  disk.write(file, offset, bytes, note);
  disk.truncate(file, offset + bytes.length, note);
  disk.sync(file, (error) => done(failure ?? error));
}
