/** A routing socket, with which programs list the machine's interfaces and their addresses. */
import { Errno, errnoNumber } from '../../../sim/kernel/errno.ts';
import type { SocketAddress } from '../../../sim/kernel/net/addresses.ts';
import { POLL } from '../abi/constants.ts';
import { cString, ints, padded } from '../abi/words.ts';
import type { NetworkInterface } from '../guest/interfaces.ts';
import { FAMILY, Socket } from './socket.ts';
import { AGAIN } from './stream.ts';

const MESSAGE = { ERROR: 2, DONE: 3, NEWLINK: 16, GETLINK: 18, NEWADDR: 20, GETADDR: 22 } as const;
const FLAG = { MULTI: 0x2, DUMP: 0x300 } as const;
/** The offsets in `struct nlmsghdr`. */
const HEADER = { type: 4, flags: 6, sequence: 8, bytes: 16 } as const;
const LINK = { ADDRESS: 1, NAME: 3, MTU: 4 } as const;
const ADDRESS = { ADDRESS: 1, LOCAL: 2, LABEL: 3 } as const;
const IFA_F_PERMANENT = 0x80;
const SCOPE = { UNIVERSE: 0, HOST: 254 } as const;
const KERNEL: SocketAddress = { address: '', port: 0 };

function attribute(type: number, value: Buffer): Buffer {
  const length = 4 + value.length;
  return padded((length + 3) & ~3, ints(length | (type << 16)), value);
}

/** A `struct ifinfomsg`, and its attributes. */
function linkRecord({ hardwareType, index, flags, name, mtu, hardwareAddress }: NetworkInterface): Buffer {
  return Buffer.concat([
    ints(hardwareType << 16, index, flags, 0),
    attribute(LINK.NAME, cString(name)),
    attribute(LINK.MTU, ints(mtu)),
    attribute(LINK.ADDRESS, hardwareAddress),
  ]);
}

/** Each is a `struct ifaddrmsg`, and its attributes. */
function addressRecords(interfaces: readonly NetworkInterface[], family: number): Buffer[] {
  return interfaces.flatMap(({ index, name, isLoopback, ipv4, ipv6 }) => {
    const address = family === FAMILY.INET ? ipv4 : ipv6;
    if (address === undefined) return [];
    const { bytes, prefixBits } = address;
    return Buffer.concat([
      Buffer.of(family, prefixBits, IFA_F_PERMANENT, isLoopback ? SCOPE.HOST : SCOPE.UNIVERSE),
      ints(index),
      attribute(ADDRESS.ADDRESS, bytes),
      ...(address === ipv4 ? [attribute(ADDRESS.LOCAL, bytes), attribute(ADDRESS.LABEL, cString(name))] : []),
    ]);
  });
}

export class NetlinkSocket extends Socket {
  readonly local: SocketAddress;
  readonly remote = KERNEL;
  override latestSender = KERNEL;
  readonly #interfaces: readonly NetworkInterface[];
  /** Called with the type of a request that is not simulated. */
  onRefused: ((type: number) => void) | undefined;
  readonly #replies: Buffer[] = [];

  constructor(interfaces: readonly NetworkInterface[], pid: number, type: number) {
    super(FAMILY.NETLINK, type);
    this.#interfaces = interfaces;
    this.local = { address: '', port: pid };
  }

  events(): number {
    return POLL.OUT | (this.#replies.length > 0 ? POLL.IN : 0);
  }

  /** Interfaces never change, so a subscriber has nothing to receive. */
  override bind(): undefined {}

  shutdown(): Errno {
    return new Errno('ENOTSUP');
  }

  override receive(bytesMax: number, isPeek: boolean): Uint8Array | Errno {
    const reply = isPeek ? this.#replies[0] : this.#replies.shift();
    this.latestMessageBytes = reply?.length;
    return reply?.subarray(0, bytesMax) ?? AGAIN;
  }

  override send(bytes: Uint8Array): number {
    const request = Buffer.from(bytes);
    if (request.length > HEADER.bytes) this.#replies.push(...this.#repliesTo(request));
    this.notify();
    return request.length;
  }

  #repliesTo(request: Buffer): Buffer[] {
    const message = (type: number, flags: number, body: Buffer): Buffer => {
      const sequence = request.readInt32LE(HEADER.sequence);
      return Buffer.concat([
        ints(HEADER.bytes + body.length, type | (flags << 16), sequence, this.local.port),
        body,
      ]);
    };
    const dump = (type: number, records: readonly Buffer[]): Buffer[] => [
      ...records.map((record) => message(type, FLAG.MULTI, record)),
      message(MESSAGE.DONE, FLAG.MULTI, ints(0)),
    ];
    const type = request.readUInt16LE(HEADER.type);
    const isDump = (request.readUInt16LE(HEADER.flags) & FLAG.DUMP) !== 0;
    if (isDump && type === MESSAGE.GETLINK) return dump(MESSAGE.NEWLINK, this.#interfaces.map(linkRecord));
    // Such as for routes. etcd asks for them, and copes as it does on a host without netlink.
    if (!isDump || type !== MESSAGE.GETADDR) {
      this.onRefused?.(type);
      return [message(MESSAGE.ERROR, 0, Buffer.concat([ints(-errnoNumber('ENOTSUP')), request]))];
    }
    const families = [FAMILY.INET, FAMILY.INET6].filter((each) => [0, each].includes(request[HEADER.bytes]!));
    return dump(
      MESSAGE.NEWADDR,
      families.flatMap((family) => addressRecords(this.#interfaces, family)),
    );
  }
}
