/**
 * The scheduled backups on a node's disk. Each file is in the format of `ctl backup`, so a copy of it can be
 * restored without the node. A *chain* is a full backup and the incremental ones that build on it.
 *
 *     backup-000003          a full backup
 *     backup-000003-000001   the first incremental backup after it
 *     backup.new             being written or verified
 */
import { BadInputError, type Disk, type DiskError, inOrder, numberedFile } from '../../../../src/index.ts';
import { BackupReader, type Extent } from '../backup-file.ts';

export const STAGED_FILE = 'backup.new';
const FILE = /^backup-(\d{6,15})(?:-(\d{6}))?$/;
/** A file name has room for this many incremental backups. */
export const INCREMENTALS_MAX = 999_999;
const HEADER_BYTES = 512;

export interface StoredBackup {
  readonly file: string;
  readonly bytes: number;
  /** Null if the header is corrupt. */
  readonly extent: Extent | null;
}

export interface Chain {
  readonly number: number;
  /** Oldest first. */
  readonly backups: StoredBackup[];
}

/** Position 0 is the full backup. */
export function fileOf(chain: number, position: number): string {
  const full = numberedFile('backup', chain);
  return position === 0 ? full : numberedFile(full, position);
}

export function isBackupFile(file: string): boolean {
  return FILE.test(file);
}

/** The files that a restore of this one reads, in order. */
export function filesUpTo(file: string): string[] {
  const [, chain, position = 0] = FILE.exec(file)!;
  return Array.from({ length: Number(position) + 1 }, (_, at) => fileOf(Number(chain), at));
}

/** No file or header is missing. Only a restore shows whether the rest is intact. */
export function isComplete({ number, backups }: Chain): boolean {
  return backups.every(({ file, extent }, at) => extent !== null && file === fileOf(number, at));
}

/** Reads the directory and the headers. The chains are oldest first. */
export function scan(disk: Disk, done: (error: DiskError | null, chains: readonly Chain[]) => void): void {
  disk.list((listError, names) => {
    const chains = new Map<number, Chain>();
    const add = (file: string, next: (error: DiskError | null) => void) =>
      disk.size(file, (sizeError, bytes) =>
        disk.readPart(file, 0, HEADER_BYTES, (readError, start) => {
          const error = sizeError ?? readError;
          const number = Number(FILE.exec(file)![1]);
          if (error === null) {
            if (!chains.has(number)) chains.set(number, { number, backups: [] });
            chains.get(number)!.backups.push({ file, bytes, extent: extentAt(start) });
          }
          next(error === 'ENOENT' ? null : error);
        }),
      );
    inOrder(
      names.filter(isBackupFile).map((file) => (next) => add(file, next)),
      (error) =>
        done(
          listError ?? error,
          [...chains.values()].sort((a, b) => a.number - b.number),
        ),
    );
  });
}

function extentAt(start: Uint8Array): Extent | null {
  const found: Extent[] = [];
  try {
    new BackupReader({ onExtent: (extent) => void found.push(extent), onState() {}, onCommand() {} }).push(
      start,
    );
  } catch (error) {
    if (!(error instanceof BadInputError)) throw error;
  }
  return found[0] ?? null;
}
