/** Parses and builds IPv4 packets. */
import type { Endpoint } from './protocol.ts';

export const TCP = 6;
export const UDP = 17;
/** TCP flags. */
export const FIN = 0x01;
export const SYN = 0x02;
export const RST = 0x04;
export const ACK = 0x10;

const IP_HEADER_BYTES = 20;
const TCP_HEADER_BYTES = 20;
const UDP_HEADER_BYTES = 8;
const WINDOW_BYTES = 0xffff;
const TIME_TO_LIVE = 64;

/** Fields that the protocol does not have are 0. */
export interface Packet {
  readonly bytes: Buffer;
  /** The length that the header states. `bytes` is shorter if the kernel has truncated the copy. */
  readonly length: number;
  readonly protocol: number;
  readonly source: Endpoint;
  readonly destination: Endpoint;
  readonly flags: number;
  readonly sequence: number;
  readonly acknowledged: number;
  readonly payload: Buffer;
}

export function parsePacket(bytes: Buffer): Packet {
  const protocol = bytes[9]!;
  const body = bytes.subarray((bytes[0]! & 0x0f) * 4);
  const isFirstFragment = (bytes.readUInt16BE(6) & 0x1fff) === 0;
  const isTcp = isFirstFragment && protocol === TCP && body.length >= TCP_HEADER_BYTES;
  const isUdp = isFirstFragment && protocol === UDP && body.length >= UDP_HEADER_BYTES;
  const endpoint = (addressAt: number, portAt: number): Endpoint => ({
    address: `${bytes[addressAt]}.${bytes[addressAt + 1]}.${bytes[addressAt + 2]}.${bytes[addressAt + 3]}`,
    port: isTcp || isUdp ? body.readUInt16BE(portAt) : 0,
  });
  return {
    bytes,
    length: bytes.readUInt16BE(2),
    protocol,
    source: endpoint(12, 0),
    destination: endpoint(16, 2),
    flags: isTcp ? body[13]! : 0,
    sequence: isTcp ? body.readUInt32BE(4) : 0,
    acknowledged: isTcp ? body.readUInt32BE(8) : 0,
    payload: body.subarray(isTcp ? (body[12]! >> 4) * 4 : isUdp ? UDP_HEADER_BYTES : 0),
  };
}

export function tcpPacket(
  from: Endpoint,
  to: Endpoint,
  flags: number,
  sequence: number,
  acknowledged = 0,
  payload: Uint8Array = Buffer.alloc(0),
): Buffer {
  const segment = Buffer.concat([Buffer.alloc(TCP_HEADER_BYTES), payload]);
  segment.writeUInt32BE(sequence, 4);
  segment.writeUInt32BE(acknowledged, 8);
  segment[12] = (TCP_HEADER_BYTES / 4) << 4;
  segment[13] = flags;
  if ((flags & (ACK | RST)) === ACK) segment.writeUInt16BE(WINDOW_BYTES, 14);
  return ipPacket(from, to, TCP, segment);
}

/** The response of a closed port to this SYN. */
export function refusalPacket({ source, destination, sequence }: Packet): Buffer {
  return tcpPacket(destination, source, RST | ACK, 0, (sequence + 1) >>> 0);
}

export function udpPacket(from: Endpoint, to: Endpoint, payload: Buffer): Buffer {
  const datagram = Buffer.concat([Buffer.alloc(UDP_HEADER_BYTES), payload]);
  datagram.writeUInt16BE(datagram.length, 4);
  return ipPacket(from, to, UDP, datagram);
}

/** Fills in the ports and the checksum of `body`. The kernel computes the checksum of the IP header. */
function ipPacket(from: Endpoint, to: Endpoint, protocol: number, body: Buffer): Buffer {
  const addresses = Buffer.from(`${from.address}.${to.address}`.split('.').map(Number));
  body.writeUInt16BE(from.port, 0);
  body.writeUInt16BE(to.port, 2);
  const pseudoHeader = Buffer.from([...addresses, 0, protocol, body.length >> 8, body.length & 0xff]);
  body.writeUInt16BE(checksum(Buffer.concat([pseudoHeader, body])), protocol === TCP ? 16 : 6);
  const header = Buffer.alloc(IP_HEADER_BYTES);
  header[0] = 0x40 | (IP_HEADER_BYTES / 4);
  header.writeUInt16BE(IP_HEADER_BYTES + body.length, 2);
  header[8] = TIME_TO_LIVE;
  header[9] = protocol;
  addresses.copy(header, 12);
  return Buffer.concat([header, body]);
}

/** RFC 1071. */
function checksum(bytes: Buffer): number {
  let sum = 0;
  for (let i = 0; i < bytes.length; i += 2) sum += (bytes[i]! << 8) | (bytes[i + 1] ?? 0);
  return 0xffff - (sum % 0xffff || 0xffff);
}
