/** Unpacks gzip data piece by piece. Readers are synchronous, and Node's own zlib streams are not. */
import { createRequire } from 'node:module';
import { BadInputError, messageOf } from '../core/errors.ts';

/** Deflate expands data at most 1,032 times, so a piece unpacks to at most 17 MB. */
const PIECE_BYTES = 16 * 1024;

export function isGzip(head: Buffer): boolean {
  return head[0] === 0x1f && head[1] === 0x8b;
}

/** Throws `BadInputError` if the data is damaged or truncated. `name` is the file's name in that message. */
export function* unpackedChunks(packed: Iterable<Buffer>, name: string): Generator<Buffer> {
  // The library is loaded on use, to keep start-up fast.
  const { Gunzip } = createRequire(import.meta.url)('minizlib') as typeof import('minizlib');
  const gunzip = new Gunzip({});
  const unpacked: Buffer[] = [];
  let failure: unknown;
  gunzip.on('data', (chunk) => unpacked.push(chunk));
  gunzip.on('error', (error) => {
    failure ??= error;
  });
  const takeOutput = (): Buffer => {
    if (failure === undefined) return Buffer.concat(unpacked.splice(0));
    const cause = messageOf(failure).replace(/^zlib: /, '');
    throw new BadInputError('malformed-history', `${name} is a damaged gzip file: ${cause}`, failure);
  };
  try {
    for (const chunk of packed) {
      for (let at = 0; at < chunk.length; at += PIECE_BYTES) {
        const piece = chunk.subarray(at, at + PIECE_BYTES);
        gunzip.write(piece);
        // zlib takes a zero byte after a member for padding, and would silently skip whatever follows it.
        if (piece.subarray(gunzip.handle?.bytesWritten).some((byte) => byte !== 0))
          failure ??= new Error('it has more data after the end of its compressed content');
        yield takeOutput();
      }
    }
    gunzip.end();
    yield takeOutput();
  } finally {
    gunzip.close();
  }
}
