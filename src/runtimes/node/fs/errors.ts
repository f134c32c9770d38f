/** The errors of `node:fs`, with the codes, fields and messages that Node gives them on Linux. */
import { inspect } from 'node:util';

/** Fixed here, because the host's numbers and descriptions differ between platforms. */
const SYSTEM_ERRORS = {
  EPERM: [1, 'operation not permitted'],
  ENOENT: [2, 'no such file or directory'],
  EBADF: [9, 'bad file descriptor'],
  EACCES: [13, 'permission denied'],
  EBUSY: [16, 'resource busy or locked'],
  EEXIST: [17, 'file already exists'],
  EXDEV: [18, 'cross-device link not permitted'],
  ENOTDIR: [20, 'not a directory'],
  EISDIR: [21, 'illegal operation on a directory'],
  EINVAL: [22, 'invalid argument'],
  EFBIG: [27, 'file too large'],
  ENOSPC: [28, 'no space left on device'],
  ENAMETOOLONG: [36, 'name too long'],
  ENOTEMPTY: [39, 'directory not empty'],
  ELOOP: [40, 'too many symbolic links encountered'],
} as const;

export type ErrorCode = keyof typeof SYSTEM_ERRORS;

/** A failed system call. It is thrown inside the file system, and becomes an `Error` at its boundary. */
export class Errno {
  readonly code: ErrorCode;

  constructor(code: ErrorCode) {
    this.code = code;
  }
}

export function fail(code: ErrorCode): never {
  throw new Errno(code);
}

export function systemError(code: ErrorCode, syscall: string, path?: string, dest?: string): Error {
  const [errno, description] = SYSTEM_ERRORS[code];
  const paths = (path === undefined ? '' : ` '${path}'`) + (dest === undefined ? '' : ` -> '${dest}'`);
  const error = new Error(`${code}: ${description}, ${syscall}${paths}`);
  return Object.assign(
    error,
    { errno: -errno, code, syscall },
    path === undefined ? {} : { path },
    dest === undefined ? {} : { dest },
  );
}

export function codeOf(error: unknown): unknown {
  return (error as { code?: unknown } | null)?.code;
}

export function codedError(code: string, message: string, type: ErrorConstructor = Error): Error {
  return Object.assign(new type(message), { code });
}

/** An error that Node's own code raises about a path, such as `ERR_FS_EISDIR`. */
export function pathError(code: string, message: string, syscall: string, path: string): Error {
  return Object.assign(codedError(code, `${message}: ${path}`), { name: 'SystemError', syscall, path });
}

export function invalidType(name: string, expected: string, value: unknown): Error {
  const message = `The "${name}" argument must be ${expected}. Received ${describe(value)}`;
  return codedError('ERR_INVALID_ARG_TYPE', message, TypeError);
}

export function invalidValue(name: string, value: unknown, reason = 'is invalid'): Error {
  const message = `The argument '${name}' ${reason}. Received ${inspect(value)}`;
  return codedError('ERR_INVALID_ARG_VALUE', message, TypeError);
}

export function outOfRange(name: string, range: string, value: unknown): Error {
  const message = `The value of "${name}" is out of range. It must be ${range}. Received ${inspect(value)}`;
  return codedError('ERR_OUT_OF_RANGE', message, RangeError);
}

export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted !== true) return;
  const error = new Error('The operation was aborted', { cause: signal.reason });
  throw Object.assign(error, { code: 'ABORT_ERR', name: 'AbortError' });
}

function describe(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (typeof value === 'function') return `function ${value.name}`;
  if (typeof value === 'object') return `an instance of ${value.constructor?.name ?? 'Object'}`;
  return `type ${typeof value} (${inspect(value)})`;
}
