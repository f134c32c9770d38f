/**
 * A node's durable state: a flat directory of files. Writes take effect in call order and are visible to
 * later reads at once. Only `sync` makes a file's data and size durable, and only `syncDir` makes creations,
 * renames and removals durable. Unsynced data may be lost in a crash, and the last write may be torn.
 * Callbacks never run before the call returns; those of one file run in call order.
 */

/** Why a disk operation failed. Errors are values: a program must handle a full or broken disk. */
export type DiskError = 'ENOENT' | 'EIO' | 'ENOSPC';

/** The callback of a disk operation that yields no data; the error is null on success. */
export type DiskDone = (error: DiskError | null) => void;

/** The callback of a read. The content is empty if there is an error. */
export type DiskRead = (error: DiskError | null, content: Uint8Array) => void;

export interface Disk {
  /** The whole file, as a fresh copy. */
  read(file: string, done: DiskRead): void;
  /**
   * Up to `length` bytes from `offset`, as a fresh copy. Read large files this way, so that they need not fit
   * in memory and the node stays responsive.
   */
  readPart(file: string, offset: number, length: number, done: DiskRead): void;
  /** The size of the file in bytes. */
  size(file: string, done: (error: DiskError | null, bytes: number) => void): void;
  /** The file names, sorted. */
  list(done: (error: DiskError | null, files: readonly string[]) => void): void;
  /** Writes at `offset` (bytes), creating the file and filling a gap with zeros. `bytes` is copied. */
  write(file: string, offset: number, bytes: Uint8Array, done?: DiskDone): void;
  /** Writes at the end of the file, creating it. `bytes` is copied. */
  append(file: string, bytes: Uint8Array, done?: DiskDone): void;
  /** Truncates the file to `size` bytes, or extends it with zeros. */
  truncate(file: string, size: number, done?: DiskDone): void;
  /** Makes all earlier writes to the file durable. Concurrent syncs are grouped. */
  sync(file: string, done: DiskDone): void;
  /** Replaces `to` if it exists. Atomic, and durable after `syncDir`. */
  rename(from: string, to: string, done?: DiskDone): void;
  /** Durable after `syncDir`. */
  remove(file: string, done?: DiskDone): void;
  syncDir(done: DiskDone): void;
}
