/** The system calls of sockets. None reaches the real network. */

import { Errno, errnoNumber, fail } from '../../../sim/kernel/errno.ts';
import { SocketFiles } from '../../../sim/kernel/fs/socket-files.ts';
import { type SocketAddress, UNIX_PORT } from '../../../sim/kernel/net/addresses.ts';
import { USER_ID } from '../../../sim/kernel/task.ts';
import { MSG, NS_PER_US } from '../abi/constants.ts';
import { decodeAddress, encodeAddress } from '../abi/socket-address.ts';
import { ints, longs, readLong } from '../abi/words.ts';
import { ConnectionSocket } from '../descriptions/connection-socket.ts';
import { PairedSocket } from '../descriptions/paired-socket.ts';
import { FAMILY, LEVEL, OPTION, optionKey, SHUT, SOCKET_TYPE, Socket } from '../descriptions/socket.ts';
import { AGAIN } from '../descriptions/stream.ts';
import { UdpSocket } from '../descriptions/udp-socket.ts';
import { timeBytes } from '../guest/clock.ts';
import { always, Blocked, type Handlers, type Outcome, type Result, unsupported } from '../guest/outcome.ts';
import type { Thread } from '../guest/thread.ts';
import type { Span } from '../tracer/guest-memory.ts';
import { onStream, receive, send, wouldBlock } from './transfer.ts';

const FAMILIES: readonly number[] = Object.values(FAMILY);
const AF_UNSPEC = 0;
const ADDRESS_BYTES_MAX = 128;
/** The offsets in `struct msghdr`. */
const HEADER = {
  name: 0,
  nameLength: 8,
  spans: 16,
  spanCount: 24,
  controlLength: 40,
  flags: 48,
  bytes: 52,
} as const;
const POSITIVE_OPTIONS: readonly number[] = [OPTION.KEEPIDLE, OPTION.KEEPINTVL, OPTION.KEEPCNT];
const TIMEOUTS: Readonly<Record<number, 'receive' | 'send'>> = {
  [OPTION.RCVTIMEO]: 'receive',
  [OPTION.SNDTIMEO]: 'send',
};

function socketOf({ process }: Thread, fd: number): Socket {
  const description = process.descriptors.get(fd);
  return description instanceof Socket ? description : fail('ENOTSOCK');
}

function connectionOf(thread: Thread, fd: number): ConnectionSocket {
  const socket = socketOf(thread, fd);
  return socket instanceof ConnectionSocket ? socket : fail('ENOTSUP');
}

function isNamedByFile({ address, port }: SocketAddress): boolean {
  return port === UNIX_PORT && !address.startsWith('\0');
}

function givenAddress({ memory }: Thread, { family }: Socket, at: number, length: number): SocketAddress {
  if (length >>> 0 > ADDRESS_BYTES_MAX) fail('EINVAL');
  const given = decodeAddress(memory.read(at, length | 0));
  if (family === FAMILY.UNIX) return given.port === UNIX_PORT ? given : fail('EINVAL');
  return given.port === UNIX_PORT ? fail('EAFNOSUPPORT') : given;
}

function addressAt(thread: Thread, socket: Socket, at: number, length: number): SocketAddress {
  const { files } = thread.process;
  const given = givenAddress(thread, socket, at, length);
  return isNamedByFile(given)
    ? { ...given, address: files.vfs.locate(files.absolute(given.address), true).path }
    : given;
}

/** The value is cut to the length that the guest has room for, which is replaced by its own. */
function writeSized({ memory }: Thread, at: number, lengthAt: number, value: Buffer): void {
  if (at === 0) return;
  memory.write(at, value.subarray(0, memory.int(lengthAt)));
  memory.write(lengthAt, ints(value.length));
}

function create({ process }: Thread, given: number, type: number, protocol: number): Outcome {
  const [family, kind] = [given | 0, type & SOCKET_TYPE.MASK];
  // Such as netlink, without which programs assume that they have addresses of both families.
  if (!FAMILIES.includes(family)) return new Errno('EAFNOSUPPORT');
  // Go asks for multipath TCP first.
  if (![0, kind === SOCKET_TYPE.STREAM ? LEVEL.TCP : LEVEL.UDP].includes(protocol | 0))
    return new Errno('EPROTONOSUPPORT');
  const isUdp = kind === SOCKET_TYPE.DGRAM && family !== FAMILY.UNIX;
  // Only a pair of Unix sockets can exchange messages. Others are for a system daemon, and there is none.
  if (!isUdp && kind !== SOCKET_TYPE.STREAM) return new Errno('EPROTONOSUPPORT');
  const Kind = isUdp ? UdpSocket : ConnectionSocket;
  return process.descriptors.install(new Kind(process.machine.stack, family, type), type);
}

function unlessSharing(socket: Socket, error: Errno | undefined): Errno | undefined {
  const isSharing = error?.code === 'EADDRINUSE' && socket.option(OPTION.REUSEPORT) !== 0;
  return isSharing ? unsupported('it shares a port between sockets with SO_REUSEPORT') : error;
}

