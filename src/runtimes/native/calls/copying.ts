/** The system calls that move data between two descriptors, without the guest's memory. */
import { Directory } from '../../../sim/directory.ts';
import { Errno, fail } from '../../../sim/kernel/errno.ts';
import { OpenFile } from '../../../sim/kernel/fs/descriptor-calls.ts';
import { OPEN, POLL } from '../abi/constants.ts';
import { checkFlags } from '../abi/flags.ts';
import { longs } from '../abi/words.ts';
import { PipeEnd } from '../descriptions/pipe.ts';
import { AGAIN, Stream } from '../descriptions/stream.ts';
import { Blocked, type Handlers, interrupted, type Result, unsupported } from '../guest/outcome.ts';
import type { Thread } from '../guest/thread.ts';
import { signalBrokenPipe, wouldBlock } from './transfer.ts';

const SPLICE_F = { NONBLOCK: 2, ALL: 0xf } as const;
/**
 * What one call offers to a stream. It exceeds a socket's send buffer, so that a short count means a full
 * buffer: programs then wait for an edge.
 */
const STREAM_BYTES_MAX = 5 * 65_536;

/** One side of a call. */
class End {
  readonly description: OpenFile | Stream;
  readonly #thread: Thread;
  readonly #fd: number;
  /** The address of the position to use and to advance; 0 for the file's own position. */
  readonly #offsetAt: number;

  constructor(thread: Thread, fd: number, offsetAt: number, unfitMode: number) {
    const description = thread.process.descriptors.get(fd);
    if (!(description instanceof OpenFile || description instanceof Stream)) fail('EBADF');
    const isFile = description instanceof OpenFile;
    if ((isFile ? description.flags & OPEN.O_ACCMODE : description.accessMode) === unfitMode) fail('EBADF');
    if (!isFile && offsetAt !== 0) fail('ESPIPE');
    this.description = description;
    this.#thread = thread;
    this.#fd = fd | 0;
    this.#offsetAt = offsetAt;
    if (this.position < 0) fail('EINVAL');
  }

