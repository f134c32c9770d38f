/** Errors with the codes, fields and messages that Node gives them on Linux. */
import { inspect } from 'node:util';
import { type SocketAddress, UNIX_PORT } from './addresses.ts';

const ERRNOS = {
  ENOENT: -2,
  EBADF: -9,
  EACCES: -13,
  EINVAL: -22,
  EPIPE: -32,
  EMSGSIZE: -90,
  EADDRINUSE: -98,
  EADDRNOTAVAIL: -99,
  ECONNRESET: -104,
  EISCONN: -106,
  ETIMEDOUT: -110,
  ECONNREFUSED: -111,
  EHOSTUNREACH: -113,
  EALREADY: -114,
  ECANCELED: -125,
} as const;

export type Errno = keyof typeof ERRNOS;

const LISTEN_REASONS = {
  EACCES: 'permission denied',
  EADDRINUSE: 'address already in use',
  EADDRNOTAVAIL: 'address not available',
} as const;

export type BindErrno = keyof typeof LISTEN_REASONS;

/** `read ECONNRESET`, or with an address `connect ECONNREFUSED 10.0.0.1:80`. */
export function systemError(syscall: string, code: Errno, at?: SocketAddress): Error {
  return withFields(`${syscall} ${code}`, syscall, code, at);
}

export function listenError(code: BindErrno, at: SocketAddress): Error {
  return withFields(`listen ${code}: ${LISTEN_REASONS[code]}`, 'listen', code, at);
}

function withFields(text: string, syscall: string, code: Errno, at?: SocketAddress): Error {
  const fields = { errno: ERRNOS[code], code, syscall };
  if (at === undefined) return Object.assign(new Error(text), fields);
  const { address, port } = at;
  if (port === UNIX_PORT || port === 0)
    return Object.assign(new Error(`${text} ${address}`), fields, { address });
  return Object.assign(new Error(`${text} ${address}:${port}`), fields, { address, port });
}

export function dnsError(syscall: string, code: 'ENOTFOUND' | 'ENODATA', hostname: string): Error {
  const errno = syscall.startsWith('get') ? -3008 : undefined;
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
