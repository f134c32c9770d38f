/** A TCP or Unix stream socket: unconnected at first, and then a listener or one end of a connection. */
import { Channel } from '../descriptors.ts';
import { Errno, type ErrnoCode } from '../errno.ts';
import { destinationOf, type SocketAddress, UNIX_PORT } from './addresses.ts';
import type { NetworkStack } from './stack.ts';
import { Endpoint, type Probing } from './tcp.ts';

const END_OF_DATA = new Uint8Array(0);

export class StreamSocket extends Channel {
  /** `SO_LINGER` with a time of 0. */
  resetsOnClose = false;
  readonly #stack: NetworkStack;
  #endpoint: Endpoint | null = null;
  #listening: { readonly address: SocketAddress; readonly backlog: Endpoint[] } | null = null;

  constructor(stack: NetworkStack) {
    super();
    this.#stack = stack;
  }

  get local(): SocketAddress | undefined {
    return this.#endpoint?.local ?? this.#listening?.address;
  }

  get remote(): SocketAddress | undefined {
    return this.#endpoint?.remote;
  }

  /** Whether the handshake has succeeded. The connection may have failed since. */
  get isEstablished(): boolean {
    return this.#endpoint?.isEstablished === true;
  }

  /** Why the connection has failed. Data that arrived earlier can still be read. */
  get error(): ErrnoCode | null {
    return this.#endpoint?.error ?? null;
  }

  get readableBytes(): number {
    return this.#endpoint?.readableBytes ?? 0;
  }

  /** The peer will send no more data. */
  get hasFin(): boolean {
    return this.#endpoint?.hasFin === true;
  }

  get isPeerClosed(): boolean {
    return this.#endpoint?.isPeerClosed === true;
  }

  get hasUnreadOutput(): boolean {
    return this.#endpoint?.hasUnreadOutput === true;
  }

  /** The free space in the send buffer. */
  get roomBytes(): number {
    return this.#endpoint?.roomBytes ?? 0;
  }

  override get isReadable(): boolean {
    const endpoint = this.#endpoint;
    if (endpoint === null) return this.#listening?.backlog.length !== 0;
    return endpoint.readableBytes > 0 || endpoint.hasFin || endpoint.error !== null;
  }

  override get isWritable(): boolean {
    const endpoint = this.#endpoint;
    if (endpoint === null) return this.#listening === null;
    if (endpoint.error !== null || endpoint.isShutDown) return true;
    return endpoint.isEstablished && endpoint.roomBytes > 0;
  }

  /** Binds and listens. Port 0 selects a free port. Watchers are called once for each new connection. */
  listen(at: SocketAddress): SocketAddress | Errno {
    if (this.local !== undefined) return new Errno('EINVAL');
    const backlog: Endpoint[] = [];
    const address = this.#stack.listeners.bind(at, {
      isDualStack: at.address === '::',
      accept: (endpoint) => {
        backlog.push(endpoint);
        this.notify();
      },
    });
    if (!(address instanceof Errno)) this.#listening = { address, backlog };
    return address;
  }

  /** The caller gives the new socket a descriptor. */
  accept(): StreamSocket | Errno {
    if (this.#listening === null) return new Errno('EINVAL');
    const endpoint = this.#listening.backlog.shift();
    if (endpoint === undefined) return new Errno('EAGAIN');
    const socket = new StreamSocket(this.#stack);
    socket.#adopt(endpoint);
    return socket;
  }

  /** Starts the handshake. The socket becomes writable when that has succeeded or failed. */
  connect(to: SocketAddress, localPort = 0): Errno | undefined {
    if (this.local !== undefined)
      return new Errno(this.error ?? (this.#listening || this.isEstablished ? 'EISCONN' : 'EALREADY'));
    const remote = to.port === UNIX_PORT ? to : { address: destinationOf(to.address), port: to.port };
    const peer = to.port === UNIX_PORT ? this.#stack : this.#stack.route(remote.address);
    if (peer === undefined) return new Errno('EHOSTUNREACH');
    this.#adopt(Endpoint.connect(this.#stack, peer, remote, localPort));
    return undefined;
  }

  #adopt(endpoint: Endpoint): void {
    this.#endpoint = endpoint;
    endpoint.onChange = () => this.notify();
  }

  /** As `read`, but the bytes come in memory of their own. */
  receive(bytesMax: number): Uint8Array | Errno {
    const endpoint = this.#endpoint;
    if (endpoint === null) return new Errno('ENOTCONN');
    if (endpoint.readableBytes > 0) return endpoint.read(bytesMax);
    return endpoint.hasFin ? END_OF_DATA : new Errno(endpoint.error ?? 'EAGAIN');
  }

  /** As `write`, without a copy: the caller must not modify `data` afterwards. */
  send(data: Uint8Array): number | Errno {
    const endpoint = this.#endpoint;
    if (endpoint === null) return new Errno('EPIPE');
    if (endpoint.error !== null || endpoint.isShutDown) return new Errno(endpoint.error ?? 'EPIPE');
    return this.isWritable ? endpoint.write(data) : new Errno('EAGAIN');
  }

  read(target: Uint8Array): number | Errno {
    const data = this.receive(target.length);
    if (data instanceof Errno) return data;
    target.set(data);
    return data.length;
  }

  write(bytes: Uint8Array): number | Errno {
    return this.send(new Uint8Array(bytes.subarray(0, this.roomBytes)));
  }

  /** Ends the sending side, after what has been written. */
  shutdown(): void {
    this.#endpoint?.shutdown();
  }

  /** Probes the peer after `idleMs` without a segment from it; 0 turns that off. */
  setKeepAlive(idleMs: number, probing?: Probing): void {
    this.#endpoint?.setKeepAlive(idleMs, probing);
  }

  protected override onLastClose(): void {
    if (this.resetsOnClose) this.#endpoint?.abort();
    else this.#endpoint?.close();
    if (this.#listening === null) return;
    this.#stack.listeners.unbind(this.#listening.address);
    for (const endpoint of this.#listening.backlog.splice(0)) endpoint.abort();
  }
}
