/** The system calls that create, copy, configure and close descriptors, and that lock files. */

import { Inode } from '../../../sim/inode.ts';
import type { Description } from '../../../sim/kernel/descriptors.ts';
import { Errno, fail } from '../../../sim/kernel/errno.ts';
import { OpenFile } from '../../../sim/kernel/fs/descriptor-calls.ts';
import { OPEN } from '../abi/constants.ts';
import { checkFlags } from '../abi/flags.ts';
import { ints, readLong, writeLong } from '../abi/words.ts';
import { ConnectionSocket } from '../descriptions/connection-socket.ts';
import { EventFd } from '../descriptions/events.ts';
import { Inotify } from '../descriptions/inotify.ts';
import { type Conduit, Pipe, PipeEnd } from '../descriptions/pipe.ts';
import { Socket } from '../descriptions/socket.ts';
import { AGAIN, Stream } from '../descriptions/stream.ts';
import { TcpSocket } from '../descriptions/tcp-socket.ts';
import { InputSignal } from '../guest/input-signal.ts';
import { type FileLock, FLOCK_RANGE } from '../guest/locks.ts';
import { Blocked, type Handlers, Notifier, type Outcome, unsupported } from '../guest/outcome.ts';
import { Refused } from '../guest/refusals.ts';
import type { Thread } from '../guest/thread.ts';
import { describeInterface } from './interfaces.ts';
import { unknownRequest } from './unknown-request.ts';

const F = {
  ...{ DUPFD: 0, GETFD: 1, SETFD: 2, GETFL: 3, SETFL: 4, GETLK: 5, SETLK: 6, SETLKW: 7 },
  ...{
    OFD_GETLK: 36,
    OFD_SETLK: 37,
    OFD_SETLKW: 38,
    DUPFD_CLOEXEC: 1030,
    SETPIPE_SZ: 1031,
    GETPIPE_SZ: 1032,
  },
  ...{ SETOWN: 8, GETOWN_EX: 16, ADD_SEALS: 1033, GET_SEALS: 1034, SET_RW_HINT: 1036 },
} as const;
const FD_CLOEXEC = 1;
const F_OWNER_PID = 1;
const CLOSE_RANGE_CLOEXEC = 4;
const O_ASYNC = 0o20000;
const O_DIRECT = 0o40000;
const SETTABLE = OPEN.O_APPEND | OPEN.O_NONBLOCK | O_DIRECT;
const ONLY_AT_OPEN = OPEN.O_CREAT | OPEN.O_EXCL | OPEN.O_TRUNC | OPEN.O_CLOEXEC;
const IOCTL = {
  SIOCOUTQ: 0x5411,
  SIOCOUTQNSD: 0x894b,
  FIONREAD: 0x541b,
  FIONBIO: 0x5421,
  FIONCLEX: 0x5450,
  FIOCLEX: 0x5451,
  FIOASYNC: 0x5452,
} as const;
const FLOCK = { SH: 1, EX: 2, NB: 4, UN: 8 } as const;
/** By `l_type`. */
const LOCK_MODES = ['shared', 'exclusive', 'none'] as const;
const UNFIT_ACCESS = { shared: OPEN.O_WRONLY, exclusive: OPEN.O_RDONLY, none: undefined } as const;
/** The offsets in `struct flock`. */
const RECORD = { type: 0, whence: 2, start: 8, length: 16, pid: 24, bytes: 32 } as const;

function pipe({ process: { descriptors }, memory }: Thread, result: number, flags: number): void {
  if ((checkFlags(flags, OPEN.O_NONBLOCK | OPEN.O_CLOEXEC | O_DIRECT) & O_DIRECT) !== 0)
    unsupported('it creates a pipe in packet mode');
  descriptors.requireFree(2);
  const conduit = new Pipe();
  const ends = [OPEN.O_RDONLY, OPEN.O_WRONLY].map((mode) => new PipeEnd(conduit, flags | mode));
  memory.write(result, ints(...ends.map((end) => descriptors.install(end, flags))));
}

