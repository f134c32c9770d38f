/**
 * File streams. Node's own classes do all their I/O through the `fs` option, so they only need to be given
 * the simulated module.
 */
import fs from 'node:fs';
import { toOptions } from './arguments.ts';
import type { FsFunction } from './callback-api.ts';
import { FileHandle } from './file-handle.ts';

type StreamClass = typeof fs.ReadStream | typeof fs.WriteStream;

/** `module` is the program's `fs`. Streams see the changes that the program makes to it. */
export function streamApi(module: object): Record<string, unknown> {
  const ReadStream = subclass(fs.ReadStream, module);
  const WriteStream = subclass(fs.WriteStream, module);
  return {
    ReadStream,
    WriteStream,
    FileReadStream: ReadStream,
    FileWriteStream: WriteStream,
    createReadStream: (path: unknown, options: unknown) => ReadStream(path, options),
    createWriteStream: (path: unknown, options: unknown) => WriteStream(path, options),
  };
}

/** A function and not a class: graceful-fs calls it with `apply`, and programs call it without `new`. */
function subclass(base: StreamClass, module: object): FsFunction {
  function Stream(this: unknown, path: unknown, options: unknown): unknown {
    if (!(this instanceof Stream)) return Reflect.construct(Stream, [path, options]);
    const given = toOptions(options) as { fd?: unknown; fs?: object };
    const { fd } = given;
    const io = fd instanceof FileHandle ? { fd: fd.fd, fs: closing(module, fd) } : { fs: given.fs ?? module };
    // Node's streams also honour inherited options.
    Reflect.apply(base, this, [path, Object.assign(Object.create(given), io)]);
    if (fd instanceof FileHandle) fd.once('close', () => (this as unknown as fs.ReadStream).close());
    return this;
  }
  Object.setPrototypeOf(Stream.prototype, base.prototype);
  Object.setPrototypeOf(Stream, base);
  return Object.defineProperty(Stream, 'name', { value: base.name });
}

/** The module, except that closing the descriptor closes its handle. */
function closing(module: object, handle: FileHandle): object {
  const close = (_fd: number, callback: (error?: unknown) => void) => handle.close().then(callback, callback);
  return Object.assign(Object.create(module), { close });
}
