/** A TCP or Unix stream socket of a guest: the kernel's, with the states and errors of the BSD interface. */
import { Errno, type ErrnoCode } from '../../../sim/kernel/errno.ts';
import { isLoopback, isWildcard, type SocketAddress, UNIX_PORT } from '../../../sim/kernel/net/addresses.ts';
import type { NetworkStack } from '../../../sim/kernel/net/stack.ts';
import { StreamSocket } from '../../../sim/kernel/net/stream-socket.ts';
import { POLL } from '../abi/constants.ts';
import { FAMILY, OPTION, SHUT, Socket, UNNAMED } from './socket.ts';
import { AGAIN, END_OF_DATA } from './stream.ts';

export class ConnectionSocket extends Socket {
  isListening = false;
  readonly #stack: NetworkStack;
  #inner: StreamSocket;
  #bound: SocketAddress | undefined;
  /** Of a Unix socket: the path as the program gave it. */
  #name: SocketAddress | undefined;
  readonly #isAccepted: boolean;
  /** Read from the kernel by a peek, but not yet by the program. */
  #peeked: Uint8Array = END_OF_DATA;
  #isErrorReported = false;
  #isConnectReported = false;
  readonly #isShut = { read: false, write: false };

  constructor(stack: NetworkStack, family: number, type: number, inner = new StreamSocket(stack)) {
    super(family, type);
    this.#stack = stack;
    this.#inner = this.#adopted(inner);
    this.#isAccepted = inner.isEstablished;
    this.#isConnectReported = inner.isEstablished;
  }

