/**
 * The system calls of Linux AIO. A request makes the same file calls as `pwritev2` or `fsync` when it is
 * submitted, so the same faults apply. It completes when that call would have returned.
 */
import { attempt, Errno, fail } from '../../../sim/kernel/errno.ts';
import { OpenFile } from '../../../sim/kernel/fs/descriptor-calls.ts';
import { MAP, OPEN, POLL, PROT } from '../abi/constants.ts';
import { ints, longs, PAGE_BYTES, readLong } from '../abi/words.ts';
import { EventFd } from '../descriptions/events.ts';
import { eventsOf } from '../descriptions/stream.ts';
import type { AddressSpace } from '../guest/address-space.ts';
import { AioContext, type AioRequest } from '../guest/aio-context.ts';
import { Blocked, type Handlers, type Outcome, type Result, unsupported, until } from '../guest/outcome.ts';
import type { Thread } from '../guest/thread.ts';
import { placementOf, read, write } from './transfer.ts';

/** The offsets in `struct iocb`. */
const IOCB = {
  ...{ key: 8, transferFlags: 12, command: 16, fd: 20, buffer: 24, length: 32, offset: 40 },
  ...{ reserved: 48, flags: 56, eventFd: 60, bytes: 64 },
} as const;
const COMMAND = { PREAD: 0, PWRITE: 1, FSYNC: 2, FDSYNC: 3, POLL: 5, PREADV: 7, PWRITEV: 8 } as const;
const IOCB_FLAG_RESFD = 1;
/** The default of `fs.aio-max-nr`. */
const EVENTS_MAX = 65_536;
/** By id. A child of `fork` and a new image have none. */
const CONTEXTS = new WeakMap<AddressSpace, Map<number, AioContext>>();

function contextOf({ process }: Thread, id: number): AioContext {
  return CONTEXTS.get(process.space)?.get(id) ?? fail('EINVAL');
}

function setUp(thread: Thread, given: number, result: number): Outcome {
  const { process, memory } = thread;
  const count = given >>> 0;
  if (memory.long(result) !== 0 || count === 0) return new Errno('EINVAL');
  if (count > EVENTS_MAX) return new Errno('EAGAIN');
  // The id is the address of a ring of events. A library that finds no magic number there makes a call.
  const id = thread.inject('mmap', 0, PAGE_BYTES, PROT.READ, MAP.PRIVATE | MAP.ANONYMOUS, -1, 0)!;
  if (id < 0) return id;
  const context = new AioContext(count);
  CONTEXTS.set(process.space, (CONTEXTS.get(process.space) ?? new Map()).set(id, context));
  return memory.write(result, longs(id));
}

function destroy(thread: Thread, id: number): Outcome {
  const context = contextOf(thread, id);
  CONTEXTS.get(thread.process.space)!.delete(id);
  thread.inject('munmap', id, PAGE_BYTES);
  context.destroy();
  const attempt = (): Result | undefined => (context.inFlight.size === 0 ? 0 : undefined);
  return until({ attempt, sources: [context.changes], onSignal: 'defer' });
}

/** Fails for a request that Linux rejects. What the returned call fails with is the result of the request. */
function fileCallOf(thread: Thread, iocb: Buffer): () => Result | Blocked {
  const { process, memory } = thread;
  const [command, fd] = [iocb.readUInt16LE(IOCB.command), iocb.readInt32LE(IOCB.fd)];
  const [address, length] = [readLong(iocb, IOCB.buffer), readLong(iocb, IOCB.length)];
  const [offset, flags] = [readLong(iocb, IOCB.offset), iocb.readInt32LE(IOCB.transferFlags)];
  if (command === COMMAND.FSYNC || command === COMMAND.FDSYNC) {
    if (address !== 0 || length !== 0 || offset !== 0 || flags !== 0) fail('EINVAL');
    process.files.fileOf(fd);
    return () => process.files.sync(fd, command === COMMAND.FSYNC ? 'fsync' : 'fdatasync');
  }
  const isRead = command === COMMAND.PREAD || command === COMMAND.PREADV;
  if (!isRead && command !== COMMAND.PWRITE && command !== COMMAND.PWRITEV) fail('EINVAL');
  const file = process.descriptors.get(fd);
  if (!(file instanceof OpenFile)) unsupported('it uses Linux AIO to read or write a pipe or a socket');
  if ((file.flags & OPEN.O_ACCMODE) === (isRead ? OPEN.O_WRONLY : OPEN.O_RDONLY)) fail('EBADF');
  if (offset < 0 || length < 0) fail('EINVAL');
  const placement = placementOf(offset, flags);
  const spans = command >= COMMAND.PREADV ? memory.spans(address, length) : [{ address, length }];
  return () => (isRead ? read : write)(thread, fd, spans, placement);
}

