/**
 * The outgoing connection to one node, opened on demand and reopened with backoff. Messages sent during the
 * backoff are dropped: late messages are not worth the memory, and every protocol must tolerate loss.
 */
import type { NodeId } from '../../core/node.ts';
import type { Codec } from '../wire/codec.ts';
import { Connection, type ConnectionEvents } from './connection.ts';
import { type Hello, writeHello } from './hello.ts';
import { Keepalive } from './keepalive.ts';
import { dial, type OpenSocket } from './sockets.ts';
import type { Turn } from './turn.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** The current address of a node; undefined while it is unreachable. */
export type AddressBook = (id: NodeId) => Address | undefined;

const BACKOFF_MIN_MS = 10;
const BACKOFF_MAX_MS = 500;

export interface DiallerOptions {
  readonly peer: NodeId;
  readonly addressOf: AddressBook;
  readonly hello: Hello;
  readonly turn: Turn;
  /** Replace a dead connection; the peer must reply to pings. */
  readonly findDeadLines: boolean;
  readonly events: Pick<ConnectionEvents, 'onFrame' | 'onMalformed'>;
}

export class Dialler {
  readonly #options: DiallerOptions;
  readonly #watch: Keepalive | null;
  #connection: Connection | null = null;
  #dialledAtMs = 0;
  #retryAtMs = 0;
  #backoffMs = BACKOFF_MIN_MS;

  constructor(options: DiallerOptions) {
    this.#options = options;
    const events = { onProbe: () => this.#connection?.sign(), onDead: () => this.#disconnect() };
    this.#watch = options.findDeadLines ? new Keepalive(events) : null;
  }

  /** False: the message was dropped. */
  send<M>(message: M, encode: Codec<M>['encode']): boolean {
    const connection = this.#connection ?? this.#dial();
    if (connection === null) return false;
    const isSent = connection.send(message, encode);
    this.#watch?.onSend();
    return isSent;
  }

  /** The peer is probably back, so the next send skips the backoff. */
  encourage(): void {
    this.#retryAtMs = 0;
    this.#backoffMs = BACKOFF_MIN_MS;
  }

  /** Like `close`, but sends what is queued first. */
  end(): void {
    this.#connection?.end();
    this.#connection = null;
    this.close();
  }

  close(): void {
    this.#watch?.stop();
    this.#connection?.destroy();
    this.#connection = null;
  }

  #dial(): Connection | null {
    const { peer, addressOf, hello, turn, events } = this.#options;
    const nowMs = performance.now();
    const address = nowMs < this.#retryAtMs ? undefined : addressOf(peer);
    if (address === undefined) return null;
    const open: OpenSocket = (onBytes) => {
      const socket = dial(address.host, address.port, onBytes);
      // On loopback, connecting to a closed port can connect the socket to itself.
      return socket.once('connect', () => socket.localPort === address.port && socket.destroy());
    };
    this.#dialledAtMs = nowMs;
    this.#watch?.stop();
    this.#connection = new Connection(open, turn, {
      ...events,
      onSign: () => this.#watch?.onSign(),
      onClose: () => this.#lost(),
    });
    this.#connection.send(hello, writeHello);
    return this.#connection;
  }

  #disconnect(): void {
    this.#connection?.destroy();
    this.#lost();
  }

  /** Only a connection that lasted a while resets the backoff, because a proxy accepts and then hangs up. */
  #lost(): void {
    const nowMs = performance.now();
    this.#connection = null;
    if (nowMs - this.#dialledAtMs > BACKOFF_MAX_MS) this.#backoffMs = BACKOFF_MIN_MS;
    this.#retryAtMs = nowMs + this.#backoffMs;
    this.#backoffMs = Math.min(BACKOFF_MAX_MS, this.#backoffMs * 2);
  }
}
