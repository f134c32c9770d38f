/** Converts between `struct sockaddr` and the kernel's addresses. */
import { fail } from '../../../sim/kernel/errno.ts';
import { MAPPED_PREFIX, type SocketAddress, UNIX_PORT } from '../../../sim/kernel/net/addresses.ts';
import { FAMILY } from '../descriptions/socket.ts';
import { cString, ints, padded } from './words.ts';

const BYTES = { [FAMILY.INET]: 16, [FAMILY.INET6]: 28 } as const;
const IPV6 = { at: 8, bytes: 16 } as const;
const MAPPED = Buffer.from('00000000000000000000ffff', 'hex');

/** An abstract Unix address starts with a zero byte. A netlink address has only a port. */
export function decodeAddress(bytes: Buffer): SocketAddress {
  const family = bytes.length < 2 ? fail('EINVAL') : bytes.readUInt16LE();
  if (family === FAMILY.UNIX) {
    const name = bytes.toString('utf8', 2);
    return { address: name.startsWith('\0') ? name : name.split('\0')[0]!, port: UNIX_PORT };
  }
  if (family === FAMILY.NETLINK) return { address: '', port: padded(8, bytes).readUInt32LE(4) };
  if (family !== FAMILY.INET && family !== FAMILY.INET6) fail('EAFNOSUPPORT');
  if (bytes.length < (family === FAMILY.INET ? BYTES[family] : IPV6.at + IPV6.bytes)) fail('EINVAL');
  const port = bytes.readUInt16BE(2);
  if (family === FAMILY.INET) return { address: bytes.subarray(4, 8).join('.'), port };
  const ip = bytes.subarray(IPV6.at, IPV6.at + IPV6.bytes);
  if (ip.subarray(0, MAPPED.length).equals(MAPPED))
    return { address: ip.subarray(MAPPED.length).join('.'), port };
  const digits = ip.toString('hex').replace(/^0+/, '');
  return { address: digits.length <= 1 ? `::${digits}` : digits.replace(/(.{4})(?=.)/g, '$1:'), port };
}

/** An unbound socket has no address. */
export function encodeAddress(family: number, given: SocketAddress | undefined): Buffer {
  const head = Buffer.of(family, 0);
  if (family === FAMILY.UNIX) {
    const name = given?.address ?? '';
    return Buffer.concat([head, name === '' || name.startsWith('\0') ? Buffer.from(name) : cString(name)]);
  }
  const { address = '::', port = 0 } = given ?? {};
  if (family === FAMILY.NETLINK) return ints(family, port, 0);
  const start = Buffer.of(family, 0, port >> 8, port & 0xff);
  const ipv4 = address.includes('.') ? address.replace(MAPPED_PREFIX, '').split('.').map(Number) : undefined;
  if (family === FAMILY.INET) return padded(BYTES[FAMILY.INET], start, Uint8Array.from(ipv4 ?? []));
  const ip = Buffer.alloc(IPV6.bytes);
  if (ipv4 === undefined) ip[IPV6.bytes - 1] = address === '::1' ? 1 : 0;
  else ip.set([...MAPPED, ...ipv4]);
  return padded(BYTES[FAMILY.INET6], padded(IPV6.at, start), ip);
}