  get position(): number {
    if (this.#offsetAt !== 0) return this.#thread.memory.long(this.#offsetAt);
    return this.description instanceof OpenFile ? this.description.position : 0;
  }

  get isAppending(): boolean {
    return this.description instanceof OpenFile && (this.description.flags & OPEN.O_APPEND) !== 0;
  }

  peek(length: number): Uint8Array | Errno {
    if (this.description instanceof Stream) return this.description.receive(length, true, this.#thread);
    return this.#thread.process.files.read(this.#fd, length, this.position);
  }

  /** Drops what has been peeked. */
  consume(count: number): void {
    if (this.description instanceof Stream) this.description.receive(count, false, this.#thread);
    else this.advance(count);
  }

  write(bytes: Uint8Array): Result | Blocked {
    if (this.description instanceof OpenFile)
      return this.#thread.process.files.write(this.#fd, bytes, this.position);
    const count = this.description.send(bytes);
    return count instanceof Errno ? signalBrokenPipe(this.#thread, count) : count;
  }

  advance(count: number): void {
    if (this.#offsetAt !== 0) this.#thread.memory.write(this.#offsetAt, longs(this.position + count));
    else if (this.description instanceof OpenFile) this.description.position += count;
  }
}

interface Copy {
  readonly from: End;
  readonly to: End;
  readonly length: number;
  /** Of `SPLICE_F_NONBLOCK`. */
  readonly waitsForPipes?: boolean;
  /** As in `tee`. */
  readonly keepsSource?: boolean;
}

/** Returns the stream that is not ready, if it would block. */
function step(thread: Thread, { from, to, length, keepsSource }: Copy): Result | Blocked | Stream {
  // A pending kill may strike here.
  if (!thread.process.task.live() || length === 0) return 0;
  const target = to.description;
  if (target instanceof PipeEnd && (target.events() & (POLL.OUT | POLL.ERR)) === 0) return target;
  const bytes = from.peek(target instanceof Stream ? Math.min(length, STREAM_BYTES_MAX) : length);
  if (bytes instanceof Errno) return wouldBlock(bytes) ? (from.description as Stream) : bytes;
  if (bytes.length === 0) return 0;
  const finish = (count: Result): Result => {
    if (count instanceof Errno) return count;
    if (keepsSource !== true) from.consume(count);
    to.advance(count);
    return count;
  };
  const written = to.write(bytes);
  if (!(written instanceof Blocked)) return wouldBlock(written) ? (target as Stream) : finish(written);
  return new Blocked({ ...written.wait, onTimeout: () => finish(written.wait.onTimeout!()) });
}

function copy(thread: Thread, request: Copy): Result | Blocked {
  const { from, to, length, waitsForPipes = true } = request;
  if (length < 0) return new Errno('EINVAL');
  const attempt = (): Result | Blocked | undefined => {
    const outcome = step(thread, request);
    if (!(outcome instanceof Stream)) return outcome;
    return outcome.isNonBlocking || (outcome instanceof PipeEnd && !waitsForPipes) ? AGAIN : undefined;
  };
  const first = attempt();
  if (first !== undefined) return first;
  const streams = [from.description, to.description].filter((each) => each instanceof Stream);
  const timeoutNs = Math.max(
    from.description instanceof Stream ? from.description.timeoutsNs.receive : 0,
    to.description instanceof Stream ? to.description.timeoutsNs.send : 0,
  );
  // The call continues if another thread closes a descriptor.
  for (const stream of streams) stream.retain();
  return new Blocked({
    attempt() {
      const outcome = attempt();
      return outcome instanceof Blocked ? unsupported('it waits to splice into a synchronous file') : outcome;
    },
    sources: streams,
    deadline: timeoutNs > 0 ? thread.process.machine.clock.timeout(timeoutNs) : undefined,
    onTimeout: () => AGAIN,
    onSignal: timeoutNs > 0 ? 'fail' : 'restart',
    onStop: timeoutNs > 0 ? interrupted : undefined,
    onEnd() {
      for (const stream of streams) stream.release();
    },
  });
}

function source(thread: Thread, fd: number, offsetAt = 0): End {
  return new End(thread, fd, offsetAt, OPEN.O_WRONLY);
}

function target(thread: Thread, fd: number, offsetAt = 0): End {
  return new End(thread, fd, offsetAt, OPEN.O_RDONLY);
}

function splice(thread: Thread, request: Copy, flags: number): Result | Blocked {
  const pipes = [request.from, request.to].flatMap(({ description }) =>
    description instanceof PipeEnd ? [description.conduit] : [],
  );
  const isFit = pipes.length >= (request.keepsSource === true ? 2 : 1) && pipes[0] !== pipes[1];
  if (!isFit || request.to.isAppending) return new Errno('EINVAL');
  return copy(thread, {
    ...request,
    waitsForPipes: (checkFlags(flags, SPLICE_F.ALL) & SPLICE_F.NONBLOCK) === 0,
  });
}

function regularFileOf({ process }: Thread, { description }: End): OpenFile {
  if (!(description instanceof OpenFile)) fail('EINVAL');
  if (description.entry instanceof Directory) fail('EISDIR');
  return process.files.vfs.tree.attributes(description.entry).device === null ? description : fail('EINVAL');
}

function copyRange(thread: Thread, request: Copy): Result | Blocked {
  const { from, to } = request;
  const [first, second] = [regularFileOf(thread, from), regularFileOf(thread, to)];
  if (to.isAppending) return new Errno('EBADF');
  if (first.volume.deviceNumber !== second.volume.deviceNumber) return new Errno('EXDEV');
  const length = Math.min(request.length, Math.max(0, thread.process.files.stat(first).size - from.position));
  const overlaps = first.entry === second.entry && Math.abs(from.position - to.position) < length;
  return overlaps ? new Errno('EINVAL') : copy(thread, { from, to, length });
}

export const COPY_CALLS: Handlers = {
  sendfile(thread, toFd, fromFd, offsetAt, length) {
    const [from, to] = [source(thread, fromFd, offsetAt), target(thread, toFd)];
    const isFit = from.description instanceof OpenFile && !(from.description.entry instanceof Directory);
    return isFit && !to.isAppending ? copy(thread, { from, to, length }) : new Errno('EINVAL');
  },
  splice: (thread, from, fromAt, to, toAt, length, flags) =>
    splice(thread, { from: source(thread, from, fromAt), to: target(thread, to, toAt), length }, flags),
  tee: (thread, from, to, length, flags) =>
    splice(thread, { from: source(thread, from), to: target(thread, to), length, keepsSource: true }, flags),
  copy_file_range(thread, from, fromAt, to, toAt, length, flags) {
    checkFlags(flags, 0);
    return copyRange(thread, { from: source(thread, from, fromAt), to: target(thread, to, toAt), length });
  },
};
