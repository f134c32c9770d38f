/** `FileHandle` of `node:fs/promises`. */
import { EventEmitter } from 'node:events';
import type { ReadStream, WriteStream } from 'node:fs';
import type { Interface } from 'node:readline';
import { toOptions } from './arguments.ts';
import { withReadBuffer } from './callback-api.ts';
import { codedError } from './errors.ts';
import type { Operations } from './operations.ts';

const CLOSED = -1;
const ASYNC_DISPOSE: symbol = (Symbol as { asyncDispose?: symbol }).asyncDispose ?? Symbol('asyncDispose');

export class FileHandle extends EventEmitter {
  readonly #operations: Operations;
  #fd: number;
  /** `close` waits for these. */
  readonly #inFlight = new Set<Promise<unknown>>();
  #closing: Promise<void> | null = null;

  constructor(operations: Operations, fd: number) {
    super();
    this.#operations = operations;
    this.#fd = fd;
  }

  get fd(): number {
    return this.#fd;
  }

  async #call(name: string, ...args: unknown[]): Promise<unknown> {
    if (this.#fd === CLOSED) throw Object.assign(codedError('EBADF', 'file closed'), { syscall: name });
    const { runner, byName, writeFileInChunks } = this.#operations;
    const operation = name === 'writeFile' ? writeFileInChunks : byName[name]!;
    const result = runner.promise(operation(this.#fd, ...args));
    this.#inFlight.add(result);
    try {
      return await result;
    } finally {
      this.#inFlight.delete(result);
    }
  }

  async read(...args: unknown[]): Promise<object> {
    const [buffer, ...rest] = withReadBuffer(args);
    return result({ bytesRead: await this.#call('read', buffer, ...rest), buffer });
  }

  async readv(buffers: unknown, position?: unknown): Promise<object> {
    return result({ bytesRead: await this.#call('readv', buffers, position), buffers });
  }

  async write(buffer: unknown, ...rest: unknown[]): Promise<object> {
    return result({ bytesWritten: await this.#call('write', buffer, ...rest), buffer });
  }

  async writev(buffers: unknown, position?: unknown): Promise<object> {
    return result({ bytesWritten: await this.#call('writev', buffers, position), buffers });
  }

  readFile(options?: unknown): Promise<unknown> {
    return this.#call('readFile', options);
  }

  /** `data` may also be a stream or another iterable of chunks. */
  async writeFile(data: unknown, options?: unknown): Promise<void> {
    if (!isChunks(data)) return void (await this.#call('writeFile', data, options));
    const { flush, ...perChunk } = toOptions(options);
    for await (const chunk of data) await this.#call('writeFile', chunk, perChunk);
    if (flush === true) await this.sync();
  }

  appendFile(data: unknown, options?: unknown): Promise<void> {
    return this.writeFile(data, options);
  }

  sync(): Promise<unknown> {
    return this.#call('fsync');
  }

  datasync(): Promise<unknown> {
    return this.#call('fdatasync');
  }

  truncate(length?: unknown): Promise<unknown> {
    return this.#call('ftruncate', length);
  }

  stat(options?: unknown): Promise<unknown> {
    return this.#call('fstat', options);
  }

  chmod(mode: unknown): Promise<unknown> {
    return this.#call('fchmod', mode);
  }

  chown(uid: unknown, gid: unknown): Promise<unknown> {
    return this.#call('fchown', uid, gid);
  }

  utimes(atime: unknown, mtime: unknown): Promise<unknown> {
    return this.#call('futimes', atime, mtime);
  }

  createReadStream(options?: object): ReadStream {
    return this.#fs().createReadStream('', { ...options, fd: this as never });
  }

  createWriteStream(options?: object): WriteStream {
    return this.#fs().createWriteStream('', { ...options, fd: this as never });
  }

  readLines(options?: object): Interface {
    const readline = this.#operations.host.builtin<typeof import('node:readline')>('readline');
    return readline.createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });
  }

  readableWebStream(): never {
    return this.#operations.host.unsupported('FileHandle.readableWebStream');
  }

  #fs(): typeof import('node:fs') {
    return this.#operations.host.builtin('fs');
  }

  /** A property, as in Node, where programs can pass it on without binding it. */
  readonly close = (): Promise<void> => {
    if (this.#closing === null) {
      this.#closing = this.#closeWhenIdle();
      this.emit('close');
    }
    return this.#closing;
  };

  async #closeWhenIdle(): Promise<void> {
    while (this.#inFlight.size > 0) await Promise.allSettled(this.#inFlight);
    const closed = this.#call('close');
    this.#fd = CLOSED;
    await closed;
  }

  [ASYNC_DISPOSE](): Promise<void> {
    return this.close();
  }
}

export function isChunks(data: unknown): data is AsyncIterable<unknown> | Iterable<unknown> {
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return false;
  return Symbol.asyncIterator in data || Symbol.iterator in data;
}

function result(fields: object): object {
  return Object.assign(Object.create(null), fields);
}
