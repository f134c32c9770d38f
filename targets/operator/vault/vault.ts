/** Backup storage: checksummed, write-once files that are deleted with their backup. */
import { crc32, type Disk, Reader, Writer } from '../../../src/index.ts';
import type { Informer } from '../api/informer.ts';
import { type Backup, KIND } from '../databases.ts';

/** `missing`: there is no intact copy. `silent`: unavailable, but a copy may exist. */
export type Fetched = Uint8Array | 'missing' | 'silent';

export interface Vault {
  /** Calls back with null once the file is durable, or with an error message. */
  put(file: string, content: Uint8Array, done: (problem: string | null) => void): void;
  get(file: string, done: (fetched: Fetched) => void): void;
}

const FILE = /^(backup-([0-9a-f-]{36})-(\d+)-[0-9a-z]+)-\d+$/;
const CHECKSUM_BYTES = 4;

/** Each attempt has its own location, so that a deposed operator cannot overwrite another one's files. */
export function locationFor({ metadata }: Backup, attempt: number): string {
  return `backup-${metadata.uid}-${metadata.resourceVersion}-${attempt.toString(36)}`;
}

export function fileOf(location: string, chunk: number): string {
  return `${location}-${chunk}`;
}

/** A vault on a single disk. */
export class DiskVault implements Vault {
  readonly #disk: Disk;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  put(file: string, content: Uint8Array, done: (problem: string | null) => void): void {
    const then = (next: () => void) => (error: string | null) =>
      error === null ? next() : done(`the disk of the backups says ${error}`);
    const bytes = new Writer(content.length + CHECKSUM_BYTES).u32(crc32(content)).raw(content).bytesView();
    const syncName = () => this.#disk.syncDir(then(() => done(null)));
    if (!FILE.test(file)) done(`${file} is not a valid backup chunk name`);
    else
      this.#disk.write(
        file,
        0,
        bytes,
        then(() => this.#disk.sync(file, then(syncName))),
      );
  }

  get(file: string, done: (fetched: Fetched) => void): void {
    if (!FILE.test(file)) done('missing');
    else
      this.#disk.read(file, (error, bytes) => {
        const isIntact =
          bytes.length > CHECKSUM_BYTES && new Reader(bytes).u32() === crc32(bytes, CHECKSUM_BYTES);
        if (isIntact) done(bytes.subarray(CHECKSUM_BYTES));
        else done(error === 'EIO' ? 'silent' : 'missing');
      });
  }

  /**
   * Deletes unreferenced files. The informer may lag behind a new backup, but must not have skipped any
   * event.
   */
  clear(informer: Informer): void {
    this.#disk.list((_, files) => {
      const backups = new Map(informer.list<Backup>(KIND.backup).map((each) => [each.metadata.uid, each]));
      for (const file of files) {
        const [, location, uid = '', revision] = FILE.exec(file) ?? [];
        const { metadata, status } = backups.get(uid) ?? {};
        // An attempt can succeed only while its backup is unchanged. Stale ones are deleted, or a full disk
        // would stay full.
        const isRetained = status?.location === location || metadata?.resourceVersion === revision;
        if (!isRetained && Number(revision) <= informer.revision) this.#disk.remove(file);
      }
    });
  }
}
