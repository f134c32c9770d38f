/** The system calls that wait for descriptors: `poll`, `select` and `epoll`. */

import { NS_PER_MS, NS_PER_US } from '../../../core/time.ts';
import type { Description } from '../../../sim/kernel/descriptors.ts';
import { attempt, Errno, fail } from '../../../sim/kernel/errno.ts';
import { OPEN, POLL } from '../abi/constants.ts';
import { checkFlags } from '../abi/flags.ts';
import { EPOLL_EVENT_BYTES, Epoll } from '../descriptions/epoll.ts';
import { eventsOf, Stream } from '../descriptions/stream.ts';
import { timeBytes } from '../guest/clock.ts';
import { Blocked, type Handlers, interrupted, type Outcome, type Wait } from '../guest/outcome.ts';
import type { Thread } from '../guest/thread.ts';

const POLLFD = { bytes: 8, events: 4, revents: 6 } as const;
/** What makes a descriptor of the three sets of `select` ready. There is no urgent data. */
const SELECTED = [POLL.IN | POLL.HUP | POLL.ERR, POLL.OUT | POLL.ERR, 0] as const;
const EPOLL_CTL = { ADD: 1, DEL: 2, MOD: 3 } as const;

/** Undefined for no timeout, and for the thread's own mask. */
interface PollTimeout {
  readonly timeoutNs: number | undefined;
  readonly mask?: bigint | undefined;
  /** Where the time that is left goes. */
  readonly remainder?: { readonly address: number; readonly unitNs: number };
}

function inMs(ms: number): number | undefined {
  return (ms | 0) < 0 ? undefined : (ms | 0) * NS_PER_MS;
}

function maskAt({ memory }: Thread, address: number): bigint | undefined {
  return address === 0 ? undefined : memory.signalSet(address);
}

function timeoutAt(thread: Thread, address: number, unitNs: number, mask = 0): PollTimeout {
  if (address === 0) return { timeoutNs: undefined, mask: maskAt(thread, mask) };
  const timeoutNs = thread.memory.timeNs(address, unitNs);
  return { timeoutNs, mask: maskAt(thread, mask), remainder: { address, unitNs } };
}

/** `ready` counts what is ready, and tells the guest. It need not tell it a count of 0 unless `isFinal`. */
function waitFor(
  thread: Thread,
  sources: readonly Description[],
  ready: (isFinal: boolean) => number,
  { timeoutNs, mask, remainder }: PollTimeout,
  onStop?: Wait['onStop'],
): Outcome {
  const { machine, signals } = thread.process;
  const count = ready(timeoutNs === 0);
  if (count > 0) return count;
  const isInterrupted = mask !== undefined && signals.deliverable(thread, mask) !== 0;
  if (timeoutNs === 0 && !isInterrupted) return thread.afterIdleCall(0);
  const deadline = timeoutNs === undefined || isInterrupted ? undefined : machine.clock.timeout(timeoutNs);
  const onEnd = (): void => {
    if (remainder === undefined || deadline === undefined || thread.hasEnded) return;
    const leftNs = Math.min(timeoutNs!, machine.clock.remainingNs(deadline));
    // The timeout may be a constant.
    attempt(() => thread.memory.write(remainder.address, timeBytes(leftNs, remainder.unitNs)));
  };
  return new Blocked({
    attempt: () => ready(false) || undefined,
    sources,
    deadline,
    onTimeout: () => ready(true),
    onSignal: 'fail',
    onStop,
    mask,
    onEnd,
  });
}

function poll(thread: Thread, address: number, count: number, timeout: PollTimeout): Outcome {
  const { memory, process } = thread;
  if (count > 0 && !process.descriptors.isWithinLimit(count - 1)) return new Errno('EINVAL');
  const entries = memory.read(address, POLLFD.bytes * count);
  const fds = Array.from({ length: count }, (_, i) => entries.readInt32LE(POLLFD.bytes * i));
  const watched = fds.map((fd) => process.descriptors.find(fd));
  const ready = (): number => {
    let total = 0;
    for (const [i, description] of watched.entries()) {
      const wanted = entries.readUInt16LE(POLLFD.bytes * i + POLLFD.events) | POLL.ERR | POLL.HUP;
      const invalid = fds[i]! < 0 ? 0 : POLL.NVAL;
      const events = description === undefined ? invalid : eventsOf(description, thread) & wanted;
      entries.writeUInt16LE(events, POLLFD.bytes * i + POLLFD.revents);
      if (events !== 0) total++;
    }
    memory.write(address, entries);
    return total;
  };
  return waitFor(
    thread,
    watched.flatMap((each) => each ?? []),
    ready,
    timeout,
  );
}

