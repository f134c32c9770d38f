/** A TCP socket of a guest: the states, errors and options that Linux gives a connection. */

import { NS_PER_S } from '../../../core/time.ts';
import { Errno } from '../../../sim/kernel/errno.ts';
import type { SocketAddress } from '../../../sim/kernel/net/addresses.ts';
import type { StreamSocket } from '../../../sim/kernel/net/stream-socket.ts';
import { LOW_WATER_BYTES_MAX } from '../../../sim/kernel/net/tcp.ts';
import { POLL } from '../abi/constants.ts';
import { ConnectionSocket } from './connection-socket.ts';
import { FAMILY, OPTION, SHUT } from './socket.ts';
import { AGAIN, END_OF_DATA } from './stream.ts';

export class TcpSocket extends ConnectionSocket {
  /** As the program gave it. */
  #bound: SocketAddress | undefined;
  /** After a failed `connect`, Linux still reports the port that it had chosen. */
  #former: SocketAddress | undefined;
  #isConnectReported: boolean = this.inner.isEstablished;
  /** A shutdown has followed a failed `connect` that was never reported. Linux then allows no other. */
  #isAbandoned = false;

  /** The socket has no connection: none was started, or it has failed, or both ends have shut it down. */
  get #isClosed(): boolean {
    const { remote, error, isFinished } = this.inner;
    return remote === undefined || error !== null || isFinished;
  }

  get #wildcard(): string {
    return this.family === FAMILY.INET ? '0.0.0.0' : '::';
  }

  get #hasInputEnded(): boolean {
    return this.isShut.read || this.inner.hasFin || this.inner.error !== null;
  }

  get local(): SocketAddress | undefined {
    return this.inner.remote === undefined ? (this.#bound ?? this.#former) : this.inner.local;
  }

  get remote(): SocketAddress | undefined {
    return this.inner.isEstablished && !this.#isClosed ? this.peer : undefined;
  }

  get peer(): SocketAddress | undefined {
    return this.inner.remote;
  }

  override get lowWaterBytes(): number {
    return Math.min(super.lowWaterBytes, LOW_WATER_BYTES_MAX);
  }

  override get hasFailed(): boolean {
    return this.inner.error !== null;
  }

  override get waitsToPeek(): boolean {
    return !this.#hasInputEnded;
  }

  protected override get hasEnoughData(): boolean {
    return this.readableBytes >= this.lowWaterBytes;
  }

  /** The time of `SO_LINGER`, if that is on. */
  get lingerNs(): number | undefined {
    const linger = this.options.get(OPTION.LINGER);
    if (linger === undefined || linger.length < 8 || linger.readInt32LE(0) === 0) return undefined;
    return linger.readUInt32LE(4) * NS_PER_S;
  }

  /** Calls `fn` when all data and the FIN have been sent, or the connection has failed. */
  whenDrained(fn: () => void): void {
    this.inner.whenDrained(fn);
  }

  events(): number {
    const { inner, isShut } = this;
    if (this.isListening) return inner.isReadable ? POLL.IN : 0;
    const hasEnded = this.#hasInputEnded;
    return (
      (hasEnded ? POLL.IN | POLL.RDHUP : 0) |
      (this.#isClosed || (hasEnded && isShut.write) ? POLL.HUP : 0) |
      (this.hasEnoughData ? POLL.IN : 0) |
      (this.checkRoom() ? POLL.OUT : 0) |
      (this.hasFailed && !this.isErrorReported ? POLL.ERR : 0)
    );
  }

  override bind(at: SocketAddress): Errno | undefined {
    const bound = this.inner.bind(this.claimed(at));
    if (bound instanceof Errno) return bound;
    this.#bound = { address: at.address, port: bound.port };
    return undefined;
  }

  listen(): Errno | undefined {
    if (this.isListening) return undefined;
    if (this.#bound === undefined) this.bind({ address: this.#wildcard, port: 0 });
    const result = this.inner.listen();
    if (result instanceof Errno) return result;
    Object.assign(this.isShut, { read: false, write: false });
    return undefined;
  }

  protected accepted(inner: StreamSocket, type: number): TcpSocket {
    const socket = new TcpSocket(inner, this.family, type);
    for (const [key, value] of this.options) socket.options.set(key, value);
    return socket;
  }

  connect(to: SocketAddress): Errno | 0 {
    const { inner } = this;
    if (this.isListening || this.#isConnectReported) return new Errno('EISCONN');
    if (this.#isAbandoned) return new Errno('EINVAL');
    if (this.excludes(to)) return new Errno('ENETUNREACH');
    if (inner.remote === undefined) {
      const error = inner.connect(to);
      this.applyOptions();
      return new Errno(error === undefined ? 'EINPROGRESS' : 'ENETUNREACH');
    }
    if (!this.#isClosed) {
      this.#isConnectReported = inner.isEstablished;
      return inner.isEstablished ? 0 : new Errno('EALREADY');
    }
    const error = this.takeError() ?? 'ECONNABORTED';
    this.#former = { address: this.#wildcard, port: inner.local!.port };
    this.disconnect();
    return new Errno(error);
  }

  override applyOptions(key?: number): void {
    const { inner } = this;
    const seconds = (option: number): number => 1000 * this.option(option);
    inner.reuse.address = this.option(OPTION.REUSEADDR) !== 0;
    inner.reuse.port = this.option(OPTION.REUSEPORT) !== 0;
    inner.resetsOnClose = this.lingerNs === 0;
    inner.setKeepAlive(this.option(OPTION.KEEPALIVE) === 0 ? 0 : seconds(OPTION.KEEPIDLE), {
      intervalMs: seconds(OPTION.KEEPINTVL),
      probes: this.option(OPTION.KEEPCNT),
    });
    // Setting `TCP_NODELAY` sends what the cork holds.
    if (key === OPTION.NODELAY && this.option(key) !== 0) inner.setCork(false);
    inner.setCork(this.option(OPTION.CORK) !== 0);
    if (key === OPTION.RCVLOWAT && (this.hasEnoughData || inner.hasFin)) this.notify('input');
  }

  protected withoutData(): Uint8Array | Errno {
    const error = this.inner.hasFin ? null : this.takeError();
    if (error !== null) return new Errno(error);
    if (this.#hasInputEnded) return END_OF_DATA;
    return this.#isClosed ? new Errno('ENOTCONN') : AGAIN;
  }

  override send(bytes: Uint8Array): number | Errno {
    return this.hasFailed ? new Errno(this.takeError() ?? 'EPIPE') : super.send(bytes);
  }

  shutdown(how: number): Errno | undefined {
    const { inner } = this;
    if (this.isListening && how === SHUT.WR) return void this.notify();
    // Programs do this to end an `accept` or a `connect` in another thread.
    if (this.isListening || (!this.#isClosed && !inner.isEstablished)) return void this.disconnect();
    const wasClosed = this.#isClosed;
    this.#isConnectReported ||= !wasClosed;
    this.#isAbandoned ||= !this.#isConnectReported && inner.remote !== undefined;
    this.markShut(how);
    if (!wasClosed && how !== SHUT.WR) inner.shutdownInput();
    if (!wasClosed && how !== SHUT.RD) inner.shutdown();
    this.notify();
    return wasClosed ? new Errno('ENOTCONN') : undefined;
  }
}
