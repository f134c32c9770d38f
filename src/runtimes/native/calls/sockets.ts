/** The system calls that create, connect and configure sockets. None reaches the real network. */

import { NS_PER_US } from '../../../core/time.ts';
import { Errno, errnoNumber, fail } from '../../../sim/kernel/errno.ts';
import { SocketFiles } from '../../../sim/kernel/fs/socket-files.ts';
import { type SocketAddress, UNIX_PORT } from '../../../sim/kernel/net/addresses.ts';
import type { SocketOwner } from '../../../sim/kernel/net/socket-owner.ts';
import { StreamSocket } from '../../../sim/kernel/net/stream-socket.ts';
import { POLL } from '../abi/constants.ts';
import { decodeAddress, encodeAddress } from '../abi/socket-address.ts';
import { ints, padded } from '../abi/words.ts';
import { ConnectionSocket } from '../descriptions/connection-socket.ts';
import { NetlinkSocket } from '../descriptions/netlink-socket.ts';
import { PairedSocket } from '../descriptions/paired-socket.ts';
import { FAMILY, LEVEL, OPTION, optionKey, SHUT, SOCKET_TYPE, Socket } from '../descriptions/socket.ts';
import { TcpSocket } from '../descriptions/tcp-socket.ts';
import { UdpSocket } from '../descriptions/udp-socket.ts';
import { UnixDatagramSocket } from '../descriptions/unix-datagram-socket.ts';
import { UnixSocket } from '../descriptions/unix-socket.ts';
import { timeBytes } from '../guest/clock.ts';
import { interfacesOf } from '../guest/interfaces.ts';
import {
  Blocked,
  type Handlers,
  interrupted,
  type Outcome,
  type Result,
  unsupported,
} from '../guest/outcome.ts';
import type { GuestProcess } from '../guest/process.ts';
import { Refused } from '../guest/refusals.ts';
import type { Thread } from '../guest/thread.ts';
import { onStream, wouldBlock } from './transfer.ts';

const FAMILIES: readonly number[] = Object.values(FAMILY);
const AF_UNSPEC = 0;
const NETLINK_ROUTE = 0;
const TCP_STATE = { ESTABLISHED: 1, CLOSE: 7, CLOSE_WAIT: 8, LISTEN: 10 } as const;
const TCP_INFO_BYTES = 232;
const ADDRESS_BYTES_MAX = 128;
const POSITIVE_OPTIONS: readonly number[] = [OPTION.KEEPIDLE, OPTION.KEEPINTVL, OPTION.KEEPCNT];
const FLAG_OPTIONS: readonly number[] = [
  OPTION.REUSEADDR,
  OPTION.REUSEPORT,
  OPTION.KEEPALIVE,
  OPTION.NODELAY,
  OPTION.CORK,
  OPTION.V6ONLY,
];
const TIMEOUTS: Readonly<Record<number, 'receive' | 'send'>> = {
  [OPTION.RCVTIMEO]: 'receive',
  [OPTION.SNDTIMEO]: 'send',
};

