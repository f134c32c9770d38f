/** The IPv4 TCP sockets of this network namespace. */
import { readFile } from 'node:fs/promises';
import { endianness } from 'node:os';
import type { Connection, Endpoint } from './protocol.ts';

export interface TcpSocket extends Connection {
  /** `closing`: it has sent a FIN that has not been acknowledged. */
  readonly state: 'established' | 'closing' | 'other';
  readonly isAccepted: boolean;
}

export interface SocketTable {
  readonly listeningPorts: ReadonlySet<number>;
  /** Those of them that are bound only to loopback addresses. */
  readonly loopbackPorts: ReadonlySet<number>;
  readonly sockets: readonly TcpSocket[];
}

/** From the kernel's net/tcp_states.h. */
const LISTEN = '0A';
const STATES: Readonly<Record<string, TcpSocket['state']>> = {
  '01': 'established',
  '04': 'closing',
  '09': 'closing',
  '0B': 'closing',
};
const IPV4_MAPPED = Buffer.from('00000000000000000000ffff', 'hex');
/** `::1` in either byte order. */
const IPV6_LOOPBACK = /^0{24}(01000000|00000001)$/;

export async function readSockets(): Promise<SocketTable> {
  // A kernel without IPv6 lacks the second file.
  const files = [readFile('/proc/net/tcp', 'utf8'), readFile('/proc/net/tcp6', 'utf8').catch(() => '')];
  return parseSockets((await Promise.all(files)).join(''));
}

/** Parses /proc/net/tcp and /proc/net/tcp6, which has the IPv4 connections of dual-stack sockets. */
export function parseSockets(text: string): SocketTable {
  const rows = [...text.matchAll(/^ *\d+: (\w+):(\w+) (\w+):(\w+) (\w+) /gm)].map((row) => ({
    local: endpointOf(row[1]!, row[2]!),
    remote: endpointOf(row[3]!, row[4]!),
    state: row[5]!,
    isIpv6Loopback: IPV6_LOOPBACK.test(row[1]!),
  }));
  const listeners = rows.filter(({ state }) => state === LISTEN);
  const listeningPorts = new Set(listeners.map(({ local }) => local.port));
  const loopbackPorts = new Set(listeningPorts);
  for (const { local, isIpv6Loopback } of listeners)
    if (!isIpv6Loopback && !local.address.startsWith('127.')) loopbackPorts.delete(local.port);
  const sockets = rows
    .filter(({ state, local }) => state !== LISTEN && local.address !== '')
    .map(({ local, remote, state }) => ({
      local,
      remote,
      state: STATES[state] ?? 'other',
      isAccepted: listeningPorts.has(local.port),
    }));
  return { listeningPorts, loopbackPorts, sockets };
}

/** The address is empty if it is not IPv4. It consists of 32-bit words in the machine's byte order. */
function endpointOf(address: string, port: string): Endpoint {
  const bytes = Buffer.from(address, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  const isIpv4 = bytes.length === 4 || bytes.subarray(0, -4).equals(IPV4_MAPPED);
  return { address: isIpv4 ? bytes.subarray(-4).join('.') : '', port: Number.parseInt(port, 16) };
}
