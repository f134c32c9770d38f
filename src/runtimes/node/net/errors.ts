/** Errors with the codes, fields and messages that Node gives them on Linux. */
import { inspect } from 'node:util';
import type { DnsFailure } from '../../../core/cluster.ts';
import { type ErrnoCode, errnoNumber } from '../../../sim/kernel/errno.ts';
import { type SocketAddress, UNIX_PORT } from '../../../sim/kernel/net/addresses.ts';

const LISTEN_REASONS: Readonly<Partial<Record<ErrnoCode, string>>> = {
  EACCES: 'permission denied',
  EADDRINUSE: 'address already in use',
  EADDRNOTAVAIL: 'address not available',
};

/** `read ECONNRESET`, or with an address `connect ECONNREFUSED 10.0.0.1:80`. */
export function systemError(syscall: string, code: ErrnoCode, at?: SocketAddress): Error {
  return withFields(`${syscall} ${code}`, syscall, code, at);
}

export function listenError(code: ErrnoCode, at: SocketAddress): Error {
  return withFields(`listen ${code}: ${LISTEN_REASONS[code]}`, 'listen', code, at);
}

function withFields(text: string, syscall: string, code: ErrnoCode, at?: SocketAddress): Error {
  const fields = { errno: -errnoNumber(code), code, syscall };
  if (at === undefined) return Object.assign(new Error(text), fields);
  const { address, port } = at;
  if (port === UNIX_PORT || port === 0)
    return Object.assign(new Error(`${text} ${address}`), fields, { address });
  return Object.assign(new Error(`${text} ${address}:${port}`), fields, { address, port });
}

/** The codes of c-ares, which `dns.resolve` uses. */
export const QUERY_CODES = { nxdomain: 'ENOTFOUND', servfail: 'ESERVFAIL', timeout: 'ETIMEOUT' } as const;

export function lookupError(failure: DnsFailure, hostname: string): Error {
  return dnsError('getaddrinfo', failure === 'nxdomain' ? 'ENOTFOUND' : 'EAI_AGAIN', hostname);
}

export function dnsError(
  syscall: string,
  code: (typeof QUERY_CODES)[DnsFailure] | 'ENODATA' | 'EAI_AGAIN',
  hostname: string,
): Error {
  const errno = code === 'EAI_AGAIN' ? -3001 : syscall.startsWith('get') ? -3008 : undefined;
  return Object.assign(new Error(`${syscall} ${code} ${hostname}`), { errno, code, syscall, hostname });
}

export function codedError(code: string, message: string, Kind: ErrorConstructor = Error): Error {
  return Object.assign(new Kind(message), { code });
}

export function invalidType(name: string, expected: string, value: unknown): Error {
  const message = `The "${name}" argument must be ${expected}. Received ${inspect(value)}`;
  return codedError('ERR_INVALID_ARG_TYPE', message, TypeError);
}

/** A port given as a number or a numeric string. */
export function validPort(port: unknown, name = 'Port', min = 0): number {
  const isNumeric = typeof port === 'number' || (typeof port === 'string' && port.trim() !== '');
  const value = isNumeric ? Number(port) : Number.NaN;
  if (Number.isInteger(value) && value >= min && value <= 0xffff) return value;
  const range = `${min === 0 ? '>= 0' : '> 0'} and < 65536`;
  const message = `${name} should be ${range}. Received type ${typeof port} (${inspect(port)}).`;
  throw codedError('ERR_SOCKET_BAD_PORT', message, RangeError);
}
