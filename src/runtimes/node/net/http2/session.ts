/**
 * An HTTP/2 client (RFC 9113) over a socket that the program supplies: the part of Node's
 * `ClientHttp2Session` that a gRPC library uses. Node's own session cannot serve, because its native code
 * sends frames from the real event loop.
 */
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { messageOf } from '../../../../core/errors.ts';
import { codedError } from '../errors.ts';
import { encodeHeaders, type Header, HeaderDecoder } from './hpack.ts';
import { ClientStream, ERROR, type StreamOwner, WINDOW_BYTES } from './stream.ts';

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const FRAME = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, window: 8, more: 9 } as const;
const FLAG = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32 } as const;
const SETTING = { enablePush: 2, streamsMax: 3, window: 4 } as const;
const FRAME_HEADER_BYTES = 9;
const PAYLOAD_BYTES_MAX = 16_384;
const PRIORITY_BYTES = 5;
const EMPTY = Buffer.alloc(0);

/** What a session needs from its program. */
export interface SessionHost {
  /** Runs `fn` in a later turn. */
  defer(fn: () => void): void;
  unsupported(api: string): never;
}

export class ClientSession extends EventEmitter implements StreamOwner {
  readonly socket: Socket;
  readonly encrypted = false;
  readonly state = { localWindowSize: WINDOW_BYTES, remoteWindowSize: WINDOW_BYTES };
  closed = false;
  destroyed = false;
  readonly #host: SessionHost;
  readonly #authority: string;
  readonly #streams = new Map<number, ClientStream>();
  readonly #decoder = new HeaderDecoder();
  #nextId = 1;
  #streamsMax = Infinity;
  #streamWindowBytes = WINDOW_BYTES;
  #input: Buffer = EMPTY;
  #output: Buffer[] = [];
  /** The parts of a header block, and the flags of its first frame. */
  #block = { parts: [] as Buffer[], flags: 0 };

