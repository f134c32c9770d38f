/** The system calls that describe the machine, which has one CPU, and those that would administer it. */

import { NS_PER_S } from '../../../core/time.ts';
import { Directory } from '../../../sim/directory.ts';
import { Errno, fail } from '../../../sim/kernel/errno.ts';
import { MEMORY_BYTES } from '../../../sim/kernel/kernel.ts';
import { KERNEL } from '../abi/constants.ts';
import { ints, longs, padded, readLong } from '../abi/words.ts';
import { always, type Handlers, type Outcome } from '../guest/outcome.ts';
import { denied } from '../guest/privileges.ts';
import { isProcEntry } from '../guest/proc-tree.ts';
import { ceilingOf } from '../guest/process.ts';
import { Refused } from '../guest/refusals.ts';
import type { Thread } from '../guest/thread.ts';
import { processOf } from './processes.ts';

const UTS_FIELD_BYTES = 65;
const RANDOM_BYTES_MAX = 1 << 25;
const UNLIMITED = -1;
/** The raw call returns 20 minus the nice value. */
const DEFAULT_PRIORITY = 20;
const SCHED_ATTR_BYTES = 48;
const TIME_SLICE_NS = 4_000_000;
/** The global and the private expedited barriers, and their registrations. */
const BARRIER_COMMANDS = 0x7f;

const ADMINISTRATION = 'mount umount2 pivot_root unshare setns sethostname setdomainname swapon swapoff';

function administer({ process }: Thread): Outcome {
  return process.task.credentials.has('SYS_ADMIN') ? new Refused('EPERM') : denied(process);
}

function changeRoot({ process, memory }: Thread, name: number): Outcome {
  const { files, task } = process;
  const { entry, path } = files.find(files.absolute(memory.string(name)), true);
  if (!(entry instanceof Directory)) return new Errno('ENOTDIR');
  if (files.vfs.permissions?.maySearch(entry) === false) return new Errno('EACCES');
  if (!task.credentials.has('SYS_CHROOT')) return denied(process);
  if (isProcEntry(entry)) return new Refused('EPERM', 'a directory in /proc or /sys');
  task.root = path === '/' ? '' : path;
  return 0;
}

/** Only the limit of descriptors has an effect. */
function exchangeLimit(thread: Thread, resource: number, next: number, previous: number, pid = 0): void {
  const { memory } = thread;
  const { limits } = processOf(thread, pid);
  const { soft, hard } = limits[resource | 0] ?? fail('EINVAL');
  if (next !== 0) {
    const bytes = memory.read(next, 16);
    const valueAt = (at: number): number => (readLong(bytes, at) < 0 ? Infinity : readLong(bytes, at));
    const wanted = { soft: valueAt(0), hard: valueAt(8) };
    if (wanted.soft > wanted.hard) fail('EINVAL');
    const isPrivileged = thread.process.task.credentials.has('SYS_RESOURCE');
    if (wanted.hard > ceilingOf(resource | 0, hard) && !isPrivileged) fail('EPERM');
    limits[resource | 0] = wanted;
  }
  memory.writeOptional(
    previous,
    longs(...[soft, hard].map((each) => (each === Infinity ? UNLIMITED : each))),
  );
}

export const SYSTEM_CALLS: Handlers = {
  ...Object.fromEntries(ADMINISTRATION.split(' ').map((name) => [name, administer])),
  chroot: changeRoot,
  ...always(new Refused('EPERM'), 'ptrace syslog reboot acct iopl ioperm'),
  ...always(
    new Refused('EPERM'),
    'vhangup init_module finit_module delete_module fanotify_init open_by_handle_at',
  ),

  getrlimit: (thread, resource, result) => exchangeLimit(thread, resource, 0, result),
  setrlimit: (thread, resource, next) => exchangeLimit(thread, resource, next, 0),
  prlimit64: (thread, pid, resource, next, previous) => exchangeLimit(thread, resource, next, previous, pid),

  // Priorities are accepted, and the scheduler ignores them.
  ...always(0, 'setpriority ioprio_set ioprio_get sched_setaffinity sched_setparam sched_setscheduler'),
  ...always(0, 'sched_getscheduler sched_get_priority_min sched_get_priority_max personality'),
  ...always(DEFAULT_PRIORITY, 'getpriority'),
  sched_getparam: ({ memory }, _pid, result) => memory.write(result, ints(0)),
  ...always(0, 'sched_setattr'),
  sched_getattr: ({ memory }, _pid, result) =>
    memory.write(result, padded(SCHED_ATTR_BYTES, ints(SCHED_ATTR_BYTES))),
  sched_rr_get_interval: ({ memory }, _pid, result) => memory.write(result, longs(0, TIME_SLICE_NS)),
  // All other threads are stopped, so they have passed a barrier.
  membarrier(_, command) {
    if ((command | 0) === 0) return BARRIER_COMMANDS;
    if ((command & (command - 1)) !== 0) return new Errno('EINVAL');
    return (command & BARRIER_COMMANDS) !== 0 ? 0 : new Refused('EINVAL', `command ${command | 0}`);
  },
  sched_getaffinity({ memory }, _pid, _size, result) {
    memory.write(result, longs(1));
    return 8;
  },
  getcpu({ memory }, cpu, node) {
    for (const result of [cpu, node]) memory.writeOptional(result, ints(0));
  },

  uname({ process, memory }, result) {
    const fields = ['Linux', process.machine.hostname, KERNEL.release, KERNEL.version, 'x86_64', '(none)'];
    memory.write(result, Buffer.concat(fields.map((text) => padded(UTS_FIELD_BYTES, Buffer.from(text)))));
  },
  sysinfo({ process: { machine }, memory }, result) {
    const uptimeS = Math.floor(machine.clock.monotonicNs / NS_PER_S);
    const [loads, others, unit] = [[0, 0, 0], [0, 0, 0, 0, machine.processes.size, 0, 0], 1] as const;
    memory.write(result, longs(uptimeS, ...loads, MEMORY_BYTES, MEMORY_BYTES / 2, ...others, unit));
  },
  getrandom({ process, memory }, result, length) {
    const bytes = new Uint8Array(Math.min(length, RANDOM_BYTES_MAX));
    process.task.entropy.fill(bytes);
    memory.write(result, bytes);
    return bytes.length;
  },
};