function conduitOf(description: Description): Conduit {
  return description instanceof PipeEnd ? description.conduit : fail('EBADF');
}

function duplicateTo(
  { process: { descriptors } }: Thread,
  fd: number,
  target: number,
  flags: number,
): number {
  const description = descriptors.get(fd);
  if (!descriptors.isWithinLimit(target)) fail('EBADF');
  if (fd === target) return target;
  if (descriptors.find(target) !== undefined) descriptors.close(target);
  return descriptors.install(description, flags, target);
}

/** With `SO_LINGER`, the last close of a TCP socket waits until its data has been sent. */
function close(thread: Thread, fd: number): Outcome {
  const { descriptors, machine } = thread.process;
  const closed = descriptors.get(fd);
  descriptors.close(fd | 0);
  if (closed instanceof TcpSocket) return linger(thread, closed);
  if (!(closed instanceof OpenFile)) return 0;
  const isWritable = (closed.flags & (OPEN.O_WRONLY | OPEN.O_RDWR)) !== 0;
  return machine.shared.preemption.afterRelease(thread, closed.entry, isWritable);
}

function linger({ process }: Thread, socket: TcpSocket): Outcome {
  if (socket.isOpen || !socket.lingerNs) return 0;
  const drained = new Notifier();
  let result: 0 | undefined;
  socket.whenDrained(() => {
    result = 0;
    drained.notify();
  });
  const deadline = process.machine.clock.timeout(socket.lingerNs);
  const early = { onSignal: 'fail', onInterrupt: () => 0, onStop: () => 0 } as const;
  return result ?? new Blocked({ attempt: () => result, sources: [drained], deadline, ...early });
}

/** Only pipes, sockets and `inotify` have queues, and a listener has none. */
function unreadBytes(stream: Stream): number {
  if (stream instanceof ConnectionSocket && stream.isListening) fail('EINVAL');
  return stream.fileType === 0 && !(stream instanceof Inotify) ? fail('ENOTTY') : stream.readableBytes;
}

function setCloseOnExec({ process: { descriptors } }: Thread, fd: number, isSet: boolean): void {
  descriptors.closeOnExec[isSet ? 'add' : 'delete'](fd | 0);
}

function statusFlags({ process }: Thread, fd: number): number {
  const description = process.descriptors.get(fd);
  if (description instanceof Stream) {
    const { accessMode, isNonBlocking, isAppending } = description;
    const flags = (isNonBlocking ? OPEN.O_NONBLOCK : 0) | (isAppending ? OPEN.O_APPEND : 0);
    return accessMode | flags | (InputSignal.of(description).isOn ? O_ASYNC : 0);
  }
  return (process.files.fileOf(fd).flags & ~ONLY_AT_OPEN) | OPEN.O_LARGEFILE;
}

function setStatusFlags(thread: Thread, fd: number, flags: number): void {
  const { process } = thread;
  const description = process.descriptors.get(fd);
  if (description instanceof Stream) {
    description.isNonBlocking = (flags & OPEN.O_NONBLOCK) !== 0;
    description.isAppending = (flags & OPEN.O_APPEND) !== 0;
    // Only pipes and sockets have a file type.
    if (description.fileType !== 0) InputSignal.of(description).turn(thread, (flags & O_ASYNC) !== 0);
  } else {
    const file = process.files.fileOf(fd);
    file.flags = (file.flags & ~SETTABLE) | (flags & SETTABLE);
  }
}

function lock(thread: Thread, { entry }: OpenFile, wanted: FileLock, waits: boolean): Outcome {
  const { locks, shared } = thread.process.machine;
  const attempt = () => (locks.acquire(entry, wanted) ? 0 : undefined);
  const result = attempt();
  if (wanted.mode === 'none') return shared.preemption.afterRelease(thread, entry, true);
  if (result !== undefined || !waits) return result ?? AGAIN;
  const onEnd = locks.startWaiting(entry, wanted);
  return new Blocked({ attempt, sources: [locks.releases], onSignal: 'restart', onEnd });
}