export function socketOf({ process }: Thread, fd: number): Socket {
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

function givenAddress({ memory }: Thread, socket: Socket, at: number, length: number): SocketAddress {
  if (length >>> 0 > ADDRESS_BYTES_MAX) fail('EINVAL');
  const bytes = memory.read(at, length | 0);
  const given = decodeAddress(bytes);
  const family = bytes.readUInt16LE();
  const isIpv4ForIpv6 = family === FAMILY.INET && socket.family === FAMILY.INET6;
  if (family === socket.family || (isIpv4ForIpv6 && socket instanceof UdpSocket)) return given;
  return fail(socket.family === FAMILY.UNIX || isIpv4ForIpv6 ? 'EINVAL' : 'EAFNOSUPPORT');
}

export function addressAt(thread: Thread, socket: Socket, at: number, length: number): SocketAddress {
  const { files } = thread.process;
  const given = givenAddress(thread, socket, at, length);
  return isNamedByFile(given)
    ? { ...given, address: files.vfs.locate(files.absolute(given.address), true).path }
    : given;
}

/** As `addressAt`, for the destination of Unix datagrams. */
export function existingAddressAt(thread: Thread, socket: Socket, at: number, length: number): SocketAddress {
  const to = addressAt(thread, socket, at, length);
  if (!isNamedByFile(to)) return to;
  const { vfs } = thread.process.files;
  const files = new SocketFiles(vfs);
  if (vfs.mounts !== undefined) return files.destinationAt(to.address);
  return files.exists(to.address) ? to : fail('ENOENT');
}

/** As `addressAt`, for the destination of a connection. A Unix socket must listen there. */
function listenerAt(thread: Thread, socket: Socket, at: number, length: number): SocketAddress {
  const { machine, files } = thread.process;
  const given = addressAt(thread, socket, at, length);
  if (given.port !== UNIX_PORT) return given;
  const isListening = (to: SocketAddress) => machine.stack.hostOf(to).listeners.find(to) !== undefined;
  // Outside the node's disk, another node may have removed the file.
  const mayLackFile =
    !isNamedByFile(given) ||
    (files.vfs.mounts === undefined && files.vfs.locate(given.address, true).volume.machine === null);
  if (mayLackFile && isListening(given)) return given;
  const to = existingAddressAt(thread, socket, at, length);
  return isListening(to) ? to : fail('ECONNREFUSED');
}

/** The value is cut to the length that the guest has room for, which is replaced by its own. */
export function writeSized({ memory }: Thread, at: number, lengthAt: number, value: Buffer): void {
  if (at === 0) return;
  memory.write(at, value.subarray(0, memory.int(lengthAt)));
  memory.write(lengthAt, ints(value.length));
}

function create({ process }: Thread, given: number, type: number, protocol: number): Outcome {
  const [family, kind] = [given | 0, type & SOCKET_TYPE.MASK];
  if (!FAMILIES.includes(family)) return new Refused('EAFNOSUPPORT', `family ${family}`);
  if (family === FAMILY.NETLINK) {
    if ((protocol | 0) !== NETLINK_ROUTE)
      return new Refused('EPROTONOSUPPORT', `netlink protocol ${protocol | 0}`);
    const socket = new NetlinkSocket(interfacesOf(process.machine.stack), process.pid, type);
    socket.onRefused = (request) =>
      process.machine.refusals.onRefused('netlink', new Refused('ENOTSUP', `request ${request}`));
    return process.descriptors.install(socket, type);
  }
  // Go asks for multipath TCP first.
  if (![0, kind === SOCKET_TYPE.STREAM ? LEVEL.TCP : LEVEL.UDP].includes(protocol | 0))
    return new Refused('EPROTONOSUPPORT', `protocol ${protocol | 0}`);
  if (kind === SOCKET_TYPE.DGRAM && family === FAMILY.UNIX)
    return process.descriptors.install(new UnixDatagramSocket(process.machine.stack, type), type);
  const isUdp = kind === SOCKET_TYPE.DGRAM;
  // Only a pair of Unix sockets can have the type SOCK_SEQPACKET.
  if (!isUdp && kind !== SOCKET_TYPE.STREAM) return new Refused('EPROTONOSUPPORT', `type ${kind}`);
  const { stack } = process.machine;
  const Kind = family === FAMILY.UNIX ? UnixSocket : TcpSocket;
  const socket = isUdp ? new UdpSocket(stack, family, type) : new Kind(new StreamSocket(stack), family, type);
  return process.descriptors.install(socket, type);
}

function unlessSharing(socket: Socket, error: Errno | undefined): Errno | undefined {
  if (error?.code !== 'EADDRINUSE') return error;
  if (socket.option(OPTION.REUSEPORT) !== 0)
    unsupported('it uses SO_REUSEPORT for UDP, or for listeners with different addresses');
  if (socket instanceof UdpSocket && socket.option(OPTION.REUSEADDR) !== 0)
    unsupported('it shares a UDP port between sockets with SO_REUSEADDR');
  return error;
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

function ownerOf({ pid, task }: GuestProcess): SocketOwner {
  const { user, group } = task.credentials;
  return { machine: task.process.machine, pid, uid: user.effective, gid: group.effective };
}

/** A `struct ucred`. A peer that is no native program counts as the caller. */
function peerCredentials(process: GuestProcess, socket: Socket): Buffer {
  if (!(socket instanceof UnixSocket || socket instanceof PairedSocket)) return ints(0, -1, -1);
  const peer = socket.peerOwner ?? (socket.remote && ownerOf(process));
  if (peer === undefined) return ints(0, -1, -1);
  // A process of another container has no id in this one.
  return ints(peer.machine === process.task.process.machine ? peer.pid : 0, peer.uid, peer.gid);
}

function connect(thread: Thread, fd: number, at: number, length: number): Outcome {
  const { machine, task } = thread.process;
  const socket = socketOf(thread, fd);
  if (socket instanceof UdpSocket)
    return socket.connect(
      thread.memory.read(at, 2).readUInt16LE() === AF_UNSPEC ? null : addressAt(thread, socket, at, length),
    );
  if (socket instanceof UnixDatagramSocket)
    return socket.connect(
      thread.memory.read(at, 2).readUInt16LE() === AF_UNSPEC
        ? null
        : existingAddressAt(thread, socket, at, length),
    );
  if (socket instanceof NetlinkSocket) return 0;
  if (!(socket instanceof ConnectionSocket)) return new Errno('EISCONN');
  const to = listenerAt(thread, socket, at, length);
  const isUnix = to.port === UNIX_PORT;
  if (!task.live()) return 0;
  const isPending = (result: Result): boolean =>
    result instanceof Errno && ['EINPROGRESS', 'EALREADY'].includes(result.code);
  if (socket instanceof UnixSocket) socket.setOwner(ownerOf(thread.process));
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
    onSignal: isUnix ? 'defer' : timeoutNs > 0 ? 'fail' : 'restart',
    onStop: isUnix || timeoutNs === 0 ? undefined : interrupted,
  });
}

