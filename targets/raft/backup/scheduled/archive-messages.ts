/** The `archive` request, which lists a node's scheduled backups or reads a part of one, and its server. */
import { type Disk, MalformedError, Reader, Writer } from '../../../../src/index.ts';
import { type Chain, isBackupFile } from './archive.ts';
import type { Inventory } from './inventory.ts';

const PIECE_BYTES = 256 << 10;

/** The error in response to a request for the list, until the scrub has ended. */
export const SCRUBBING = 'scrubbing';

/** An empty file name requests the list: offset 0 starts a scrub, and any other polls for its result. */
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

export class ArchiveServer {
  readonly #disk: Disk;
  readonly #inventory: Inventory;
  /** The scrubs that clients await, and the response from the last one. */
  #scrubs = 0;
  #list: Uint8Array | null = null;

  constructor(disk: Disk, inventory: Inventory) {
    this.#disk = disk;
    this.#inventory = inventory;
  }

  serve(request: Uint8Array, respond: (body: Uint8Array) => void): void {
    const { file, offset } = readRequest(request);
    if (file === '') {
      if (offset === 0 || (this.#list === null && this.#scrubs === 0)) this.#scrub();
      respond(this.#scrubs > 0 ? start(SCRUBBING).bytesView() : this.#list!);
    } else if (file === null || !isBackupFile(file)) respond(start('ENOENT').bytesView());
    else
      this.#disk.readPart(file, offset, PIECE_BYTES, (error, piece) =>
        respond(start(error).raw(piece).bytesView()),
      );
  }

  #scrub(): void {
    this.#scrubs++;
    this.#inventory.scrub((error) => {
      this.#scrubs--;
      this.#list = start(error).string(JSON.stringify(this.#inventory.chains)).bytesView();
    });
  }
}

function start(error: string | null): Writer {
  return new Writer().string(error ?? '');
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