function lockRecord(thread: Thread, fd: number, command: number, address: number): Outcome {
  const { process, memory } = thread;
  const file = process.files.fileOf(fd, 'EBADF');
  const record = memory.read(address, RECORD.bytes);
  const mode = LOCK_MODES[record.readInt16LE(RECORD.type)] ?? fail('EINVAL');
  const size = file.entry instanceof Inode ? file.entry.size : 0;
  const base = [0, file.position, size][record.readInt16LE(RECORD.whence)] ?? fail('EINVAL');
  const [from, length] = [base + readLong(record, RECORD.start), readLong(record, RECORD.length)];
  const range =
    length < 0 ? { start: from + length, end: from } : { start: from, end: from + (length || Infinity) };
  if (range.start < 0) return new Errno('EINVAL');
  const wanted = { owner: command >= F.OFD_GETLK ? file : process, mode, ...range };
  if (command !== F.GETLK && command !== F.OFD_GETLK) {
    if ((file.flags & OPEN.O_ACCMODE) === UNFIT_ACCESS[mode]) return new Errno('EBADF');
    return lock(thread, file, wanted, command === F.SETLKW || command === F.OFD_SETLKW);
  }
  if (mode === 'none' && command === F.GETLK) return new Errno('EINVAL');
  const other = process.machine.locks.conflict(file.entry, wanted);
  record.writeInt16LE(LOCK_MODES.indexOf(other?.mode ?? 'none'), RECORD.type);
  if (other !== undefined) {
    record.writeInt16LE(0, RECORD.whence);
    writeLong(record, RECORD.start, other.start);
    writeLong(record, RECORD.length, other.end === Infinity ? 0 : other.end - other.start);
    record.writeInt32LE('pid' in other.owner ? process.machine.visibleId(other.owner) : -1, RECORD.pid);
  }
  return memory.write(address, record);
}

function control(thread: Thread, fd: number, given: number, value: number): Outcome {
  const { descriptors } = thread.process;
  const description = descriptors.get(fd);
  const command = given | 0;
  switch (command) {
    case F.DUPFD:
    case F.DUPFD_CLOEXEC:
      if (!descriptors.isWithinLimit(value | 0)) return new Errno('EINVAL');
      return descriptors.install(description, command === F.DUPFD ? 0 : OPEN.O_CLOEXEC, value | 0);
    case F.GETFD:
      return descriptors.closeOnExec.has(fd | 0) ? FD_CLOEXEC : 0;
    case F.SETFD:
      return setCloseOnExec(thread, fd, (value & FD_CLOEXEC) !== 0);
    case F.GETFL:
      return statusFlags(thread, fd);
    case F.SETFL:
      return setStatusFlags(thread, fd, value);
    case F.GETLK:
    case F.SETLK:
    case F.SETLKW:
    case F.OFD_GETLK:
    case F.OFD_SETLK:
    case F.OFD_SETLKW:
      return lockRecord(thread, fd, command, value);
    case F.SETOWN:
      if ((value | 0) < 0) unsupported('it asks for SIGIO for a process group');
      if (description instanceof Stream) InputSignal.of(description).owner = value | 0;
      return 0;
    case F.GETOWN_EX: {
      const owner = description instanceof Stream ? InputSignal.of(description).owner : 0;
      return thread.memory.write(value, ints(F_OWNER_PID, owner));
    }
    case F.SET_RW_HINT:
      return 0;
    case F.GETPIPE_SZ:
      return conduitOf(description).capacity;
    case F.SETPIPE_SZ:
      return conduitOf(description).resize(value >>> 0);
    case F.ADD_SEALS:
    case F.GET_SEALS:
      return description instanceof OpenFile && description.volume === thread.process.files.vfs.tree.memory
        ? new Refused('EINVAL', command === F.ADD_SEALS ? 'F_ADD_SEALS' : 'F_GET_SEALS')
        : new Errno('EINVAL');
    default:
      return unsupported(`it uses the fcntl command ${command}`);
  }
}

