/** The `archive` request, which lists a node's scheduled backups or reads a part of one, and its server. */
import { type Disk, MalformedError, Reader, Writer } from '../../../../src/index.ts';
import { type Chain, isBackupFile, scan } from './archive.ts';

const PIECE_BYTES = 256 << 10;

/** An empty file name requests the list. */
export function writeArchiveRequest(file: string, offset: number): Uint8Array {
  return new Writer(64).string(file).varint(offset).bytesCopy();
}

/** The error is empty on success. The content is the list as JSON, or a piece, which is empty at the end. */
export function readArchiveResponse(response: Uint8Array): { error: string; content: Uint8Array } {
  const reader = new Reader(response);
  return { error: reader.string(), content: reader.rest() };
}

export function chainsIn(content: Uint8Array): Chain[] {
  return JSON.parse(new Reader(content).string());
}

export function serveArchive(disk: Disk, request: Uint8Array, respond: (body: Uint8Array) => void): void {
  const start = (error: string | null) => new Writer().string(error ?? '');
  const { file, offset } = readRequest(request);
  if (file === '')
    scan(disk, (error, chains) => respond(start(error).string(JSON.stringify(chains)).bytesView()));
  else if (file === null || !isBackupFile(file)) respond(start('ENOENT').bytesView());
  else
    disk.readPart(file, offset, PIECE_BYTES, (error, piece) => respond(start(error).raw(piece).bytesView()));
}

function readRequest(request: Uint8Array): { file: string | null; offset: number } {
  try {
    const reader = new Reader(request);
    return { file: reader.string(), offset: reader.varint() };
  } catch (error) {
    if (error instanceof MalformedError) return { file: null, offset: 0 };
    throw error;
  }
}