function accept(thread: Thread, fd: number, peer: number, lengthAt: number, flags: number): Outcome {
  const stream = connectionOf(thread, fd);
  const attempt = (): Result | undefined => {
    thread.process.descriptors.requireFree(1);
    const socket = stream.accept(flags);
    if (socket instanceof Errno) return wouldBlock(socket) ? undefined : socket;
    const accepted = thread.process.descriptors.install(socket, flags);
    writeSized(thread, peer, lengthAt, encodeAddress(socket.family, socket.peer));
    return accepted;
  };
  return onStream(thread, { stream, direction: 'receive', flags: 0, attempt });
}

function connect(thread: Thread, fd: number, at: number, length: number): Outcome {
  const { machine, files, task } = thread.process;
  const socket = socketOf(thread, fd);
  if (socket instanceof UdpSocket)
    return socket.connect(
      thread.memory.read(at, 2).readUInt16LE() === AF_UNSPEC ? null : addressAt(thread, socket, at, length),
    );
  if (!(socket instanceof ConnectionSocket)) return new Errno('EISCONN');
  const to = addressAt(thread, socket, at, length);
  const isUnix = to.port === UNIX_PORT;
  // Outside the node's disk, another node may have removed the file.
  if (isNamedByFile(to) && files.vfs.locate(to.address, true).volume.machine !== null)
    files.find(to.address, true);
  if (isUnix && machine.stack.listeners.find(to) === undefined)
    return new Errno(
      isNamedByFile(to) && !new SocketFiles(files.vfs).exists(to.address) ? 'ENOENT' : 'ECONNREFUSED',
    );
  if (!task.live()) return 0;
  const isPending = (result: Result): boolean =>
    result instanceof Errno && ['EINPROGRESS', 'EALREADY'].includes(result.code);
  const first = socket.connect(to);
  // A Unix socket connects at once on Linux, even without blocking.
  if (!isPending(first) || (socket.isNonBlocking && !isUnix)) return first;
  const timeoutNs = socket.timeoutsNs.send;
  return new Blocked({
    attempt() {
      const result = socket.connect(to);
      return isPending(result) ? undefined : result;
    },
    sources: [socket],
    deadline: timeoutNs > 0 ? machine.clock.timeout(timeoutNs) : undefined,
    onTimeout: () => new Errno('EINPROGRESS'),
    onSignal: isUnix ? 'defer' : 'restart',
  });
}

interface Message {
  readonly spans: readonly Span[];
  readonly flags: number;
  /** The peer's address. To receive it, `nameLength` is the address of its length. */
  readonly name: number;
  readonly nameLength: number;
}

function sendMessage(thread: Thread, fd: number, { spans, flags, name, nameLength }: Message): Outcome {
  const socket = socketOf(thread, fd);
  if ((flags & MSG.OOB) !== 0) unsupported('it sends urgent data');
  const bytes = thread.memory.gather(spans);
  if (!(socket instanceof UdpSocket) || name === 0) return send(thread, socket, bytes, flags);
  return thread.process.task.live() ? socket.send(bytes, addressAt(thread, socket, name, nameLength)) : 0;
}

/** `onFlags` gets the flags of the message. */
function receiveMessage(
  thread: Thread,
  fd: number,
  message: Message,
  onFlags?: (flags: number) => void,
): Outcome {
  const { spans, flags, name, nameLength } = message;
  const socket = socketOf(thread, fd);
  // There is neither urgent data nor a queue of errors.
  if ((flags & MSG.OOB) !== 0) return new Errno('EINVAL');
  if ((flags & MSG.ERRQUEUE) !== 0) return AGAIN;
  const report = (count: number): number => {
    const sender = socket instanceof UdpSocket ? socket.latestSender : undefined;
    const length = socket.latestMessageBytes ?? count;
    writeSized(thread, name, nameLength, sender ? encodeAddress(socket.family, sender) : Buffer.alloc(0));
    onFlags?.(length > count ? MSG.TRUNC : 0);
    return (flags & MSG.TRUNC) === 0 ? count : length;
  };
  return receive(thread, socket, spans, {
    flags: socket.type === SOCKET_TYPE.STREAM ? flags : flags & ~MSG.WAITALL,
    report,
  });
}

function messageAt(
  { memory }: Thread,
  at: number,
  flags: number,
): Message & { readonly hasControl: boolean } {
  const header = memory.read(at, HEADER.bytes);
  return {
    spans: memory.spans(readLong(header, HEADER.spans), readLong(header, HEADER.spanCount)),
    flags,
    name: readLong(header, HEADER.name),
    nameLength: header.readInt32LE(HEADER.nameLength),
    hasControl: readLong(header, HEADER.controlLength) > 0,
  };
}