export const DESCRIPTOR_CALLS: Handlers = {
  pipe: (thread, result) => pipe(thread, result, 0),
  pipe2: pipe,
  eventfd: ({ process }, count) => process.descriptors.install(new EventFd(count >>> 0, 0)),
  eventfd2: ({ process }, count, flags) =>
    process.descriptors.install(new EventFd(count >>> 0, flags), flags),
  dup: ({ process: { descriptors } }, fd) => descriptors.install(descriptors.get(fd)),
  dup2: (thread, fd, target) => duplicateTo(thread, fd | 0, target | 0, 0),
  dup3: (thread, fd, target, flags) =>
    (fd | 0) === (target | 0)
      ? new Errno('EINVAL')
      : duplicateTo(thread, fd | 0, target | 0, checkFlags(flags, OPEN.O_CLOEXEC)),
  close,
  close_range(thread, first, last, flags) {
    const { descriptors } = thread.process;
    if (first >>> 0 > last >>> 0) fail('EINVAL');
    for (const fd of descriptors.all.filter((each) => each >= first >>> 0 && each <= last >>> 0))
      if ((flags & CLOSE_RANGE_CLOEXEC) === 0) descriptors.close(fd);
      else setCloseOnExec(thread, fd, true);
  },
  fcntl: control,
  ioctl(thread, fd, request, address) {
    const { process, memory } = thread;
    const description = process.descriptors.get(fd);
    switch (request | 0) {
      case IOCTL.FIONBIO:
      case IOCTL.FIOASYNC: {
        const flag = (request | 0) === IOCTL.FIONBIO ? OPEN.O_NONBLOCK : O_ASYNC;
        const others = statusFlags(thread, fd) & ~flag;
        return setStatusFlags(thread, fd, others | (memory.int(address) === 0 ? 0 : flag));
      }
      case IOCTL.FIOCLEX:
      case IOCTL.FIONCLEX:
        return setCloseOnExec(thread, fd, (request | 0) === IOCTL.FIOCLEX);
      case IOCTL.SIOCOUTQ:
      case IOCTL.SIOCOUTQNSD:
        if (!(description instanceof Socket)) return new Errno('ENOTTY');
        if (description instanceof TcpSocket && description.isListening) return new Errno('EINVAL');
        return memory.write(address, ints(description.unsentBytes));
      case IOCTL.FIONREAD: {
        if (description instanceof Stream) return memory.write(address, ints(unreadBytes(description)));
        const file = process.files.fileOf(fd);
        return memory.write(address, ints(process.files.stat(file).size - file.position));
      }
      default:
        if (description instanceof Socket) return describeInterface(thread, request | 0, address);
        return unknownRequest(request | 0);
    }
  },
  flock(thread, fd, operation) {
    const file = thread.process.descriptors.get(fd);
    if (!(file instanceof OpenFile)) return new Refused('EINVAL', 'a pipe or a socket');
    const modes: Record<number, FileLock['mode']> = {
      [FLOCK.SH]: 'shared',
      [FLOCK.EX]: 'exclusive',
      [FLOCK.UN]: 'none',
    };
    const mode = modes[operation & ~FLOCK.NB] ?? fail('EINVAL');
    const { locks } = thread.process.machine;
    const wanted = { owner: file, mode, ...FLOCK_RANGE };
    // A conversion gives up the former lock first, so two holders that upgrade do not wait for each other.
    if (locks.conflict(file.entry, wanted) !== undefined)
      locks.acquire(file.entry, { ...wanted, mode: 'none' });
    return lock(thread, file, wanted, (operation & FLOCK.NB) === 0);
  },
};
