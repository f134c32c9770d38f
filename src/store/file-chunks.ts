/** Streams a file as chunks of UTF-8 text, without the byte order mark. */
import { isAscii } from 'node:buffer';
import { closeSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { guarded } from './file-errors.ts';

/** Longer strings are large objects for V8, and each would cost fresh pages. */
const CHUNK_BYTES = 96 * 1024;
const BYTE_ORDER_MARK = '\uFEFF';

export function* fileChunks(path: string, chunkBytes = CHUNK_BYTES): Generator<string> {
  const fd = guarded({ verb: 'read', path }, () => openSync(path, 'r'));
  try {
    const bytes = Buffer.allocUnsafe(chunkBytes);
    const decoder = new StringDecoder('utf8');
    let isFirst = true;
    let isPlain = true;
    for (;;) {
      const count = guarded({ verb: 'read', path }, () => readSync(fd, bytes));
      if (count === 0) break;
      const chunk = bytes.subarray(0, count);
      // ASCII needs no decoding, unless the previous chunk may have ended inside a character.
      const wasPlain = isPlain;
      isPlain = isAscii(chunk);
      const text = isPlain && wasPlain ? chunk.toString('latin1') : decoder.write(chunk);
      if (text === '') continue;
      yield isFirst && text.startsWith(BYTE_ORDER_MARK) ? text.slice(1) : text;
      isFirst = false;
    }
    yield decoder.end();
  } finally {
    closeSync(fd);
  }
}
