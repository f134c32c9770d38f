/** Reads the body of an HTTP response, and decodes its compression and its charset. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { messageOf } from '../../core/errors.ts';
import { Obstacle, type Response } from '../protocol.ts';
import { parseBody, Unexpected } from '../result.ts';

/** The limit applies before and after decompression. */
const BODY_BYTES_MAX = 256 << 20;
const CHARSETS_BY_BOM: Readonly<Record<string, string>> = {
  efbbbf: 'utf-8',
  fffe: 'utf-16le',
  feff: 'utf-16be',
};

type Decompress = (bytes: Buffer, options: { maxOutputLength: number }) => Buffer;

/** Rejects if the body is known to be incomplete, or cannot be decoded. */
export async function readResponse(
  message: IncomingMessage,
  method: string,
  bytesMax: number = BODY_BYTES_MAX,
): Promise<Response> {
  const { statusCode: status = 0, headers } = message;
  const bytes = await decompressed(await allBytes(message, bytesMax), headers, bytesMax);
  const text = decodedText(bytes, headers);
  const hasNoBody = method === 'HEAD' || status === 204 || status === 304;
  const isFramed = 'content-length' in headers || /chunked\s*$/i.test(headers['transfer-encoding'] ?? '');
  const response = { isSuccess: status >= 200 && status < 300, status, headers, body: parseBody(text), text };
  return hasNoBody || isFramed ? response : { ...response, mayBeCut: true };
}

function tooLarge(bytesMax: number): Obstacle {
  return new Obstacle('response-too-large', `the response exceeds the limit of ${bytesMax / (1 << 20)} MiB`);
}

function allBytes(message: IncomingMessage, bytesMax: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    message.on('error', reject).on('end', () => resolve(Buffer.concat(chunks)));
    message.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes <= bytesMax) return;
      chunks.length = 0;
      reject(tooLarge(bytesMax));
      message.destroy();
    });
  });
}

async function decompressed(body: Buffer, headers: IncomingHttpHeaders, bytesMax: number): Promise<Buffer> {
  const listed = `${headers['content-encoding'] ?? ''},${headers['transfer-encoding'] ?? ''}`.toLowerCase();
  // Some servers put `none` or the charset here.
  const codings = listed.split(/[\s,]+/).filter((each) => !/^(identity|chunked|none|utf-?8|)$/.test(each));
  if (codings.length === 0 || body.length === 0) return body;
  const { default: zlib } = await import('node:zlib');
  // Some servers omit the zlib header, whose low four bits are 8.
  const inflate: Decompress = (bytes, options) =>
    (bytes[0]! % 16 === 8 ? zlib.inflateSync : zlib.inflateRawSync)(bytes, options);
  const decoders = new Map<string, Decompress>([
    ['gzip', zlib.gunzipSync],
    ['x-gzip', zlib.gunzipSync],
    ['deflate', inflate],
    ['br', zlib.brotliDecompressSync],
  ]);
  return codings.reduceRight((bytes, coding) => {
    const decode = decoders.get(coding);
    if (decode === undefined)
      throw new Unexpected(`the response has the encoding "${coding}"; gzip, deflate and br are supported`);
    try {
      return decode(bytes, { maxOutputLength: bytesMax });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') throw tooLarge(bytesMax);
      throw new Unexpected(`the response is not valid ${coding}: ${messageOf(error)}`);
    }
  }, body);
}

/** Invalid bytes in a known charset become U+FFFD, so that the checkers see corrupted data. */
function decodedText(bytes: Buffer, headers: IncomingHttpHeaders): string {
  const marked = CHARSETS_BY_BOM[bytes.toString('hex', 0, 3)] ?? CHARSETS_BY_BOM[bytes.toString('hex', 0, 2)];
  const charset = marked ?? /;\s*charset="?([^\s";]+)/i.exec(headers['content-type'] ?? '')?.[1];
  if (charset === undefined) return bytes.toString();
  try {
    return new TextDecoder(charset).decode(bytes);
  } catch {
    // Labels such as `utf8mb4` and `binary` occur on ordinary text.
    const text = bytes.toString();
    if (!text.includes('\uFFFD') && !text.includes('\0')) return text;
    throw new Unexpected(`the response has the unknown charset "${charset}"`);
  }
}
