/**
 * A TCP connection that carries frames. Messages are encoded directly into a batch, which is written once at
 * the end of the turn. The send buffer is capped: beyond it messages are dropped, as a network would, so a
 * slow peer cannot exhaust memory.
 */
import type { Socket } from 'node:net';
import type { Codec } from '../wire/codec.ts';
import { FRAME_HEADER_BYTES, FrameReader, type OnFrame, writeFrame } from '../wire/frames.ts';
import { MalformedError } from '../wire/reader.ts';
import { Writer } from '../wire/writer.ts';
import type { OpenSocket } from './sockets.ts';
import type { Flushable, Turn } from './turn.ts';

export const BACKLOG_BYTES_MAX = 16 * 1024 * 1024;
const BATCH_BYTES = 16 * 1024;
/** A send or receive buffer that has grown beyond this is not reused. */
const BUFFER_BYTES_KEPT = 4 * 1024 * 1024;
/** How long `end` lets an idle socket stay open. */
const LINGER_MS = 1000;

/** An empty frame is a keepalive ping or its reply. No message is that short. */
function writeNothing(): void {}

export interface ConnectionEvents {
  readonly onFrame: OnFrame;
  /** A keepalive ping or reply arrived. */
  readonly onSign: () => void;
  /** The stream is malformed; the connection is closed already. */
  readonly onMalformed: (error: MalformedError) => void;
  /** Called once on close, except by `end` and `destroy`. */
  readonly onClose: () => void;
}

export class Connection implements Flushable {
  readonly #socket: Socket;
  readonly #turn: Turn;
  readonly #events: ConnectionEvents;
  readonly #frames = new FrameReader(BUFFER_BYTES_KEPT);
  #batch = new Writer(BATCH_BYTES);
  #queued = false;
  #closed = false;

  constructor(open: OpenSocket, turn: Turn, events: ConnectionEvents) {
    const socket = open((bytes) => this.#onData(bytes));
    this.#socket = socket;
    this.#turn = turn;
    this.#events = events;
    socket.setNoDelay(true);
    // An error is always followed by 'close', which is all we need.
    socket.on('error', () => {});
    socket.on('close', () => this.#onClose());
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** Bytes not yet handed to the kernel. */
  get backlogBytes(): number {
    return this.#socket.writableLength + this.#batch.length;
  }

  /** Adds the message to this turn's batch. False if the buffer is full or the connection is closed. */
  send<M>(message: M, encode: Codec<M>['encode']): boolean {
    if (this.#closed || this.backlogBytes >= BACKLOG_BYTES_MAX) return false;
    writeFrame(message, encode, this.#batch);
    if (!this.#queued) {
      this.#queued = true;
      this.#turn.add(this);
    }
    return true;
  }

  /** Sends a keepalive ping or reply. */
  sign(): void {
    this.send(null, writeNothing);
  }

  flush(): void {
    this.#queued = false;
    const batch = this.#batch;
    if (this.#closed || batch.length === 0) return;
    this.#socket.write(batch.bytesView());
    // The kernel usually takes everything; if not, the socket still needs our buffer, so it is not reused.
    if (this.#socket.writableLength > 0 || batch.buffer.length > BUFFER_BYTES_KEPT)
      this.#batch = new Writer(BATCH_BYTES);
    else batch.clear();
  }

  /** Closes without a callback, after sending what is queued. */
  end(): void {
    if (this.#closed || this.backlogBytes === 0) {
      this.destroy();
      return;
    }
    this.flush();
    this.#closed = true;
    this.#socket.setTimeout(LINGER_MS, () => this.#socket.destroy());
    this.#socket.end().unref();
  }

  /** Closes at once without a callback; queued data is lost. */
  destroy(): void {
    this.#closed = true;
    this.#socket.destroy();
  }

  #onData(bytes: Uint8Array): void {
    if (this.#closed) return;
    try {
      this.#frames.push(bytes, this.#onFrame);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      this.#socket.destroy();
      this.#events.onMalformed(error);
    }
  }

  /** A handler may close the connection in the middle of a chunk; the rest is then ignored. */
  readonly #onFrame: OnFrame = (bytes, start, end) => {
    if (this.#closed) return;
    if (end - start === FRAME_HEADER_BYTES) this.#events.onSign();
    else this.#events.onFrame(bytes, start, end);
  };

  #onClose(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#events.onClose();
  }
}