function tcpState(socket: Socket): number {
  if (!(socket instanceof TcpSocket)) fail('ENOTSUP');
  if (socket.remote === undefined) return socket.isListening ? TCP_STATE.LISTEN : TCP_STATE.CLOSE;
  return (socket.events() & POLL.RDHUP) === 0 ? TCP_STATE.ESTABLISHED : TCP_STATE.CLOSE_WAIT;
}

/** As on a kernel without segmentation offload, which a program would otherwise use for its datagrams. */
function keyOf(level: number, name: number): number {
  if ((level | 0) === LEVEL.UDP) throw new Refused('ENOPROTOOPT', `UDP option ${name | 0}`);
  return optionKey(level, name);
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
    case OPTION.RCVLOWAT:
      return ints(socket.option(key) || 1);
    case OPTION.DOMAIN:
      return ints(socket.family);
    case OPTION.ACCEPTCONN:
      return ints(socket instanceof ConnectionSocket && socket.isListening ? 1 : 0);
    case OPTION.TCP_INFO:
      return padded(TCP_INFO_BYTES, Buffer.of(tcpState(socket)));
    case OPTION.PEERCRED:
      return peerCredentials(process, socket);
    case OPTION.RCVTIMEO:
    case OPTION.SNDTIMEO:
      return timeBytes(socket.timeoutsNs[TIMEOUTS[key]!], NS_PER_US);
    default:
      if (FLAG_OPTIONS.includes(key)) return ints(socket.option(key) === 0 ? 0 : 1);
      return socket.options.get(key) ?? (key === OPTION.LINGER ? ints(0, 0) : ints(socket.option(key)));
  }
}

export const SOCKET_CALLS: Handlers = {
  socket: create,
  socketpair({ process, memory }, family, type, _protocol, result) {
    if ((family | 0) !== FAMILY.UNIX) return new Errno('ENOTSUP');
    process.descriptors.requireFree(2);
    return memory.write(
      result,
      ints(...PairedSocket.pair(type, ownerOf(process)).map((end) => process.descriptors.install(end, type))),
    );
  },
  bind(thread, fd, at, length) {
    const socket = socketOf(thread, fd);
    const local = addressAt(thread, socket, at, length);
    const { machine, image } = thread.process;
    if (local.port > 0) machine.incarnation.machine.programs.add(image.file);
    if (socket instanceof TcpSocket) return socket.bind(local);
    if (!isNamedByFile(local)) return unlessSharing(socket, socket.bind(local));
    const name = givenAddress(thread, socket, at, length);
    const files = new SocketFiles(thread.process.files.vfs);
    if (socket.local !== undefined && !files.exists(local.address)) return new Errno('EINVAL');
    const notCreated = files.create(local.address);
    if (notCreated) return notCreated;
    const error = socket.bind(local, name);
    return error?.code === 'EADDRINUSE'
      ? new Refused(error.code, 'the unlinked path of an open socket')
      : error;
  },
  listen(thread, fd) {
    const socket = connectionOf(thread, fd);
    if (socket instanceof UnixSocket) socket.setOwner(ownerOf(thread.process));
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
    const [socket, key] = [socketOf(thread, fd), keyOf(level, name)];
    if ((length | 0) <= 0) return new Errno('EINVAL');
    if (socket.family === FAMILY.UNIX && (level | 0) !== LEVEL.SOCKET) return new Errno('ENOTSUP');
    if (POSITIVE_OPTIONS.includes(key) && thread.memory.int(value) < 1) return new Errno('EINVAL');
    const direction = TIMEOUTS[key];
    if (direction !== undefined) socket.timeoutsNs[direction] = thread.memory.timeNs(value, NS_PER_US);
    socket.options.set(key, thread.memory.read(value, length | 0));
    return socket.applyOptions(key);
  },
  getsockopt(thread, fd, level, name, result, lengthAt) {
    const value = optionOf(thread, socketOf(thread, fd), keyOf(level, name));
    writeSized(thread, result, lengthAt, value.subarray(0, thread.memory.int(lengthAt)));
  },
};