  constructor(host: SessionHost, authority: string, socket: Socket) {
    super();
    this.#host = host;
    this.#authority = authority;
    this.socket = socket;
    socket.on('data', (bytes: Buffer) => this.#receive(bytes));
    socket.on('error', (error) => this.destroy(error)).on('close', () => this.destroy());
    this.#write(Buffer.from(PREFACE));
    this.#send(FRAME.settings, 0, 0, Buffer.of(0, SETTING.enablePush, 0, 0, 0, 0));
  }

  request(given: Readonly<Record<string, unknown>>): ClientStream {
    if (this.closed) throw codedError('ERR_HTTP2_INVALID_SESSION', 'The session has been destroyed');
    if (given[':method'] !== 'POST') this.#host.unsupported('an HTTP/2 request other than POST');
    if (this.#streams.size >= this.#streamsMax)
      this.#host.unsupported('an HTTP/2 request beyond the number that the server accepts at a time');
    const stream = new ClientStream(this, this.#nextId, this.#streamWindowBytes);
    this.#nextId += 2;
    this.#streams.set(stream.id, stream);
    const headers = Object.entries({ ':scheme': 'http', ':authority': this.#authority, ...given })
      .sort(([a], [b]) => Number(b.startsWith(':')) - Number(a.startsWith(':')))
      .flatMap(([name, values]) => [values].flat().map((each): Header => [name.toLowerCase(), String(each)]));
    const block = encodeHeaders(headers);
    for (let start = 0; start < block.length; start += PAYLOAD_BYTES_MAX) {
      const end = start + PAYLOAD_BYTES_MAX;
      const flags = end >= block.length ? FLAG.endHeaders : 0;
      this.#send(start === 0 ? FRAME.headers : FRAME.more, flags, stream.id, block.subarray(start, end));
    }
    return stream;
  }

  ping(): never {
    return this.#host.unsupported('Http2Session.ping');
  }

  setLocalWindowSize(): never {
    return this.#host.unsupported('Http2Session.setLocalWindowSize');
  }

  ref(): void {
    this.socket.ref();
  }

  unref(): void {
    this.socket.unref();
  }

  /** The open streams may finish. */
  close(): void {
    this.closed = true;
    if (this.#streams.size === 0) this.#host.defer(() => this.destroy());
  }

  destroy(error?: Error): void {
    if (this.destroyed) return;
    this.closed = this.destroyed = true;
    for (const stream of [...this.#streams.values()])
      stream.onReset(error ? ERROR.internal : ERROR.cancel, error);
    this.socket.destroy();
    process.nextTick(() => {
      if (error) this.emit('error', error);
      this.emit('close');
    });
  }

  sendData(stream: ClientStream): void {
    const { unsent } = stream;
    if (unsent === undefined) return;
    if (unsent.data === null) {
      stream.isRequestEnded = true;
      this.#send(FRAME.data, FLAG.endStream, stream.id, EMPTY);
    }
    while (unsent.data?.length) {
      const windowBytes = Math.min(stream.sendWindowBytes, this.state.remoteWindowSize, PAYLOAD_BYTES_MAX);
      if (windowBytes <= 0) return;
      const payload = unsent.data.subarray(0, windowBytes);
      unsent.data = unsent.data.subarray(payload.length);
      stream.sendWindowBytes -= payload.length;
      this.state.remoteWindowSize -= payload.length;
      this.#send(FRAME.data, 0, stream.id, payload);
    }
    stream.unsent = undefined;
    unsent.done();
  }

  release(stream: ClientStream, reset: number | undefined): void {
    if (reset !== undefined) this.#send(FRAME.reset, 0, stream.id, uint32(reset));
    this.#streams.delete(stream.id);
    if (this.closed) this.close();
  }

  #send(type: number, flags: number, id: number, payload: Buffer): void {
    this.#write(uint32(payload.length * 256 + type), Buffer.of(flags), uint32(id), payload);
  }

  /** Like Node, the session writes the frames of one turn together. */
  #write(...parts: Buffer[]): void {
    if (this.#output.push(...parts) > parts.length) return;
    this.#host.defer(() => {
      if (this.socket.writable) this.socket.write(Buffer.concat(this.#output));
      this.#output = [];
    });
  }

  #receive(bytes: Buffer): void {
    this.#input = Buffer.concat([this.#input, bytes]);
    while (!this.destroyed && this.#input.length >= FRAME_HEADER_BYTES) {
      const input = this.#input;
      const length = input.readUIntBE(0, 3);
      // The response of an HTTP/1 server looks like a frame of several megabytes.
      if (length > PAYLOAD_BYTES_MAX) this.#fail('the server does not speak HTTP/2');
      if (this.destroyed || input.length < FRAME_HEADER_BYTES + length) return;
      this.#input = input.subarray(FRAME_HEADER_BYTES + length);
      const payload = input.subarray(FRAME_HEADER_BYTES, FRAME_HEADER_BYTES + length);
      this.#onFrame(input[3]!, input[4]!, uint31At(input, 5), payload);
    }
  }

  #onFrame(type: number, flags: number, id: number, payload: Buffer): void {
    const stream = this.#streams.get(id);
    const bytesMin = type === FRAME.goAway ? 8 : type === FRAME.reset || type === FRAME.window ? 4 : 0;
    if (payload.length < bytesMin) this.#fail('a frame is too short');
    else if (type === FRAME.data) this.#onData(stream, flags, payload);
    else if (type === FRAME.headers || type === FRAME.more) this.#onHeaders(stream, type, flags, payload);
    else if (type === FRAME.reset) stream?.onReset(payload.readUInt32BE(0));
    else if (type === FRAME.settings && !(flags & FLAG.ack)) this.#onSettings(payload);
    else if (type === FRAME.ping && !(flags & FLAG.ack)) this.#send(FRAME.ping, FLAG.ack, 0, payload);
    else if (type === FRAME.goAway) this.#onGoAway(uint31At(payload, 0), payload);
    else if (type === FRAME.window) {
      if (id === 0) this.state.remoteWindowSize += uint31At(payload, 0);
      else if (stream) stream.sendWindowBytes += uint31At(payload, 0);
      for (const each of this.#streams.values()) this.sendData(each);
    }
  }

  #onData(stream: ClientStream | undefined, flags: number, payload: Buffer): void {
    this.state.localWindowSize -= payload.length;
    if (this.state.localWindowSize < WINDOW_BYTES / 2) {
      this.#send(FRAME.window, 0, 0, uint32(WINDOW_BYTES - this.state.localWindowSize));
      this.state.localWindowSize = WINDOW_BYTES;
    }
    if (stream === undefined) return;
    stream.receivedBytes += payload.length;
    stream.push(unpadded(flags, payload));
    if (flags & FLAG.endStream) stream.onEnd();
    else if (stream.receivedBytes > WINDOW_BYTES / 2) {
      this.#send(FRAME.window, 0, stream.id, uint32(stream.receivedBytes));
      stream.receivedBytes = 0;
    }
  }

  #onHeaders(stream: ClientStream | undefined, type: number, flags: number, payload: Buffer): void {
    if (type === FRAME.more) this.#block.parts.push(payload);
    else {
      const first = unpadded(flags, payload).subarray(flags & FLAG.priority ? PRIORITY_BYTES : 0);
      this.#block = { parts: [first], flags };
    }
    if (!(flags & FLAG.endHeaders)) return;
    let headers: Header[];
    try {
      // The block of a cancelled stream still changes the decoder's table.
      headers = this.#decoder.decode(Buffer.concat(this.#block.parts));
    } catch (error) {
      this.#fail(messageOf(error));
      return;
    }
    stream?.onHeaders(headers, this.#block.flags);
    if (this.#block.flags & FLAG.endStream) stream?.onEnd();
  }

  #onSettings(payload: Buffer): void {
    for (let at = 0; at + 6 <= payload.length; at += 6) {
      const [setting, value] = [payload.readUInt16BE(at), payload.readUInt32BE(at + 2)];
      if (setting === SETTING.streamsMax) this.#streamsMax = value;
      if (setting !== SETTING.window) continue;
      for (const stream of this.#streams.values()) stream.sendWindowBytes += value - this.#streamWindowBytes;
      this.#streamWindowBytes = value;
    }
    this.#send(FRAME.settings, FLAG.ack, 0, EMPTY);
    for (const stream of this.#streams.values()) this.sendData(stream);
    const settings = { initialWindowSize: this.#streamWindowBytes, maxConcurrentStreams: this.#streamsMax };
    this.emit('remoteSettings', settings);
  }

  #onGoAway(lastId: number, payload: Buffer): void {
    const code = payload.readUInt32BE(4);
    this.emit('goaway', code, lastId, payload.subarray(8));
    for (const stream of [...this.#streams.values()]) if (stream.id > lastId) stream.onReset(ERROR.refused);
    if (code === ERROR.none) this.close();
    else this.destroy(codedError('ERR_HTTP2_SESSION_ERROR', `Session closed with error code ${code}`));
  }

  #fail(reason: string): void {
    this.destroy(codedError('ERR_HTTP2_ERROR', `Protocol error: ${reason}`));
  }
}

function unpadded(flags: number, payload: Buffer): Buffer {
  return flags & FLAG.padded ? payload.subarray(1, payload.length - payload[0]!) : payload;
}

function uint32(value: number): Buffer {
  return Buffer.of(value >>> 24, value >>> 16, value >>> 8, value);
}

function uint31At(bytes: Buffer, offset: number): number {
  return bytes.readUInt32BE(offset) & 0x7fff_ffff;
}
