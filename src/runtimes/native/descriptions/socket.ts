/** What all sockets of a guest have: a family, a type, addresses and options. */
import { Errno, type ErrnoCode } from '../../../sim/kernel/errno.ts';
import { familyOf, type SocketAddress, UNIX_PORT } from '../../../sim/kernel/net/addresses.ts';
import { FILE_TYPE } from '../abi/constants.ts';
import { Stream } from './stream.ts';

export const FAMILY = { UNIX: 1, INET: 2, INET6: 10, NETLINK: 16 } as const;
export const SOCKET_TYPE = { STREAM: 1, DGRAM: 2, SEQPACKET: 5, MASK: 0xf } as const;
export const SHUT = { RD: 0, WR: 1, RDWR: 2 } as const;
/** Linux's default. */
export const SOCKET_BUFFER_BYTES = 212_992;

export function optionKey(level: number, name: number): number {
  return (level << 16) | name;
}

export const LEVEL = { SOCKET: 1, TCP: 6, UDP: 17, IPV6: 41 } as const;

export const OPTION = {
  REUSEADDR: optionKey(LEVEL.SOCKET, 2),
  TYPE: optionKey(LEVEL.SOCKET, 3),
  ERROR: optionKey(LEVEL.SOCKET, 4),
  SNDBUF: optionKey(LEVEL.SOCKET, 7),
  RCVBUF: optionKey(LEVEL.SOCKET, 8),
  KEEPALIVE: optionKey(LEVEL.SOCKET, 9),
  LINGER: optionKey(LEVEL.SOCKET, 13),
  REUSEPORT: optionKey(LEVEL.SOCKET, 15),
  PEERCRED: optionKey(LEVEL.SOCKET, 17),
  RCVLOWAT: optionKey(LEVEL.SOCKET, 18),
  RCVTIMEO: optionKey(LEVEL.SOCKET, 20),
  SNDTIMEO: optionKey(LEVEL.SOCKET, 21),
  ACCEPTCONN: optionKey(LEVEL.SOCKET, 30),
  PROTOCOL: optionKey(LEVEL.SOCKET, 38),
  DOMAIN: optionKey(LEVEL.SOCKET, 39),
  NODELAY: optionKey(LEVEL.TCP, 1),
  CORK: optionKey(LEVEL.TCP, 3),
  MAXSEG: optionKey(LEVEL.TCP, 2),
  KEEPIDLE: optionKey(LEVEL.TCP, 4),
  KEEPINTVL: optionKey(LEVEL.TCP, 5),
  KEEPCNT: optionKey(LEVEL.TCP, 6),
  TCP_INFO: optionKey(LEVEL.TCP, 11),
  V6ONLY: optionKey(LEVEL.IPV6, 26),
} as const;

const DEFAULTS: Readonly<Record<number, number>> = {
  [OPTION.SNDBUF]: SOCKET_BUFFER_BYTES,
  [OPTION.RCVBUF]: SOCKET_BUFFER_BYTES,
  [OPTION.RCVLOWAT]: 1,
  [OPTION.MAXSEG]: 1448,
  [OPTION.KEEPIDLE]: 7200,
  [OPTION.KEEPINTVL]: 75,
  [OPTION.KEEPCNT]: 9,
};

export const UNNAMED: SocketAddress = { address: '', port: UNIX_PORT };

export abstract class Socket extends Stream {
  readonly family: number;
  readonly type: number;
  /** The values that were set. Most have no effect. */
  readonly options = new Map<number, Buffer>();
  /** The whole length of what `receive` has last returned a part of, unless this is a byte stream. */
  latestMessageBytes: number | undefined;
  /** Of that message, if it has an address. */
  latestSender: SocketAddress | undefined;
  protected readonly isShut = { read: false, write: false };

  /** `type` may have flags. */
  constructor(family: number, type: number) {
    super(type);
    this.family = family;
    this.type = type & SOCKET_TYPE.MASK;
  }

  abstract get local(): SocketAddress | undefined;
  /** Undefined unless it is connected. */
  abstract get remote(): SocketAddress | undefined;
  abstract shutdown(how: number): Errno | undefined;

  override get fileType(): number {
    return FILE_TYPE.SOCKET;
  }

  override get raisesSigpipe(): boolean {
    return this.type === SOCKET_TYPE.STREAM;
  }

  override get lowWaterBytes(): number {
    return this.type === SOCKET_TYPE.STREAM ? this.option(OPTION.RCVLOWAT) >>> 0 || 1 : 1;
  }

  /** What is in its send buffer. */
  get unsentBytes(): number {
    return 0;
  }

  protected markShut(how: number): void {
    this.isShut.read ||= how !== SHUT.WR;
    this.isShut.write ||= how !== SHUT.RD;
  }

  get protocol(): number {
    if (this.family === FAMILY.UNIX || this.family === FAMILY.NETLINK) return 0;
    return this.type === SOCKET_TYPE.STREAM ? LEVEL.TCP : LEVEL.UDP;
  }

  option(key: number): number {
    const value = this.options.get(key);
    return value === undefined ? (DEFAULTS[key] ?? 0) : value.readIntLE(0, Math.min(4, value.length));
  }

  /** What it occupies when it is bound there. Loopback is the only IPv6 address of a machine. */
  protected claimed({ address, port }: SocketAddress): SocketAddress {
    return { address: address === '::' && this.option(OPTION.V6ONLY) !== 0 ? '::1' : address, port };
  }

  /** Whether `IPV6_V6ONLY` keeps it from this address. */
  protected excludes({ address }: SocketAddress): boolean {
    return this.family === FAMILY.INET6 && this.option(OPTION.V6ONLY) !== 0 && familyOf(address) === 'IPv4';
  }

  /** Called after an option was set, with its key. */
  applyOptions(_key?: number): void {}

  bind(_at: SocketAddress, _name?: SocketAddress): Errno | undefined {
    return new Errno('EINVAL');
  }

  /** A pending error is reported once. */
  takeError(): ErrnoCode | null {
    return null;
  }
}
