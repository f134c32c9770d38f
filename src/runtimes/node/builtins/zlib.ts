/** `node:zlib`: the real compressors, driven synchronously instead of on the thread pool. */
import { Duplex, type Transform, type TransformCallback } from 'node:stream';
import zlib from 'node:zlib';
import type { NodeHost } from '../host.ts';
import { afterJob, withCallback } from './thread-pool.ts';
import { overriding, rejecting, rejectingPresent } from './unsupported.ts';

/** The undocumented but long-stable parts of a zlib stream. */
interface ZlibStream extends Transform {
  _handle: { close(): void } | null;
  _defaultFlushFlag: number;
  _finishFlushFlag: number;
  _processChunk(chunk: Buffer, flushFlag: number): Buffer;
}

/** They use the real disk, clock and thread pool. */
const ARCHIVES = ['ZipEntry', 'ZipFile', 'ZipBuffer', 'createZipArchive', 'createZipArchiveSync', 'zipFiles'];

function simulatedZlib(host: NodeHost): object {
  const real = zlib as unknown as Record<string, unknown>;
  const overrides: Record<string, unknown> = rejectingPresent(host, 'zlib', zlib, ARCHIVES);
  for (const name of Object.keys(zlib)) {
    if (ARCHIVES.includes(name)) continue;
    if (name.endsWith('Sync')) overrides[name.slice(0, -4)] = withCallback(host, real[name] as () => unknown);
    if (!name.startsWith('create')) continue;
    const Real = real[name.slice('create'.length)] as (new (options: unknown) => ZlibStream) | undefined;
    if (Real === undefined) {
      overrides[name] = rejecting(host, `zlib.${name}`);
      continue;
    }
    // biome-ignore lint/complexity/useArrowFunction: it must be usable with `new`.
    const create = function (options: unknown): ZlibStream {
      const stream = new Real(options);
      stream._transform = (chunk: Buffer, _encoding, done) => transform(host, stream, chunk, done);
      return stream;
    };
    overrides[name] = create;
    overrides[name.slice('create'.length)] = Object.assign(create, { prototype: Real.prototype });
  }
  return overriding(zlib, overrides);
}

function transform(host: NodeHost, stream: ZlibStream, chunk: Buffer, done: TransformCallback): void {
  try {
    const output = processChunk(stream, chunk);
    afterJob(host, () => {
      if (output.length > 0) stream.push(output);
      done();
    });
  } catch (error) {
    done(error as Error);
  }
}

/** `_processChunk` is meant for a single use, so the handle is kept from being closed. */
function processChunk(stream: ZlibStream, chunk: Buffer): Buffer {
  const handle = stream._handle!;
  const errorListeners = stream.listenerCount('error');
  handle.close = () => {};
  try {
    // Copied, because the next call reuses the buffer.
    return Buffer.from(stream._processChunk(chunk, flushFlagOf(stream, chunk)));
  } finally {
    Reflect.deleteProperty(handle, 'close');
    if (!stream.destroyed) stream._handle = handle;
    for (const added of stream.listeners('error').slice(errorListeners))
      stream.off('error', added as () => void);
  }
}

function flushFlagOf(stream: ZlibStream, chunk: Buffer): number {
  if (stream.writableEnded && stream.writableLength === chunk.byteLength) return stream._finishFlushFlag;
  // `flush()` writes an empty buffer that carries its flag.
  const [marker] = chunk.length === 0 ? Object.getOwnPropertySymbols(chunk) : [];
  return marker === undefined ? stream._defaultFlushFlag : Reflect.get(chunk, marker);
}

const FORMATS: Readonly<Record<string, readonly [string, string]>> = {
  gzip: ['createGzip', 'createGunzip'],
  deflate: ['createDeflate', 'createInflate'],
  'deflate-raw': ['createDeflateRaw', 'createInflateRaw'],
};

/** `CompressionStream` and `DecompressionStream`, on the simulated module. */
export function compressionStreams(host: NodeHost): readonly unknown[] {
  return [0, 1].map(
    (direction) =>
      class {
        constructor(format: string) {
          const create = FORMATS[format]?.[direction];
          if (create === undefined)
            throw new TypeError(`The argument 'format' is invalid. Received '${format}'`);
          Object.assign(this, Duplex.toWeb(host.builtin<Record<string, () => Duplex>>('zlib')[create]!()));
        }
      },
  );
}

export const ZLIB_MODULES = { zlib: simulatedZlib } as const;
