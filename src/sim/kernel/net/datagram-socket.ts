/** A UDP socket. Datagrams may be lost, duplicated and reordered. */
import { hashBytes, hashString } from '../../../core/random.ts';
import { LOST } from '../../network.ts';
import { Channel } from '../descriptors.ts';
import { Errno } from '../errno.ts';
import { destinationOf, familyOf, MAPPED_PREFIX, type SocketAddress } from './addresses.ts';
import type { NetworkStack } from './stack.ts';

const DATAGRAM_BYTES_MAX = 65_507;
const HEADER_BYTES = 28;
const UNREACHABLE = 'icmp port unreachable';
/** Linux's default. */
const BUFFER_BYTES = 212_992;

export interface Datagram {
  /** It shares memory with its duplicates. */
  readonly data: Uint8Array;
  readonly from: SocketAddress;
  readonly isFromNameServer: boolean;
}

export class DatagramSocket extends Channel {
  /** Datagrams that do not fit into the receive buffer are dropped. Sending never waits. */
  readonly bufferBytes = { receive: BUFFER_BYTES, send: BUFFER_BYTES };
  /** If set, the socket is connected, and drops the datagrams of other senders. */
  remote: SocketAddress | null = null;
  /** If set, it is called when no socket has taken a datagram for `remote`. */
  onRefused: (() => void) | null = null;
  #local: SocketAddress | null = null;
  readonly #stack: NetworkStack;
  readonly #family: 'IPv4' | 'IPv6';
  readonly #queue: Datagram[] = [];
  #queuedBytes = 0;

  constructor(stack: NetworkStack, family: 'IPv4' | 'IPv6') {
    super();
    this.#stack = stack;
    this.#family = family;
  }

  get local(): SocketAddress | null {
    return this.#local;
  }

  override get isReadable(): boolean {
    return this.#queue.length > 0;
  }

  /** Port 0 selects a free port. Watchers are called once for each datagram that is queued. */
  bind(at: SocketAddress): SocketAddress | Errno {
    if (this.#local !== null) return new Errno('EINVAL');
    const bound = this.#stack.udp.bind(at, { receive: (data, from) => this.#enqueue(data, from) });
    if (!(bound instanceof Errno)) this.#local = bound;
    return bound;
  }

  unbind(): void {
    if (this.#local !== null) this.#stack.udp.unbind(this.#local);
    this.#local = null;
  }

  #isConnectedTo({ address, port }: SocketAddress): boolean {
    return (
      this.remote !== null && destinationOf(this.remote.address) === address && this.remote.port === port
    );
  }

  #enqueue(data: Uint8Array, from: SocketAddress, isFromNameServer = false): boolean {
    if (this.remote !== null && !this.#isConnectedTo(from)) return false;
    if (this.#queuedBytes + data.length > this.bufferBytes.receive) return true;
    this.#queuedBytes += data.length;
    const isMapped = this.#family === 'IPv6' && familyOf(from.address) === 'IPv4';
    const sender = isMapped ? { ...from, address: MAPPED_PREFIX + from.address } : from;
    this.#queue.push({ data, from: sender, isFromNameServer });
    this.notify('input');
    return true;
  }

  /** The peer's kernel responds to a datagram that no socket has taken. Only a connected socket notices. */
  #refuse(peer: NetworkStack, from: SocketAddress, to: SocketAddress): void {
    if (this.onRefused === null || !this.#isConnectedTo(to)) return;
    peer.transmit(this.#stack, {
      digest: hashString(UNREACHABLE),
      bytes: 2 * HEADER_BYTES,
      notBeforeNs: 0,
      ports: [to.port, from.port],
      describe: () => ({ kind: UNREACHABLE, port: to.port }),
      arrive: () => this.#isConnectedTo(to) && this.onRefused?.(),
    });
  }

  receive(): Datagram | Errno {
    const datagram = this.#queue.shift();
    this.#queuedBytes -= datagram?.data.length ?? 0;
    if (datagram === undefined) return new Errno('EAGAIN');
    if (datagram.isFromNameServer) return datagram;
    const { world, machine } = this.#stack;
    const { data } = datagram;
    world.actions?.operations.onReceive(data, 1, false);
    world.actions?.add(
      machine.id,
      { kind: 'receive', connection: world.actions.idOf(data), isOpener: false, bytes: data.length },
      [],
    );
    return datagram;
  }

  /**
   * An unbound socket gets a free port. The caller must not modify `data` afterwards. With `schedule`, a
   * runtime whose program is ahead of the world's clock chooses when a valid datagram leaves.
   */
  send(data: Uint8Array, given: SocketAddress, schedule = (leave: () => void) => leave()): number | Errno {
    if (data.length > DATAGRAM_BYTES_MAX) return new Errno('EMSGSIZE');
    const stack = this.#stack;
    const to = { address: destinationOf(given.address), port: given.port };
    const peer = stack.route(to.address);
    if (peer === undefined) return new Errno('EHOSTUNREACH');
    if (this.#local === null) this.bind({ address: this.#family === 'IPv4' ? '0.0.0.0' : '::', port: 0 });
    const from = { address: stack.sourceFor(to.address), port: this.#local!.port };
    schedule(() => {
      if (stack.nameServer.intercepts(to)) {
        stack.nameServer.onDatagram(data, (response) => this.#enqueue(response, to, true));
        return;
      }
      stack.machine.callees.add(peer.machine.id);
      const arrivalNs = stack.transmit(peer, {
        digest: hashBytes(data, 0, data.length),
        bytes: HEADER_BYTES + data.length,
        notBeforeNs: 0,
        ports: [from.port, to.port],
        describe: () => ({ kind: 'udp', port: to.port, bytes: data.length }),
        arrive: () => peer.udp.find(to)?.receive(data, from) || this.#refuse(peer, from, to),
      });
      const { actions } = stack.world;
      if (actions === null) return;
      const flow = { connection: actions.idOf(data), isOpener: true };
      actions.operations.onSend(data, 1);
      actions.add(stack.machine.id, { kind: 'datagram', ...flow, peer: peer.machine.id, data });
      if (arrivalNs === LOST) actions.add(stack.machine.id, { kind: 'packet-lost', ...flow }, []);
    });
    return data.length;
  }

  /** What does not fit of a datagram is discarded. */
  read(target: Uint8Array): number | Errno {
    const datagram = this.receive();
    if (datagram instanceof Errno) return datagram;
    target.set(datagram.data.subarray(0, target.length));
    return Math.min(target.length, datagram.data.length);
  }

  write(bytes: Uint8Array): number | Errno {
    return this.remote === null ? new Errno('EDESTADDRREQ') : this.send(new Uint8Array(bytes), this.remote);
  }

  protected override onLastClose(): void {
    if (this.#local !== null) this.#stack.udp.unbind(this.#local);
  }
}
