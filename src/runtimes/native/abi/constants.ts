/** The constants of Linux on x86-64 that several kinds of system calls share. */
import { OPEN_FLAGS } from '../../../sim/kernel/fs/descriptor-calls.ts';

export const OPEN = {
  ...OPEN_FLAGS,
  O_RDONLY: 0,
  O_ACCMODE: 0o3,
  O_NONBLOCK: 0o4000,
  O_LARGEFILE: 0o100000,
  O_CLOEXEC: 0o2000000,
  O_PATH: 0o10000000,
  O_TMPFILE: 0o20000000,
} as const;

export const AT = {
  FDCWD: -100,
  SYMLINK_NOFOLLOW: 0x100,
  REMOVEDIR: 0x200,
  SYMLINK_FOLLOW: 0x400,
  EMPTY_PATH: 0x1000,
} as const;

/** `poll` and `epoll` use the same bits. */
export const POLL = { IN: 0x1, OUT: 0x4, ERR: 0x8, HUP: 0x10, NVAL: 0x20, RDHUP: 0x2000 } as const;

export const PROT = { READ: 0x1, WRITE: 0x2, EXEC: 0x4 } as const;
export const MAP = { SHARED: 0x1, PRIVATE: 0x2, FIXED: 0x10, ANONYMOUS: 0x20, HUGETLB: 0x40000 } as const;
export const MSG = {
  OOB: 0x1,
  ERRQUEUE: 0x2000,
  PEEK: 0x2,
  CTRUNC: 0x8,
  TRUNC: 0x20,
  DONTWAIT: 0x40,
  WAITALL: 0x100,
  NOSIGNAL: 0x4000,
  WAITFORONE: 0x1_0000,
  CMSG_CLOEXEC: 0x4000_0000,
} as const;
export const FILE_TYPE = { FIFO: 0o010000, SOCKET: 0o140000 } as const;

export const CLONE = {
  VM: 0x100,
  FS: 0x200,
  FILES: 0x400,
  SIGHAND: 0x800,
  PIDFD: 0x1000,
  VFORK: 0x4000,
  PARENT: 0x8000,
  THREAD: 0x1_0000,
  SYSVSEM: 0x4_0000,
  SETTLS: 0x8_0000,
  PARENT_SETTID: 0x10_0000,
  CHILD_CLEARTID: 0x20_0000,
  CHILD_SETTID: 0x100_0000,
  NAMESPACES: 0x7e02_0000,
} as const;

export const SIG = {
  ILL: 4,
  TRAP: 5,
  ABRT: 6,
  KILL: 9,
  SEGV: 11,
  PIPE: 13,
  ALRM: 14,
  CHLD: 17,
  CONT: 18,
  STOP: 19,
  VTALRM: 26,
  PROF: 27,
  IO: 29,
  MAX: 64,
} as const;
/** The values of `si_code`. */
export const SENT_BY = { USER: 0, KERNEL: 0x80, QUEUE: -1, TIMER: -2, TKILL: -6 } as const;
export const SIGSET_BYTES = 8;

export const CLOCK = {
  REALTIME: 0,
  MONOTONIC: 1,
  PROCESS: 2,
  THREAD: 3,
  REALTIME_COARSE: 5,
  TAI: 11,
} as const;
/** The unit of the times in `times` and in `/proc`. */
export const TICK_NS = 10_000_000;

export const KERNEL = { release: '6.1.0', version: '#1' } as const;

export const RLIMIT = { STACK: 3, CORE: 4, NOFILE: 7, COUNT: 16 } as const;
/** The limit of the stack decides where Linux puts mappings, so it is the same on every host. */
export const STACK_BYTES = 8 * 2 ** 20;