function optionOf({ process }: Thread, socket: Socket, key: number): Buffer {
  switch (key) {
    case OPTION.ERROR: {
      const error = socket.takeError();
      return ints(error === null ? 0 : errnoNumber(error));
    }
    case OPTION.TYPE:
      return ints(socket.type);
    case OPTION.PROTOCOL:
      return ints(socket.protocol);
    case OPTION.SNDBUF:
    case OPTION.RCVBUF:
      // Linux doubles what was set, for its own bookkeeping.
      return ints(socket.option(key) * (socket.options.has(key) ? 2 : 1));
    case OPTION.DOMAIN:
      return ints(socket.family);
    case OPTION.ACCEPTCONN:
      return ints(socket instanceof ConnectionSocket && socket.isListening ? 1 : 0);
    case OPTION.PEERCRED:
      return ints(process.pid, USER_ID, USER_ID);
    case OPTION.RCVTIMEO:
    case OPTION.SNDTIMEO:
      return timeBytes(socket.timeoutsNs[TIMEOUTS[key]!], NS_PER_US);
    default:
      return socket.options.get(key) ?? (key === OPTION.LINGER ? ints(0, 0) : ints(socket.option(key)));
  }
}

export const SOCKET_CALLS: Handlers = {
  socket: create,
  socketpair({ process, memory }, family, type, _protocol, result) {
    if ((family | 0) !== FAMILY.UNIX) return new Errno('ENOTSUP');
    return memory.write(
      result,
      ints(...PairedSocket.pair(type).map((end) => process.descriptors.install(end, type))),
    );
  },
  bind(thread, fd, at, length) {
    const socket = socketOf(thread, fd);
    const local = addressAt(thread, socket, at, length);
    if (!isNamedByFile(local)) return unlessSharing(socket, socket.bind(local));
    const name = givenAddress(thread, socket, at, length);
    return new SocketFiles(thread.process.files.vfs).create(local.address) ?? socket.bind(local, name);
  },
  listen(thread, fd) {
    const socket = connectionOf(thread, fd);
    return unlessSharing(socket, socket.listen());
  },
  accept: (thread, fd, peer, lengthAt) => accept(thread, fd, peer, lengthAt, 0),
  accept4: accept,
  connect,
  shutdown(thread, fd, how) {
    const socket = socketOf(thread, fd);
    if (how >>> 0 > SHUT.RDWR) return new Errno('EINVAL');
    return thread.process.task.live() ? socket.shutdown(how | 0) : 0;
  },
  getsockname(thread, fd, result, lengthAt) {
    const { family, local } = socketOf(thread, fd);
    writeSized(thread, result, lengthAt, encodeAddress(family, local));
  },
  getpeername(thread, fd, result, lengthAt) {
    const { family, remote } = socketOf(thread, fd);
    writeSized(thread, result, lengthAt, encodeAddress(family, remote ?? fail('ENOTCONN')));
  },
  setsockopt(thread, fd, level, name, value, length) {
    const [socket, key] = [socketOf(thread, fd), optionKey(level, name)];
    if ((length | 0) <= 0) return new Errno('EINVAL');
    if (socket.family === FAMILY.UNIX && (level | 0) !== LEVEL.SOCKET) return new Errno('ENOTSUP');
    if (POSITIVE_OPTIONS.includes(key) && thread.memory.int(value) < 1) return new Errno('EINVAL');
    const direction = TIMEOUTS[key];
    if (direction !== undefined) socket.timeoutsNs[direction] = thread.memory.timeNs(value, NS_PER_US);
    socket.options.set(key, thread.memory.read(value, length | 0));
    return socket.applyOptions();
  },
  getsockopt(thread, fd, level, name, result, lengthAt) {
    const value = optionOf(thread, socketOf(thread, fd), optionKey(level, name));
    writeSized(thread, result, lengthAt, value.subarray(0, thread.memory.int(lengthAt)));
  },

  sendto: (thread, fd, address, length, flags, name, nameLength) =>
    sendMessage(thread, fd, { spans: [{ address, length }], flags, name, nameLength }),
  recvfrom: (thread, fd, address, length, flags, name, nameLength) =>
    receiveMessage(thread, fd, { spans: [{ address, length }], flags, name, nameLength }),
  sendmsg(thread, fd, header, flags) {
    const message = messageAt(thread, header, flags);
    if (message.hasControl && socketOf(thread, fd).family === FAMILY.UNIX)
      unsupported('it passes descriptors or credentials over a socket');
    return sendMessage(thread, fd, message);
  },
  recvmsg: (thread, fd, header, given) =>
    receiveMessage(
      thread,
      fd,
      { ...messageAt(thread, header, given), nameLength: header + HEADER.nameLength },
      (flags) => thread.memory.write(header + HEADER.controlLength, Buffer.concat([longs(0), ints(flags)])),
    ),
  // Callers fall back to one message at a time.
  ...always(new Errno('ENOSYS'), 'sendmmsg recvmmsg'),
};
