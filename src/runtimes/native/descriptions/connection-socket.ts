/** What the TCP and the named Unix sockets of a guest share: the kernel's stream socket, and peeking. */
import type { Change } from '../../../sim/kernel/descriptors.ts';
import { Errno, type ErrnoCode } from '../../../sim/kernel/errno.ts';
import type { SocketAddress } from '../../../sim/kernel/net/addresses.ts';
import type { StreamSocket } from '../../../sim/kernel/net/stream-socket.ts';
import { Socket } from './socket.ts';
import { END_OF_DATA } from './stream.ts';

export abstract class ConnectionSocket extends Socket {
  protected readonly inner: StreamSocket;
  protected isErrorReported = false;
  /** Read from the kernel by a peek, but not yet by the program. */
  #peeked: Uint8Array = END_OF_DATA;
  /** A send or a poll has found the buffer full. Only then is room an edge for `epoll`. */
  #awaitsRoom = false;

  constructor(inner: StreamSocket, family: number, type: number) {
    super(family, type);
    this.inner = inner;
    inner.retain();
    inner.watch((change) => this.#onChange(change));
  }

  /** Of an accepted socket, even if it has been reset since. */
  abstract get peer(): SocketAddress | undefined;
  abstract listen(): Errno | undefined;
  /** Starts the handshake, or reports on it: `EINPROGRESS` or `EALREADY` while it lasts. */
  abstract connect(to: SocketAddress): Errno | 0;
  /** A socket of the same kind for an accepted connection. */
  protected abstract accepted(inner: StreamSocket, type: number): ConnectionSocket;
  /** The result of a read that finds no data. */
  protected abstract withoutData(): Uint8Array | Errno;

  get isListening(): boolean {
    return this.inner.isListening;
  }

  override get readableBytes(): number {
    return this.#peeked.length + this.inner.readableBytes;
  }

  override get unsentBytes(): number {
    return this.inner.unsentBytes;
  }

  /** Whether the data that has arrived wakes a reader. */
  protected get hasEnoughData(): boolean {
    return this.readableBytes > 0;
  }

  protected checkRoom(): boolean {
    this.#awaitsRoom ||= this.inner.isEstablished && !this.inner.isWritable;
    return this.inner.isWritable;
  }

  #onChange(change: Change): void {
    if (change === 'input' && !this.isListening && !this.hasEnoughData) return;
    if (change === 'output') {
      if (!this.#awaitsRoom || !this.inner.isWritable) return;
      this.#awaitsRoom = false;
    }
    this.notify(change);
  }

  override takeError(): ErrnoCode | null {
    const error = this.isErrorReported ? null : this.inner.error;
    this.isErrorReported ||= error !== null;
    return error;
  }

  accept(flags: number): ConnectionSocket | Errno {
    const inner = this.inner.accept();
    if (inner instanceof Errno) return inner;
    const socket = this.accepted(inner, this.type | flags);
    Object.assign(socket.timeoutsNs, this.timeoutsNs);
    socket.applyOptions();
    return socket;
  }

  override receive(bytesMax: number, isPeek: boolean): Uint8Array | Errno {
    const { inner } = this;
    if (this.readableBytes === 0) return this.withoutData();
    const missing = bytesMax - this.#peeked.length;
    if (missing > 0 && inner.readableBytes > 0) {
      const more = inner.receive(missing) as Uint8Array;
      this.#peeked = this.#peeked.length === 0 ? more : Buffer.concat([this.#peeked, more]);
    }
    const isWhole = this.#peeked.length <= bytesMax;
    const bytes = isWhole ? this.#peeked : this.#peeked.subarray(0, bytesMax);
    if (!isPeek) this.#peeked = isWhole ? END_OF_DATA : this.#peeked.subarray(bytesMax);
    return bytes;
  }

  override send(bytes: Uint8Array): number | Errno {
    this.#awaitsRoom ||= this.inner.isEstablished && bytes.length > this.inner.roomBytes;
    return this.inner.send(bytes);
  }

  /** The socket is unconnected again, and keeps its address. */
  protected disconnect(): void {
    this.inner.disconnect();
    this.#peeked = END_OF_DATA;
    this.isErrorReported = false;
    Object.assign(this.isShut, { read: false, write: false });
    this.notify();
  }

  protected override onLastClose(): void {
    // As on Linux, unread data resets the connection.
    this.inner.resetsOnClose ||= this.#peeked.length > 0;
    this.inner.release();
  }
}
