/** A UDP socket of a guest. */
import { Errno } from '../../../sim/kernel/errno.ts';
import { destinationOf, isWildcard, type SocketAddress } from '../../../sim/kernel/net/addresses.ts';
import { type Datagram, DatagramSocket } from '../../../sim/kernel/net/datagram-socket.ts';
import type { NetworkStack } from '../../../sim/kernel/net/stack.ts';
import { POLL } from '../abi/constants.ts';
import { FAMILY, Socket } from './socket.ts';

export class UdpSocket extends Socket {
  latestSender: SocketAddress | undefined;
  readonly #stack: NetworkStack;
  readonly #inner: DatagramSocket;
  #peeked: Datagram | undefined;

  constructor(stack: NetworkStack, family: number, type: number) {
    super(family, type);
    this.#stack = stack;
    this.#inner = new DatagramSocket(stack, family === FAMILY.INET ? 'IPv4' : 'IPv6');
    this.#inner.retain();
    this.#inner.watch(() => this.notify());
  }

  /** Programs connect a UDP socket to learn their own address. */
  get local(): SocketAddress | undefined {
    const { local, remote } = this.#inner;
    if (local === null || remote === null || !isWildcard(local.address)) return local ?? undefined;
    return { address: this.#stack.sourceFor(destinationOf(remote.address)), port: local.port };
  }

  get remote(): SocketAddress | undefined {
    return this.#inner.remote ?? undefined;
  }

  events(): number {
    return POLL.OUT | (this.#peeked !== undefined || this.#inner.isReadable ? POLL.IN : 0);
  }

  /** Of the next datagram. */
  override get readableBytes(): number {
    const next = this.receive(Infinity, true);
    return next instanceof Errno ? 0 : next.length;
  }

  override bind(at: SocketAddress): Errno | undefined {
    const result = this.#inner.bind(at);
    return result instanceof Errno ? result : undefined;
  }

  /** Null disconnects it. */
  connect(to: SocketAddress | null): Errno | 0 {
    if (to !== null && this.#stack.route(destinationOf(to.address)) === undefined)
      return new Errno('ENETUNREACH');
    if (this.#inner.local === null)
      this.bind({ address: this.family === FAMILY.INET ? '0.0.0.0' : '::', port: 0 });
    this.#inner.remote = to;
    return 0;
  }

  override receive(bytesMax: number, isPeek: boolean): Uint8Array | Errno {
    const datagram = this.#peeked ?? this.#inner.receive();
    if (datagram instanceof Errno) return datagram;
    this.#peeked = isPeek ? datagram : undefined;
    this.latestSender = datagram.from;
    this.latestMessageBytes = datagram.data.length;
    return datagram.data.subarray(0, bytesMax);
  }

  override send(bytes: Uint8Array, to = this.remote): number | Errno {
    return to === undefined ? new Errno('EDESTADDRREQ') : this.#inner.send(bytes, to);
  }

  shutdown(): Errno | undefined {
    return this.remote === undefined ? new Errno('ENOTCONN') : undefined;
  }

  protected override onLastClose(): void {
    this.#inner.release();
  }
}
