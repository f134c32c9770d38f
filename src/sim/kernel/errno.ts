/** The errors of system calls, with the numbers that they have on Linux. */

const NUMBERS = {
  EPERM: 1,
  ENOENT: 2,
  EIO: 5,
  EBADF: 9,
  EAGAIN: 11,
  EACCES: 13,
  EBUSY: 16,
  EEXIST: 17,
  EXDEV: 18,
  ENOTDIR: 20,
  EISDIR: 21,
  EINVAL: 22,
  EFBIG: 27,
  ENOSPC: 28,
  ESPIPE: 29,
  EPIPE: 32,
  ENAMETOOLONG: 36,
  ENOTEMPTY: 39,
  ELOOP: 40,
  EDESTADDRREQ: 89,
  EMSGSIZE: 90,
  EADDRINUSE: 98,
  EADDRNOTAVAIL: 99,
  ECONNRESET: 104,
  EISCONN: 106,
  ENOTCONN: 107,
  ETIMEDOUT: 110,
  ECONNREFUSED: 111,
  EHOSTUNREACH: 113,
  EALREADY: 114,
  ECANCELED: 125,
} as const;

export type ErrnoCode = keyof typeof NUMBERS;

/** What a failed system call returns in place of its result. */
export class Errno {
  readonly code: ErrnoCode;

  constructor(code: ErrnoCode) {
    this.code = code;
  }
}

/** Of a system call that has no result. */
// biome-ignore lint/suspicious/noConfusingVoidType: the bodies of such calls return nothing
export type Outcome = Errno | void;

export function errnoNumber(code: ErrnoCode): number {
  return NUMBERS[code];
}

/** Unwinds to the enclosing `attempt`. */
export function fail(code: ErrnoCode): never {
  throw new Errno(code);
}

export function attempt<T>(body: () => T): T | Errno {
  try {
    return body();
  } catch (error) {
    if (error instanceof Errno) return error;
    throw error;
  }
}
