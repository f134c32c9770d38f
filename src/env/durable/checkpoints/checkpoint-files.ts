/**
 * The checkpoint files on disk:
 *
 *     NAME-manifest     names the current checkpoint
 *     NAME-000007       its parts
 *     NAME-000008.new   an uncommitted checkpoint
 *
 * A file gets its final name only after the manifest refers to it, and renames become durable in order. So
 * a committed file without a manifest means that the manifest was lost.
 */
import type { Disk, DiskDone, DiskError } from '../../disk.ts';
import { MalformedError } from '../../wire/reader.ts';
import { CorruptFileError } from '../corrupt-file.ts';
import { inOrder } from '../in-order.ts';
import { numberedFile, numbersOf } from '../numbered-file.ts';
import { writeEnd } from '../replace-file.ts';
import { decodeManifest, encodeManifest, type Manifest } from './manifest.ts';

const NEW = '.new';

export class CheckpointFiles {
  readonly #disk: Disk;
  readonly #name: string;
  readonly #manifest: string;
  readonly #newManifest: string;
  #lastNumber = 0;
  /** The number of the current file; 0 if there is none. */
  #kept = 0;
  /** Readers per file; a file is retained until they finish. */
  readonly #readers = new Map<number, number>();

  constructor(disk: Disk, name: string) {
    this.#disk = disk;
    this.#name = name;
    this.#manifest = `${name}-manifest`;
    this.#newManifest = `${name}-manifest${NEW}`;
  }

  /** The name of a committed file. */
  file(number: number): string {
    return numberedFile(this.#name, number);
  }

  /** The name of an uncommitted file. */
  newFile(number: number): string {
    return numberedFile(this.#name, number, NEW);
  }

  newNumber(): number {
    return ++this.#lastNumber;
  }

  /** Finds the current checkpoint, and cleans up after a crash. Throws `CorruptFileError` from a callback. */
  recover(done: (manifest: Manifest | null) => void): void {
    const disk = this.#disk;
    disk.list((listError, names) => {
      disk.read(this.#manifest, (readError, bytes) => {
        const isThere = readError !== 'ENOENT';
        const manifest = isThere ? this.#decode(listError ?? readError, bytes) : null;
        this.#tidy(names, manifest?.file ?? 0);
        // What was read may only be in the page cache.
        disk.syncDir((error) => {
          if (error !== null)
            throw new CorruptFileError(`the names of ${this.#name} are not durable (${error})`);
          done(manifest);
        });
      });
    });
  }

  #decode(error: DiskError | null, bytes: Uint8Array): Manifest {
    if (error !== null) throw new CorruptFileError(`${this.#manifest} cannot be read (${error})`);
    try {
      return decodeManifest(bytes);
    } catch (thrown) {
      if (!(thrown instanceof MalformedError)) throw thrown;
      throw new CorruptFileError(`${this.#manifest} is damaged: ${thrown.message}`);
    }
  }

  #tidy(names: readonly string[], kept: number): void {
    const [named, unnamed] = [numbersOf(names, this.#name), numbersOf(names, this.#name, NEW)];
    if (kept === 0 && named.length > 0)
      throw new CorruptFileError(`${this.#manifest} is missing, but ${this.file(named[0]!)} is there`);
    if (unnamed.includes(kept)) this.#disk.rename(this.newFile(kept), this.file(kept));
    else if (kept > 0 && !named.includes(kept))
      throw new CorruptFileError(`${this.file(kept)} is missing, and the state that it held`);
    if (names.includes(this.#newManifest)) this.#disk.remove(this.#newManifest);
    for (const each of named) if (each !== kept) this.#disk.remove(this.file(each));
    for (const each of unnamed) if (each !== kept) this.#disk.remove(this.newFile(each));
    this.#kept = kept;
    this.#lastNumber = Math.max(kept, ...named, ...unnamed);
  }

  /** Makes it current; its parts are durable. */
  keep(manifest: Manifest, done: DiskDone): void {
    const disk = this.#disk;
    const { file } = manifest;
    const before = this.#kept;
    const aside = this.#newManifest;
    inOrder(
      [
        (next) => writeEnd(disk, { file: aside, offset: 0, bytes: encodeManifest(manifest) }, next),
        (next) => disk.rename(aside, this.#manifest, next),
        (next) => {
          if (file === before) next(null);
          else disk.rename(this.newFile(file), this.file(file), next);
        },
        (next) => disk.syncDir(next),
        (next) => {
          this.#kept = file;
          if (before > 0) this.#removeUnused(before);
          next(null);
        },
      ],
      done,
    );
  }

  /** Retains the file until `release`. */
  hold(number: number): void {
    this.#readers.set(number, (this.#readers.get(number) ?? 0) + 1);
  }

  release(number: number): void {
    this.#readers.set(number, this.#readers.get(number)! - 1);
    this.#removeUnused(number);
  }

  #removeUnused(number: number): void {
    if (number === this.#kept || this.#readers.get(number)) return;
    this.#readers.delete(number);
    this.#disk.remove(this.file(number));
  }
}
