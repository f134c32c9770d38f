/** The handlers of all system calls, by number. A call that has none ends the run. */
import { Errno } from '../../../sim/kernel/errno.ts';
import { numberOfCall } from '../abi/system-calls.ts';
import type { CallTable, Handler, Handlers } from '../guest/outcome.ts';
import { AIO_CALLS } from './aio.ts';
import { DESCRIPTOR_CALLS } from './descriptors.ts';
import { FIFO_CALLS } from './fifos.ts';
import { FILE_CALLS } from './files.ts';
import { FUTEX_CALLS } from './futex.ts';
import { MEMORY_CALLS } from './memory.ts';
import { MESSAGE_CALLS } from './messages.ts';
import { PATH_CALLS } from './paths.ts';
import { POLL_CALLS } from './poll.ts';
import { PROCESS_CALLS } from './processes.ts';
import { SEMAPHORE_CALLS } from './semaphores.ts';
import { SIGNAL_CALLS } from './signals.ts';
import { SOCKET_CALLS } from './sockets.ts';
import { SYSTEM_CALLS } from './system.ts';
import { TIME_CALLS } from './time.ts';
import { TRANSFER_CALLS } from './transfer.ts';

/** Many kernels and containers lack these, so programs test for them, and fall back to other calls. */
const ABSENT_NAMES =
  'rseq clone3 io_uring_setup statx openat2 pidfd_open copy_file_range membarrier pkey_alloc ' +
  'get_mempolicy set_mempolicy mbind perf_event_open userfaultfd futex_waitv cachestat fchmodat2 bpf ' +
  'landlock_create_ruleset sched_getattr sched_setattr inotify_init inotify_init1 name_to_handle_at';
const ABSENT: Handlers = Object.fromEntries(ABSENT_NAMES.split(' ').map((name) => [name, absent(name)]));

function absent(name: string): Handler {
  return ({ process }) => {
    process.absentCalls.onCall(name);
    return new Errno('ENOSYS');
  };
}

function byNumber(): (Handler | undefined)[] {
  const handlers: (Handler | undefined)[] = [];
  for (const group of [
    ...[ABSENT, DESCRIPTOR_CALLS, FILE_CALLS, FUTEX_CALLS, MEMORY_CALLS, MESSAGE_CALLS, PATH_CALLS],
    ...[POLL_CALLS, PROCESS_CALLS, SIGNAL_CALLS, SOCKET_CALLS, SYSTEM_CALLS, TIME_CALLS, TRANSFER_CALLS],
    ...[AIO_CALLS, FIFO_CALLS, SEMAPHORE_CALLS],
  ])
    for (const [name, handler] of Object.entries(group)) handlers[numberOfCall(name)] = handler;
  return Array.from(handlers);
}

export const CALLS: CallTable = {
  handlers: byNumber(),
  returningAddresses: new Set(['mmap', 'mremap', 'shmat'].map(numberOfCall)),
};