  #adopted(inner: StreamSocket): StreamSocket {
    inner.retain();
    inner.watch(() => this.notify());
    return inner;
  }

  /** It is unconnected again, and can be used for another attempt. */
  #disconnect(): void {
    this.#inner.release();
    this.#inner = this.#adopted(new StreamSocket(this.#stack));
    this.isListening = false;
    this.#isErrorReported = false;
    this.notify();
  }

  /** A Unix socket learns of its peer's close without sending anything. */
  get #isPeerGone(): boolean {
    return this.family === FAMILY.UNIX && this.#inner.hasFin && this.#inner.isPeerClosed;
  }

  get local(): SocketAddress | undefined {
    if (this.family === FAMILY.UNIX) return this.#name;
    return this.isListening ? this.#bound : (this.#inner.local ?? this.#bound);
  }

  get remote(): SocketAddress | undefined {
    return this.#inner.isEstablished && this.#inner.error === null ? this.peer : undefined;
  }

  /** Of an accepted socket, even if it has been reset since. */
  get peer(): SocketAddress | undefined {
    return this.family === FAMILY.UNIX && this.#isAccepted ? UNNAMED : this.#inner.remote;
  }

  override get readableBytes(): number {
    return this.#peeked.length + this.#inner.readableBytes;
  }

  events(): number {
    const inner = this.#inner;
    if (this.isListening) return inner.isReadable ? POLL.IN : 0;
    if (inner.remote === undefined) return POLL.OUT | POLL.HUP;
    if (inner.error !== null)
      return POLL.IN | POLL.OUT | POLL.RDHUP | POLL.HUP | (this.#isErrorReported ? 0 : POLL.ERR);
    const hasEnded = inner.hasFin || this.#isShut.read;
    const ended = hasEnded
      ? POLL.IN | POLL.RDHUP | (this.#isShut.write || this.#isPeerGone ? POLL.HUP : 0)
      : 0;
    return ended | (this.readableBytes > 0 ? POLL.IN : 0) | (inner.isWritable ? POLL.OUT : 0);
  }

  override takeError(): ErrnoCode | null {
    const error = this.#isErrorReported ? null : this.#inner.error;
    this.#isErrorReported ||= error !== null;
    return error;
  }

  override bind(at: SocketAddress, name = at): Errno | undefined {
    if (this.local !== undefined) return new Errno('EINVAL');
    const { listeners, address: own } = this.#stack;
    const { address, port } = at;
    if (port !== UNIX_PORT && !isWildcard(address) && !isLoopback(address) && address !== own)
      return new Errno('EADDRNOTAVAIL');
    // The port is claimed only by `listen`, but a conflict is reported here.
    const trial = listeners.bind(this.claimed(at), { isDualStack: false, accept() {} });
    if (trial instanceof Errno) return trial;
    listeners.unbind(trial);
    this.#bound = { address, port: trial.port };
    this.#name = name;
    return undefined;
  }

  listen(): Errno | undefined {
    if (this.isListening) return undefined;
    if (this.#bound === undefined && this.family === FAMILY.UNIX) return new Errno('EINVAL');
    if (this.#bound === undefined)
      this.bind({ address: this.family === FAMILY.INET ? '0.0.0.0' : '::', port: 0 });
    const result =
      this.#bound === undefined ? new Errno('EINVAL') : this.#inner.listen(this.claimed(this.#bound));
    this.isListening = !(result instanceof Errno);
    return result instanceof Errno ? result : undefined;
  }

  accept(flags: number): ConnectionSocket | Errno {
    const inner = this.#inner.accept();
    if (inner instanceof Errno) return inner;
    const socket = new ConnectionSocket(this.#stack, this.family, this.type | flags, inner);
    socket.#name = this.#name;
    for (const [key, value] of this.options) socket.options.set(key, value);
    Object.assign(socket.timeoutsNs, this.timeoutsNs);
    socket.applyOptions();
    return socket;
  }

  /** Starts the handshake, or reports on it: `EINPROGRESS` or `EALREADY` while it lasts. */
  connect(to: SocketAddress): Errno | 0 {
    const inner = this.#inner;
    if (this.isListening || this.#isConnectReported) return new Errno('EISCONN');
    if (this.excludes(to)) return new Errno('ENETUNREACH');
    if (inner.remote === undefined) {
      const error = inner.connect(to, Math.max(0, this.#bound?.port ?? 0));
      this.applyOptions();
      return new Errno(error === undefined ? 'EINPROGRESS' : 'ENETUNREACH');
    }
    this.#isConnectReported = inner.isEstablished;
    if (inner.isEstablished) return 0;
    if (inner.error === null) return new Errno('EALREADY');
    const error = this.takeError() ?? 'ECONNABORTED';
    this.#disconnect();
    return new Errno(error);
  }

  override applyOptions(): void {
    const seconds = (key: number): number => 1000 * this.option(key);
    const linger = this.options.get(OPTION.LINGER);
    this.#inner.resetsOnClose =
      linger?.length === 8 && linger.readInt32LE(0) !== 0 && linger.readInt32LE(4) === 0;
    this.#inner.setKeepAlive(this.option(OPTION.KEEPALIVE) === 0 ? 0 : seconds(OPTION.KEEPIDLE), {
      intervalMs: seconds(OPTION.KEEPINTVL),
      probes: this.option(OPTION.KEEPCNT),
    });
  }

  override receive(bytesMax: number, isPeek: boolean): Uint8Array | Errno {
    const inner = this.#inner;
    const missing = bytesMax - this.#peeked.length;
    if (missing > 0 && inner.readableBytes > 0) {
      const more = inner.receive(missing) as Uint8Array;
      this.#peeked = this.#peeked.length === 0 ? more : Buffer.concat([this.#peeked, more]);
    }
    if (this.#peeked.length === 0) return this.#withoutData(bytesMax);
    const isWhole = this.#peeked.length <= bytesMax;
    const bytes = isWhole ? this.#peeked : this.#peeked.subarray(0, bytesMax);
    if (!isPeek) this.#peeked = isWhole ? END_OF_DATA : this.#peeked.subarray(bytesMax);
    return bytes;
  }

  #withoutData(bytesMax: number): Uint8Array | Errno {
    const inner = this.#inner;
    if (inner.remote === undefined) return new Errno('ENOTCONN');
    if (inner.hasFin || this.#isShut.read || bytesMax === 0) return END_OF_DATA;
    if (inner.error === null) return AGAIN;
    const error = this.takeError();
    return error === null ? END_OF_DATA : new Errno(error);
  }

  override send(bytes: Uint8Array): number | Errno {
    if (this.#inner.error !== null) return new Errno(this.takeError() ?? 'EPIPE');
    return this.#isPeerGone ? new Errno('EPIPE') : this.#inner.send(bytes);
  }

  shutdown(how: number): Errno | undefined {
    // Programs do this to end an `accept` in another thread.
    if (this.isListening) return how === SHUT.WR ? undefined : void this.#disconnect();
    if (this.#inner.remote === undefined || this.#inner.error !== null) return new Errno('ENOTCONN');
    this.#isShut.read ||= how !== SHUT.WR;
    this.#isShut.write ||= how !== SHUT.RD;
    if (how !== SHUT.RD) this.#inner.shutdown();
    this.notify();
    return undefined;
  }

  protected override onLastClose(): void {
    // As on Linux, unread data resets the connection.
    this.#inner.resetsOnClose ||= this.#peeked.length > 0;
    this.#inner.release();
  }
}
