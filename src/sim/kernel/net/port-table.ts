/** Which socket receives the packets for a local address. */
import { Errno } from '../errno.ts';
import { covers, isLoopback, isWildcard, type SocketAddress, UNIX_PORT } from './addresses.ts';

const EPHEMERAL_FIRST = 32_768;
const EPHEMERAL_COUNT = 28_232;

/** The bound sockets of one protocol. */
export class PortTable<T> {
  readonly #ownAddress: string;
  readonly #bound = new Map<number, Map<string, T>>();
  #ephemeralCount = 0;

  constructor(ownAddress: string) {
    this.#ownAddress = ownAddress;
  }

  isLocal(address: string): boolean {
    return isWildcard(address) || isLoopback(address) || address === this.#ownAddress;
  }

  /** Port 0 selects a free port. */
  bind({ address, port: wanted }: SocketAddress, socket: T): SocketAddress | Errno {
    if (wanted !== UNIX_PORT && !this.isLocal(address)) return new Errno('EADDRNOTAVAIL');
    const port = wanted === 0 ? this.ephemeralPort() : wanted;
    const sockets = this.#bound.get(port) ?? new Map<string, T>();
    for (const other of sockets.keys())
      if (covers(other, address) || covers(address, other)) return new Errno('EADDRINUSE');
    this.#bound.set(port, sockets.set(address, socket));
    return { address, port };
  }

  unbind({ address, port }: SocketAddress): void {
    const sockets = this.#bound.get(port);
    sockets?.delete(address);
    if (sockets?.size === 0) this.#bound.delete(port);
  }

  find({ address, port }: SocketAddress): T | undefined {
    for (const [bound, socket] of this.#bound.get(port) ?? []) if (covers(bound, address)) return socket;
    return undefined;
  }

  /** The choice skips the ports for which `isAvoided` holds, unless that is all of them. */
  ephemeralPort(isAvoided?: (port: number) => boolean): number {
    for (let tries = 0; ; tries++) {
      const port = EPHEMERAL_FIRST + (this.#ephemeralCount++ % EPHEMERAL_COUNT);
      if (!this.#bound.has(port) && (tries >= EPHEMERAL_COUNT || !isAvoided?.(port))) return port;
    }
  }
}
