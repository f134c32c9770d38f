/**
 * Carries TCP connections over one byte stream, with flow control per connection. Each end of a connection
 * observes what it would without the tunnel: the error of a failed connect, a half-close, or a reset.
 */
import { connect, type Socket } from 'node:net';
import type { Readable, Writable } from 'node:stream';
import type { Address } from '../../../env/real/dialler.ts';

/** A frame is its type (1 byte), its channel (4), the length of its payload (4), and the payload. */
const HEADER_BYTES = 9;
const FRAME = { ready: 0, open: 1, opened: 2, data: 3, credit: 4, end: 5, reset: 6 } as const;
/** How much a sender may have in flight, so that a paused node stalls only its own connections. */
const WINDOW_BYTES = 1024 * 1024;
const NOTHING: Buffer = Buffer.alloc(0);

type Send = (type: number, payload?: Buffer) => void;

/** Closes with a reset where possible: libuv cannot send one while it connects or shuts down. */
export function abort(socket: Socket): void {
  const isShuttingDown = socket.writableEnded && !socket.writableFinished;
  if (socket.destroyed || socket.connecting || isShuttingDown) socket.destroy();
  else socket.resetAndDestroy();
}

/** One connection, at either end of the tunnel. */
export class Channel {
  /** Resolves to null once the other end has connected, or to the code of its error. */
  readonly opened: Promise<string | null>;
  readonly #send: Send;
  readonly #forget: () => void;
  #onOpened: (code: string | null) => void = () => {};
  #socket: Socket | undefined;
  /** What has arrived before the socket: a server may speak first. */
  readonly #early: [type: number, payload: Buffer][] = [];
  #inFlightBytes = 0;
  #deliveredBytes = 0;
  #isReset = false;

  constructor(send: Send, forget: () => void) {
    this.#send = send;
    this.#forget = forget;
    this.opened = new Promise((resolve) => {
      this.#onOpened = resolve;
    });
  }

  /** The socket must allow half-open connections. */
  attach(socket: Socket): void {
    this.#socket = socket;
    socket.on('data', (bytes: Buffer) => {
      this.#send(FRAME.data, bytes);
      this.#inFlightBytes += bytes.length;
      if (this.#inFlightBytes >= WINDOW_BYTES) socket.pause();
    });
    socket.on('end', () => this.#send(FRAME.end));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => this.reset(code));
    socket.on('close', this.#forget);
    for (const [type, payload] of this.#early.splice(0)) this.receive(type, payload);
  }

  /** Aborts the connection at the other end. */
  reset(code = 'ECONNRESET'): void {
    if (!this.#isReset) this.#send(FRAME.reset, Buffer.from(code));
    this.#isReset = true;
    this.#forget();
  }

  receive(type: number, payload: Buffer): void {
    const socket = this.#socket;
    if (type === FRAME.reset) this.#onOpened(payload.toString());
    if (type === FRAME.opened) this.#onOpened(null);
    else if (socket === undefined) this.#early.push([type, payload]);
    else if (socket.destroyed) return;
    else if (type === FRAME.data) socket.write(payload, () => this.#onDelivered(payload.length));
    else if (type === FRAME.end) socket.end();
    else if (type === FRAME.credit) {
      this.#inFlightBytes -= payload.readUInt32BE();
      if (this.#inFlightBytes < WINDOW_BYTES) socket.resume();
    } else {
      this.#isReset = true;
      abort(socket);
    }
  }

  #onDelivered(bytes: number): void {
    this.#deliveredBytes += bytes;
    if (this.#deliveredBytes < WINDOW_BYTES / 4) return;
    const credit = Buffer.alloc(4);
    credit.writeUInt32BE(this.#deliveredBytes);
    this.#deliveredBytes = 0;
    this.#send(FRAME.credit, credit);
  }
}

export class Multiplexer {
  /** Resolves when the relay at the other end has started. */
  readonly ready: Promise<void>;
  readonly #output: Writable;
  readonly #channels = new Map<number, Channel>();
  #onReady: () => void = () => {};
  /** Only the relay connects on request, so that a container cannot reach the control node's network. */
  #isRelay = false;
  #unparsed: Buffer = NOTHING;
  #opens = 0;

  constructor(input: Readable, output: Writable) {
    this.#output = output;
    this.ready = new Promise((resolve) => {
      this.#onReady = resolve;
    });
    input.on('data', (bytes: Buffer) => this.#parse(bytes));
  }

  /** Makes this the end that connects to the addresses which the other end requests. */
  serve(): void {
    this.#isRelay = true;
    this.#send(FRAME.ready, 0, NOTHING);
  }

  open({ host, port }: Address): Channel {
    const id = this.#opens++ >>> 0;
    this.#send(FRAME.open, id, Buffer.from(JSON.stringify({ host, port })));
    return this.#add(id);
  }

  /** The stream has ended, and all connections with it. */
  close(): void {
    for (const channel of this.#channels.values()) channel.receive(FRAME.reset, Buffer.from('ECONNRESET'));
    this.#channels.clear();
  }

  #add(id: number): Channel {
    const channel = new Channel(
      (type, payload = NOTHING) => this.#send(type, id, payload),
      () => this.#channels.delete(id),
    );
    this.#channels.set(id, channel);
    return channel;
  }

  #send(type: number, id: number, payload: Buffer): void {
    const output = this.#output;
    if (!output.writable) return;
    const header = Buffer.alloc(HEADER_BYTES, type);
    header.writeUInt32BE(id, 1);
    header.writeUInt32BE(payload.length, 5);
    // The frames of all connections in one turn of the event loop take one system call.
    if (output.writableCorked === 0) {
      output.cork();
      setImmediate(() => output.uncork());
    }
    output.write(Buffer.concat([header, payload]));
  }

  #parse(bytes: Buffer): void {
    let rest = this.#unparsed.length === 0 ? bytes : Buffer.concat([this.#unparsed, bytes]);
    while (rest.length >= HEADER_BYTES) {
      const end = HEADER_BYTES + rest.readUInt32BE(5);
      if (rest.length < end) break;
      this.#onFrame(rest[0]!, rest.readUInt32BE(1), rest.subarray(HEADER_BYTES, end));
      rest = rest.subarray(end);
    }
    this.#unparsed = rest;
  }

  #onFrame(type: number, id: number, payload: Buffer): void {
    if (type === FRAME.ready) this.#onReady();
    else if (type !== FRAME.open) this.#channels.get(id)?.receive(type, payload);
    else if (this.#isRelay) {
      const { host, port } = JSON.parse(payload.toString()) as Address;
      const socket = connect({ host, port, allowHalfOpen: true, noDelay: true });
      this.#add(id).attach(socket.once('connect', () => this.#send(FRAME.opened, id, NOTHING)));
    }
  }
}
