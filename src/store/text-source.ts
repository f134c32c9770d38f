/**
 * Where the text of a history comes from: a file, a gzip file, a pipe, standard input, or the directory of
 * another tool's run. A source can be read more than once, because unsorted lines need a second pass.
 */
import { closeSync, existsSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../core/errors.ts';
import { fileChunks } from './file-chunks.ts';
import { guarded } from './file-errors.ts';
import { isGzip, unpackedChunks } from './gzip-chunks.ts';
import { RetainedInput } from './retained-input.ts';

export const STANDARD_INPUT = '-';

export interface Source {
  /** Its name in messages. */
  readonly name: string;
  chunks(): Iterable<string>;
  /** Releases an input that was not read to its end. */
  close?(): void;
}

const CHUNK_BYTES = 96 * 1024;

/** What a Jepsen or Maelstrom store directory may hold, the most complete first. */
const STORE_FILES = ['history.edn', 'history.jsonl', 'history.json', 'history.txt', 'jepsen.log'];
const ETCD_CLIENT = /^client-\d+$/;
const ETCD_OPERATIONS = 'operations.json';

/** The files that make up the history in a directory; empty if it has none. */
export function historyFilesIn(directory: string): string[] {
  const stored = STORE_FILES.flatMap((name) => [name, `${name}.gz`])
    .map((name) => path.join(directory, name))
    .find((file) => existsSync(file));
  if (stored !== undefined) return [stored];
  return guarded({ verb: 'read', path: directory }, () => readdirSync(directory))
    .filter((name) => ETCD_CLIENT.test(name))
    .sort()
    .map((name) => path.join(directory, name, ETCD_OPERATIONS))
    .filter((file) => existsSync(file));
}

/** The files of the history at this path: one, except in an etcd report. */
export function historyFiles(name: string): string[] {
  if (name === STANDARD_INPUT) return [name];
  if (statOf(name)?.isDirectory()) {
    const files = historyFilesIn(name);
    return files.length > 0 ? files : [name];
  }
  const client = path.dirname(path.resolve(name));
  if (path.basename(name) === ETCD_OPERATIONS && ETCD_CLIENT.test(path.basename(client))) {
    const report = path.dirname(client);
    if (historyFilesIn(report).length > 1) {
      const message = `${name} has only one client's operations; check the whole report: ${report}`;
      throw new BadInputError('malformed-history', message);
    }
  }
  return [name];
}

export function openSource(file: string, chunkBytes = CHUNK_BYTES): Source {
  const name = file === STANDARD_INPUT ? 'standard input' : file;
  if (plainSizeOf(file) !== undefined) return { name, chunks: () => fileChunks(file, chunkBytes) };
  const input = new RetainedInput(file === STANDARD_INPUT ? undefined : file, name);
  function* chunks(): Generator<string> {
    const [head] = input;
    yield* decoded(isGzip(head!) ? unpackedChunks(input, name) : input, chunkBytes);
  }
  return { name, chunks, close: () => input.close() };
}

/** The size in bytes of a regular, uncompressed UTF-8 file; undefined for any other source. */
export function plainSizeOf(file: string): number | undefined {
  const stats = file === STANDARD_INPUT ? undefined : statOf(file);
  if (!stats?.isFile()) return undefined;
  return guarded({ verb: 'read', path: file }, () => isPlain(firstBytes(file))) ? stats.size : undefined;
}

function statOf(file: string) {
  try {
    return statSync(file);
  } catch {
    // Opening the file reports the cause.
    return undefined;
  }
}

function firstBytes(file: string): Buffer {
  const fd = openSync(file, 'r');
  try {
    const bytes = Buffer.alloc(2);
    readSync(fd, bytes);
    return bytes;
  } finally {
    closeSync(fd);
  }
}

function isPlain(bytes: Buffer): boolean {
  return !isGzip(bytes) && encodingOf(bytes) === 'utf-8';
}

/** PowerShell redirects output as UTF-16, with a byte order mark. */
function encodingOf(bytes: Buffer): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  return bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : 'utf-8';
}

function* decoded(chunks: Iterable<Buffer>, chunkBytes: number): Generator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  for (const bytes of chunks) {
    for (let at = 0; at < bytes.length; at += chunkBytes) {
      decoder ??= new TextDecoder(encodingOf(bytes));
      yield decoder.decode(bytes.subarray(at, at + chunkBytes), { stream: true });
    }
  }
  yield decoder?.decode() ?? '';
}
