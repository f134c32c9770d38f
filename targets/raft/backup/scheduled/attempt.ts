/**
 * One attempt at a scheduled backup: download it to a staged file, restore its chain from the disk into an
 * empty store, and only then give the file its name.
 */
import { BadInputError, type Env, inOrder, type Timer, Writer, writeEnd } from '../../../../src/index.ts';
import type { BackupClient, BackupSink } from '../backup-client.ts';
import type { Extent } from '../backup-file.ts';
import { BackupOpener } from '../operator.ts';
import { filesUpTo, STAGED_FILE } from './archive.ts';

/** Small writes and reads keep the log's syncs and the node's turns short. */
const WRITE_BYTES = 256 << 10;
const READ_BYTES = 64 << 10;

export interface Failure {
  readonly reason: string;
  /** `outdated`: the group cannot extend the chain. `damaged`: an earlier file of it does not restore. */
  readonly chain?: 'outdated' | 'damaged';
}

export interface AttemptOptions {
  readonly client: BackupClient;
  readonly file: string;
  /** The backup that this one builds on, if it is incremental. */
  readonly since: Extent | undefined;
  /** A revision that the store had reached before the attempt. */
  readonly minRevision: number;
  /** The download is abandoned after this long without progress. */
  readonly idleTimeoutMs: number;
  done(failure: Failure | null): void;
}

export class Attempt implements BackupSink {
  readonly #env: Env<never>;
  readonly #options: AttemptOptions;
  readonly #buffer = new Writer();
  #offset = 0;
  /** The most bytes received. A download that keeps starting over makes no progress. */
  #reached = 0;
  #timer: Timer | null = null;
  #isOver = false;

  constructor(env: Env<never>, options: AttemptOptions) {
    this.#env = env;
    this.#options = options;
  }

  start(): void {
    this.#onProgress();
    this.#options.client.take(this, this.#options.since);
  }

  #onProgress(): void {
    this.#timer?.cancel();
    this.#timer = this.#env.after(this.#options.idleTimeoutMs, () =>
      this.#finish({ reason: 'the download made no progress: the group may have no leader' }),
    );
  }

  begin(): void {
    this.#offset = 0;
    this.#buffer.clear();
  }

  write(bytes: Uint8Array): void {
    const received = this.#offset + this.#buffer.raw(bytes).length;
    if (received <= this.#reached) return;
    this.#reached = received;
    this.#onProgress();
  }

  whenReady(more: () => void): void {
    if (this.#buffer.length < WRITE_BYTES) more();
    else this.#flush(more);
  }

  end(outcome: Extent | BadInputError): void {
    this.#timer?.cancel();
    if (outcome instanceof BadInputError) this.#finish({ reason: outcome.message, chain: 'outdated' });
    else this.#flush(() => this.#verify());
  }

  #flush(next: () => void): void {
    const end = { file: STAGED_FILE, offset: this.#offset, bytes: this.#buffer.bytesView() };
    this.#offset += end.bytes.length;
    writeEnd(this.#env.disk, end, (error) => {
      if (error !== null) this.#finish({ reason: `${STAGED_FILE} cannot be written (${error})` });
      else if (!this.#isOver) next();
    });
    this.#buffer.clear();
  }

  #verify(): void {
    const files = [...filesUpTo(this.#options.file).slice(0, -1), STAGED_FILE];
    const opener = new BackupOpener(this.#env.settings);
    const read = (at: number, offset: number): void => {
      const file = files[at]!;
      this.#env.disk.readPart(file, offset, READ_BYTES, (error, piece) => {
        let revision = 0;
        try {
          if (error !== null) throw new BadInputError('backup-damaged', `it cannot be read (${error})`);
          if (piece.length > 0) opener.push(piece);
          else revision = opener.end().store.revision;
        } catch (thrown) {
          if (!(thrown instanceof BadInputError)) throw thrown;
          const reason = `${file} does not restore: ${thrown.message}`;
          this.#finish(file === STAGED_FILE ? { reason } : { reason, chain: 'damaged' });
          return;
        }
        if (piece.length > 0) read(at, offset + piece.length);
        else if (file !== STAGED_FILE) read(at + 1, 0);
        else this.#commit(revision);
      });
    };
    read(0, 0);
  }

  #commit(revision: number): void {
    const { disk } = this.#env;
    const { file, minRevision } = this.#options;
    if (revision < minRevision) {
      const reason = `it restores revision ${revision}, but the store had reached ${minRevision}`;
      this.#finish({ reason, chain: 'outdated' });
      return;
    }
    inOrder([(next) => disk.rename(STAGED_FILE, file, next), (next) => disk.syncDir(next)], (error) =>
      this.#finish(error === null ? null : { reason: `${file} cannot be named (${error})` }),
    );
  }

  #finish(failure: Failure | null): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#timer?.cancel();
    this.#options.client.cancel();
    if (failure === null) this.#options.done(null);
    else this.#env.disk.remove(STAGED_FILE, () => this.#options.done(failure));
  }
}