function select(thread: Thread, count: number, addresses: readonly number[], timeout: PollTimeout): Outcome {
  const { memory, process } = thread;
  if (count < 0) return new Errno('EINVAL');
  const bytes = 8 * Math.ceil(count / 64);
  const sets = addresses.map((address) => {
    const bits = memory.read(address, address === 0 ? 0 : bytes);
    const members: (readonly [number, Description])[] = [];
    for (let fd = 0; fd < Math.min(count, 8 * bits.length); fd++)
      if ((bits[fd >> 3]! & (1 << (fd & 7))) !== 0) members.push([fd, process.descriptors.get(fd)]);
    return members;
  });
  const ready = (isFinal: boolean): number => {
    const found = sets.map((members, i) =>
      members.filter(([, each]) => (eventsOf(each, thread) & SELECTED[i]!) !== 0),
    );
    const total = found.flat().length;
    if (total === 0 && !isFinal) return 0;
    for (const [i, members] of found.entries()) {
      const bits = Buffer.alloc(bytes);
      for (const [fd] of members) bits[fd >> 3]! |= 1 << (fd & 7);
      memory.writeOptional(addresses[i]!, bits);
    }
    return total;
  };
  const sources = sets.flat().map(([, description]) => description);
  return waitFor(thread, sources, ready, timeout);
}

function epollOf({ process }: Thread, fd: number): Epoll {
  const description = process.descriptors.get(fd);
  return description instanceof Epoll ? description : fail('EINVAL');
}

function epollWait(thread: Thread, fd: number, result: number, count: number, timeout: PollTimeout): Outcome {
  const epoll = epollOf(thread, fd);
  if (count <= 0) return new Errno('EINVAL');
  const ready = (): number => {
    const events = epoll.take(count, thread);
    thread.memory.write(result, events);
    return events.length / EPOLL_EVENT_BYTES;
  };
  return waitFor(thread, [epoll], ready, timeout, interrupted);
}

export const POLL_CALLS: Handlers = {
  poll: (thread, entries, count, ms) => poll(thread, entries, count >>> 0, { timeoutNs: inMs(ms) }),
  ppoll: (thread, entries, count, timeout, mask) =>
    poll(thread, entries, count >>> 0, timeoutAt(thread, timeout, 1, mask)),
  select: (thread, count, reads, writes, errors, timeout) =>
    select(thread, count | 0, [reads, writes, errors], timeoutAt(thread, timeout, NS_PER_US)),
  pselect6(thread, count, reads, writes, errors, timeout, indirect) {
    const mask = indirect === 0 ? 0 : thread.memory.long(indirect);
    return select(thread, count | 0, [reads, writes, errors], timeoutAt(thread, timeout, 1, mask));
  },

  epoll_create: ({ process }, size) =>
    (size | 0) > 0 ? process.descriptors.install(new Epoll(0)) : new Errno('EINVAL'),
  epoll_create1: ({ process }, flags) =>
    process.descriptors.install(new Epoll(0), checkFlags(flags, OPEN.O_CLOEXEC)),
  epoll_ctl(thread, epollFd, given, fd, event) {
    const [epoll, operation] = [epollOf(thread, epollFd), given | 0];
    const stream = thread.process.descriptors.get(fd);
    if (!(stream instanceof Stream)) return new Errno('EPERM');
    if (operation < EPOLL_CTL.ADD || operation > EPOLL_CTL.MOD) return new Errno('EINVAL');
    const isAdding = operation === EPOLL_CTL.ADD;
    if (epoll.has(fd | 0, stream) === isAdding) return new Errno(isAdding ? 'EEXIST' : 'ENOENT');
    if (operation === EPOLL_CTL.DEL) return epoll.remove(fd | 0, stream);
    return epoll.add(fd | 0, stream, thread.memory.read(event, EPOLL_EVENT_BYTES), thread);
  },
  epoll_wait: (thread, fd, result, count, ms) =>
    epollWait(thread, fd, result, count | 0, { timeoutNs: inMs(ms) }),
  epoll_pwait: (thread, fd, result, count, ms, mask) =>
    epollWait(thread, fd, result, count | 0, { timeoutNs: inMs(ms), mask: maskAt(thread, mask) }),
  epoll_pwait2(thread, fd, result, count, timeout, given) {
    const { timeoutNs, mask } = timeoutAt(thread, timeout, 1, given);
    return epollWait(thread, fd, result, count | 0, { timeoutNs, mask });
  },
};
