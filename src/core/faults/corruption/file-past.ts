/** What one file held earlier: when the load started, and before its latest lost write. */
import { bytesAt, type Digests, dataEndOf, type FileContent, SECTOR_BYTES } from './sectors.ts';

const RETAINED_FILE_BYTES_MAX = 16 * 1024 * 1024;
/** For all files of a node, when the load starts. */
export const RETAINED_BYTES_MAX: number = 64 * 1024 * 1024;

/** A new one describes a file that did not exist when the load started. */
export class FilePast {
  atLoadStart: Digests = new Int32Array(0);
  #stale: Uint8Array = new Uint8Array(0);
  #staleDataEnd = 0;

  /** Returns the number of bytes that it has retained, at most `bytesMax`. */
  onLoadStart(file: FileContent, digests: Digests, bytesMax: number): number {
    this.atLoadStart = digests;
    this.retain(file, dataEndOf(digests), bytesMax);
    return this.#stale.length;
  }

  /** Later lost writes revert to the present content. */
  retain(file: FileContent, dataEnd: number, bytesMax = Infinity): void {
    this.#stale = bytesAt(file, 0, Math.min(dataEnd, bytesMax, RETAINED_FILE_BYTES_MAX));
    this.#staleDataEnd = dataEnd;
  }

  /** Undefined if the sector had content that was not retained. */
  staleSector(offset: number): Uint8Array | undefined {
    const dataEnd = Math.min(offset + SECTOR_BYTES, this.#staleDataEnd);
    if (dataEnd > Math.max(offset, this.#stale.length)) return undefined;
    const bytes = new Uint8Array(SECTOR_BYTES);
    bytes.set(this.#stale.subarray(offset, offset + SECTOR_BYTES));
    return bytes;
  }
}
