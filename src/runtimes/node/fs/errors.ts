/** The errors of `node:fs`, with the codes, fields and messages that Node gives them on Linux. */
import { inspect } from 'node:util';
import { Errno, type ErrnoCode, errnoNumber } from '../../../sim/kernel/errno.ts';

/** Fixed here, because the host's descriptions differ between platforms. */
const DESCRIPTIONS: Readonly<Partial<Record<ErrnoCode, string>>> = {
  EPERM: 'operation not permitted',
  ENOENT: 'no such file or directory',
  EIO: 'i/o error',
  EBADF: 'bad file descriptor',
  EAGAIN: 'resource temporarily unavailable',
  EACCES: 'permission denied',
  EBUSY: 'resource busy or locked',
  EEXIST: 'file already exists',
  EXDEV: 'cross-device link not permitted',
  ENOTDIR: 'not a directory',
  EISDIR: 'illegal operation on a directory',
  EINVAL: 'invalid argument',
  EFBIG: 'file too large',
  ENOSPC: 'no space left on device',
  ESPIPE: 'invalid seek',
  EPIPE: 'broken pipe',
  ENAMETOOLONG: 'name too long',
  ENOTEMPTY: 'directory not empty',
  ELOOP: 'too many symbolic links encountered',
};

/** The system call's name and path arguments, for its error. */
type Call = readonly [syscall: string, path?: string, dest?: string];

export function orThrow<T>(result: T | Errno, ...call: Call): T {
  if (result instanceof Errno) throw systemError(result.code, ...call);
  return result;
}

export function systemError(code: ErrnoCode, syscall: string, path?: string, dest?: string): Error {
  const description = DESCRIPTIONS[code] ?? 'socket error';
  const paths = (path === undefined ? '' : ` '${path}'`) + (dest === undefined ? '' : ` -> '${dest}'`);
  const error = new Error(`${code}: ${description}, ${syscall}${paths}`);
  return Object.assign(
    error,
    { errno: -errnoNumber(code), code, syscall },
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
