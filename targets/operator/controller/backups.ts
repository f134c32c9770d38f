/**
 * Streams backups to and from the vault in chunks, so that they can be of any size. An interrupted backup
 * starts over.
 */
import { BadInputError, Writer } from '../../../src/index.ts';
import { BackupOperator, BackupReader, type BackupSink, type OpenedBackup } from '../../raft/system.ts';
import type { Backup, Stored } from '../databases.ts';
import { fileOf, locationFor, type Vault } from '../vault/vault.ts';
import type { AdminTask } from './admin.ts';

const CHUNK_BYTES = 1 << 20;
const ATTEMPTS = 0x1_0000_0000_0000;

/** Copies the database into the vault. A string outcome is an error message. */
export function copying(backup: Backup, vault: Vault, chunkBytes = CHUNK_BYTES): AdminTask<Stored | string> {
  return (env, node, end) => {
    const chunk = new Writer();
    let stored: Stored = { location: '', pieces: 0, bytes: 0 };
    const flush = (next: () => void) => {
      const { location, pieces, bytes } = stored;
      stored = { location, pieces: pieces + 1, bytes: bytes + chunk.length };
      vault.put(fileOf(location, pieces), chunk.bytesCopy(), (problem) =>
        problem === null ? next() : end(problem),
      );
      chunk.clear();
    };
    const sink: BackupSink = {
      begin() {
        stored = { location: locationFor(backup, env.random.int(ATTEMPTS)), pieces: 0, bytes: 0 };
        chunk.clear();
      },
      write: (bytes) => void chunk.raw(bytes),
      whenReady: (more) => (chunk.length < chunkBytes ? more() : flush(more)),
      end: (outcome) => (outcome instanceof BadInputError ? end(outcome.message) : flush(() => end(stored))),
    };
    const operator = new BackupOperator(env, node);
    operator.backUp(sink);
    return (from, message) => message.kind === 'reply' && operator.onReply(from, message);
  };
}

/** Replaces the database's contents with the backup. */
export function restoring(opened: OpenedBackup): AdminTask<boolean> {
  return (env, node, end) => {
    const operator = new BackupOperator(env, node);
    operator.restore(opened, { force: true }, (error) => end(error === null));
    return (from, message) => message.kind === 'reply' && operator.onReply(from, message);
  };
}

/** Consumes chunks. Throws `BadInputError` if the backup is incomplete or corrupt. */
interface ChunkSink<T> {
  push(chunk: Uint8Array): void;
  end(): T;
}

/** `corruption` describes permanent corruption. If neither field is set, the vault is unavailable. */
export interface ReadResult<T> {
  readonly value?: T;
  readonly corruption?: string;
}

export function read<T>(
  { vault, location, pieces }: Stored & { vault: Vault },
  sink: ChunkSink<T>,
  done: (result: ReadResult<T>) => void,
): void {
  const consume = (chunk: Uint8Array, isLast: boolean): ReadResult<T> | null => {
    try {
      sink.push(chunk);
      return isLast ? { value: sink.end() } : null;
    } catch (error) {
      if (error instanceof BadInputError) return { corruption: error.message };
      throw error;
    }
  };
  const next = (ordinal: number) =>
    vault.get(fileOf(location, ordinal), (chunk) => {
      const failure =
        chunk === 'silent' ? {} : { corruption: `piece ${ordinal + 1} of ${pieces} is missing or damaged` };
      const result = typeof chunk === 'string' ? failure : consume(chunk, ordinal + 1 >= pieces);
      if (result === null) next(ordinal + 1);
      else done(result);
    });
  next(0);
}

/** Verifies all checksums and discards the data. */
export function verifier(): ChunkSink<true> {
  const reader = new BackupReader({ onExtent() {}, onState() {}, onCommand() {} });
  return {
    push: (chunk) => reader.push(chunk),
    end() {
      reader.end();
      return true;
    },
  };
}
