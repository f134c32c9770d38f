/** One request of an HTTP/2 session, with the events of Node's `ClientHttp2Stream`. */
import { Duplex } from 'node:stream';
import type { Header } from './hpack.ts';

export const ERROR = { none: 0, internal: 2, refused: 7, cancel: 8 } as const;
export const WINDOW_BYTES = 65_535;

/** What a stream needs from its session. */
export interface StreamOwner {
  /** Sends what the flow control allows of `unsent`, and the end of the request once it is due. */
  sendData(stream: ClientStream): void;
  /** `reset` is the error code to send, if the server still regards the stream as open. */
  release(stream: ClientStream, reset: number | undefined): void;
}

export class ClientStream extends Duplex {
  readonly id: number;
  rstCode: number = ERROR.none;
  sendWindowBytes: number;
  /** The server has sent this many bytes since the last update of its window. */
  receivedBytes = 0;
  /** The write in progress. The end of the request has no data. */
  unsent: { data: Buffer | null; done(): void } | undefined;
  isRequestEnded = false;
  readonly #owner: StreamOwner;
  #hasResponse = false;
  #isResponseEnded = false;
  #isReset = false;

  constructor(owner: StreamOwner, id: number, sendWindowBytes: number) {
    super();
    this.#owner = owner;
    this.id = id;
    this.sendWindowBytes = sendWindowBytes;
  }

  close(code: number = ERROR.none): void {
    this.rstCode = code;
    this.destroy();
  }

  onHeaders(list: readonly Header[], flags: number): void {
    const headers: Record<string, string | number> = Object.create(null);
    for (const [name, value] of list) headers[name] = name in headers ? `${headers[name]}, ${value}` : value;
    if (':status' in headers) headers[':status'] = Number(headers[':status']);
    const isInterim = Number(headers[':status']) < 200;
    const event = isInterim ? 'headers' : this.#hasResponse ? 'trailers' : 'response';
    this.#hasResponse ||= !isInterim;
    this.emit(event, headers, flags);
  }

  onEnd(): void {
    this.#isResponseEnded = true;
    this.push(null);
    // As in Node, a paused stream ends too once its data has been read.
    this.read(0);
  }

  /** The server has reset the stream, or the session has ended. */
  onReset(code: number, error?: Error): void {
    this.#isReset = true;
    this.rstCode = code;
    // The program may not have read the complete response yet.
    if (this.#isResponseEnded && !this.readableEnded) this.once('end', () => this.destroy());
    else this.destroy(error);
  }

  /** The session accepts all data, because its clients read each response at once. */
  override _read(): void {}

  override _write(data: Buffer | null, _encoding: unknown, done: () => void): void {
    this.unsent = { data, done };
    if (!this.#isReset) this.#owner.sendData(this);
  }

  override _final(done: () => void): void {
    this._write(null, undefined, done);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    const isClosed = this.#isReset || (this.isRequestEnded && this.#isResponseEnded);
    this.#owner.release(this, isClosed ? undefined : this.rstCode);
    done(error);
  }
}