function startFileCall(thread: Thread, context: AioContext, request: AioRequest, iocb: Buffer): void {
  const { process } = thread;
  const { clock, scheduler } = process.machine;
  const outcome = attempt(fileCallOf(thread, iocb));
  if (!(outcome instanceof Blocked)) {
    context.complete(request, outcome);
    return;
  }
  // A call on a file waits only for the disk, which takes a known time.
  const { deadline, onTimeout } = outcome.wait;
  context.inFlight.add(request);
  clock.wakeAt(deadline!, () =>
    scheduler.guarded(process, () => context.complete(request, attempt(onTimeout!))),
  );
}

function startPoll(thread: Thread, context: AioContext, request: AioRequest, iocb: Buffer): void {
  const description = thread.process.descriptors.get(iocb.readInt32LE(IOCB.fd));
  const wanted = iocb.readUInt16LE(IOCB.buffer) | POLL.ERR | POLL.HUP;
  const finish = (events: number): void => {
    unwatch();
    context.complete(request, events);
  };
  const check = (): void => {
    const events = eventsOf(description, thread) & wanted;
    if (events !== 0) finish(events);
  };
  const unwatch = description.watch(check);
  request.cancel = () => finish(0);
  context.inFlight.add(request);
  check();
}

function submitOne(thread: Thread, context: AioContext, address: number): void {
  const { process, memory } = thread;
  const iocb = memory.read(address, IOCB.bytes);
  if (readLong(iocb, IOCB.reserved) !== 0) fail('EINVAL');
  if (context.isFull) fail('EAGAIN');
  process.descriptors.get(iocb.readInt32LE(IOCB.fd));
  const notifies = (iocb.readInt32LE(IOCB.flags) & IOCB_FLAG_RESFD) !== 0;
  const eventFd = notifies ? process.descriptors.get(iocb.readInt32LE(IOCB.eventFd)) : undefined;
  if (eventFd !== undefined && !(eventFd instanceof EventFd)) fail('EINVAL');
  memory.write(address + IOCB.key, ints(0));
  const start = iocb.readUInt16LE(IOCB.command) === COMMAND.POLL ? startPoll : startFileCall;
  start(thread, context, { address, data: iocb.subarray(0, IOCB.key), eventFd }, iocb);
}

function submit(thread: Thread, id: number, count: number, list: number): Outcome {
  const context = contextOf(thread, id);
  if (count < 0) return new Errno('EINVAL');
  for (let done = 0; done < count; done++) {
    const error = attempt(() => submitOne(thread, context, thread.memory.long(list + 8 * done)));
    if (error instanceof Errno) return done || error;
  }
  return count;
}

interface Collection {
  readonly least: number;
  readonly most: number;
  readonly result: number;
  readonly timeout: number;
  readonly mask?: bigint | undefined;
}

function collect(thread: Thread, id: number, { least, most, result, timeout, mask }: Collection): Outcome {
  const { process, memory } = thread;
  const context = contextOf(thread, id);
  if (least < 0 || least > most) return new Errno('EINVAL');
  const timeoutNs = timeout === 0 ? undefined : memory.timeNs(timeout);
  const take = (): number => {
    const events = context.events.slice(0, most);
    memory.write(result, Buffer.concat(events));
    return context.events.splice(0, events.length).length;
  };
  if (context.events.length >= least || timeoutNs === 0) return take() || thread.afterIdleCall(0);
  return new Blocked({
    attempt() {
      if (context.isDestroyed) return take() || new Errno('EINVAL');
      return context.events.length >= least ? take() : undefined;
    },
    sources: [context.changes],
    deadline: timeoutNs === undefined ? undefined : process.machine.clock.timeout(timeoutNs),
    onTimeout: take,
    onSignal: 'fail',
    onInterrupt: () => attempt(take) || undefined,
    onStop: () => attempt(take) || new Errno('EINTR'),
    mask,
  });
}

export const AIO_CALLS: Handlers = {
  io_setup: setUp,
  io_destroy: destroy,
  io_submit: submit,
  io_cancel(thread, id, address) {
    const request = [...contextOf(thread, id).inFlight].find((each) => each.address === address);
    request?.cancel?.();
    return new Errno(request?.cancel === undefined ? 'EINVAL' : 'EINPROGRESS');
  },
  io_getevents: (thread, id, least, most, result, timeout) =>
    collect(thread, id, { least, most, result, timeout }),
  io_pgetevents(thread, id, least, most, result, timeout, indirect) {
    const set = indirect === 0 ? 0 : thread.memory.long(indirect);
    const mask = set === 0 ? undefined : thread.memory.signalSet(set);
    return collect(thread, id, { least, most, result, timeout, mask });
  },
};
