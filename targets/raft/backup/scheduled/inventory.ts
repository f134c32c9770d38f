/**
 * Which scheduled backups a node has, and which of them can be restored. A *scan* reads the directory and the
 * headers. A *scrub* also reads every file to its end, to find what was damaged after it was verified.
 */
import { BadInputError, type DiskError, type Env, inOrder } from '../../../../src/index.ts';
import { BackupReader, type Extent } from '../backup-file.ts';
import { type Chain, chainsOf, type Damage, isBackupFile, type StoredFile } from './archive.ts';

const HEADER_BYTES = 512;
/** Small reads keep the node's turns short. */
const READ_BYTES = 64 << 10;

type Done = (error: DiskError | null) => void;

export class Inventory {
  /** Oldest first, as of the last scan or scrub; null before the first. */
  chains: readonly Chain[] | null = null;
  /** Called when `chains` has been read again. */
  onUpdate: () => void = () => {};
  readonly #env: Env<never>;
  /** What scrubs have found, by file. */
  #damage = new Map<string, Damage>();
  /** One pass runs at a time, so that a slow one cannot replace a newer result. These await the next. */
  readonly #waiting: { readonly isScrub: boolean; readonly done: Done }[] = [];
  #isReading = false;

  constructor(env: Env<never>) {
    this.#env = env;
  }

  scan(done: Done): void {
    this.#waiting.push({ isScrub: false, done });
    this.#startPass();
  }

  scrub(done: Done): void {
    this.#waiting.push({ isScrub: true, done });
    this.#startPass();
  }

  #startPass(): void {
    if (this.#isReading || this.#waiting.length === 0) return;
    this.#isReading = true;
    const waiting = this.#waiting.splice(0);
    const isScrub = waiting.some((each) => each.isScrub);
    this.#env.disk.list((error, names) => {
      const files: StoredFile[] = [];
      const add = (file: string, next: Done) =>
        this.#read(file, isScrub, (stored) => {
          if (stored !== null) files.push(stored);
          next(null);
        });
      inOrder(
        names.filter(isBackupFile).map((file) => (next) => add(file, next)),
        () => {
          if (error === null) this.#update(files);
          for (const { done } of waiting) done(error);
          this.#isReading = false;
          this.#startPass();
        },
      );
    });
  }

  #update(files: readonly StoredFile[]): void {
    const known = this.#damage;
    this.#damage = new Map();
    for (const { file, damage } of files) {
      if (damage === null) continue;
      this.#damage.set(file, damage);
      if (!known.has(file)) this.#env.log({ name: 'backup-damaged', file, reason: damage.reason });
    }
    this.chains = chainsOf(files);
    this.onUpdate();
  }

  /** Calls back with null if the file has been deleted. */
  #read(file: string, isScrub: boolean, done: (stored: StoredFile | null) => void): void {
    const { disk } = this.#env;
    let extent: Extent | null = null;
    const onExtent = (found: Extent) => {
      extent = found;
    };
    const reader = new BackupReader({ onExtent, onState() {}, onCommand() {} });
    const known = isScrub ? null : (this.#damage.get(file) ?? null);
    disk.size(file, (sizeError, bytes) => {
      const end = (damage: Damage | null) => done({ file, bytes, extent, damage });
      const read = (offset: number): void =>
        disk.readPart(file, offset, isScrub ? READ_BYTES : HEADER_BYTES, (readError, piece) => {
          const error = sizeError ?? readError;
          if (error === 'ENOENT') return done(null);
          if (error !== null) return end({ reason: `it cannot be read (${error})`, isPermanent: false });
          const damage = feed(reader, piece);
          if (damage !== null || piece.length === 0 || (!isScrub && extent !== null)) end(damage ?? known);
          else read(offset + piece.length);
        });
      read(0);
    });
  }
}

/** An empty piece is the end of the file. */
function feed(reader: BackupReader, piece: Uint8Array): Damage | null {
  try {
    if (piece.length > 0) reader.push(piece);
    else reader.end();
    return null;
  } catch (error) {
    if (!(error instanceof BadInputError)) throw error;
    return { reason: error.message, isPermanent: error.code !== 'backup-newer' };
  }
}
