/**
 * A program's side of a stream socket, in the role of libuv: it turns changes in the kernel into events of
 * the program, one callback per event. `net.Socket` and `fetch` are built on it.
 */

import { Errno } from '../../../sim/kernel/errno.ts';
import { type SocketAddress, UNIX_PORT } from '../../../sim/kernel/net/addresses.ts';
import { ByteQueue } from '../../../sim/kernel/net/byte-queue.ts';
import { StreamSocket } from '../../../sim/kernel/net/stream-socket.ts';
import type { Handle } from '../host.ts';
import { systemError } from './errors.ts';
import type { ProgramNetwork } from './program-network.ts';

export interface ConnectionListener {
  onConnect(): void;
  onData(data: Buffer): void;
  /** A write that had to wait is about to complete. */
  onDrain?(): void;
  onEnd(): void;
  onError(error: Error): void;
}

export type WriteCallback = (error?: Error | null) => void;

export const READ_BYTES_MAX = 64 * 1024;
const UNREACHABLE_NS = 1_000_000;

export class Connection {
  socket: StreamSocket | null = null;
  readBytesMax = READ_BYTES_MAX;
  readonly #network: ProgramNetwork;
  readonly #listener: ConnectionListener;
  readonly #handle: Handle;
  #fd = -1;
  #shown: SocketAddress | undefined;
  #isConnecting = false;
  #hasConnectedAgain = false;
  #isReading = false;
  #hasEnded = false;
  #isReferenced = true;
  #isClosed = false;
  #isPollPending = false;
  /** Written, but still in the program's `SendQueue`. */
  #queuedBytes = 0;
  /** Written, but beyond the send buffer, so it is lost if the program ends. */
  readonly #unaccepted = new ByteQueue();
  /** The callback of a write that waits for room in the send buffer. */
  #blockedWrite: WriteCallback | null = null;

  constructor(network: ProgramNetwork, listener: ConnectionListener) {
    this.#network = network;
    this.#listener = listener;
    this.#handle = network.host.handle();
    this.#update();
  }

  /** `to` has an IP address or an absolute path. Errors name `shown`. */
  connect(to: SocketAddress, shown = to, localPort = 0): void {
    const network = this.#network;
    if (this.#isClosed || !network.host.live()) return;
    if (this.socket !== null) {
      this.#connectAgain(shown);
      return;
    }
    const socket = new StreamSocket(network.stack);
    const failure = socket.connect(to, localPort);
    if (failure !== undefined) {
      network.reportUnknownHost(to.address);
      const error = systemError('connect', failure.code, shown);
      network.defer(() => this.#isClosed || this.#listener.onError(error), UNREACHABLE_NS);
      return;
    }
    this.#isConnecting = true;
    this.#shown = shown;
    this.adopt(socket, network.host.task.descriptors.install(socket));
  }

  /** The socket stays on its connection. Linux reports the success of a TCP connect once more. */
  #connectAgain(shown: SocketAddress): void {
    const listener = this.#listener;
    if (this.#isConnecting) listener.onError(systemError('connect', 'EALREADY', shown));
    else if (this.#hasConnectedAgain || this.#shown === undefined || shown.port === UNIX_PORT)
      this.#network.defer(() => this.#isClosed || listener.onError(systemError('connect', 'EISCONN', shown)));
    else {
      this.#hasConnectedAgain = true;
      this.#isConnecting = true;
      this.#update();
    }
  }

  /** What the kernel has yet to accept of a write that waits. */
  get writeQueueBytes(): number {
    return this.#blockedWrite === null ? 0 : this.#queuedBytes + this.#unaccepted.length;
  }

  adopt(socket: StreamSocket, fd: number): void {
    this.socket = socket;
    this.#fd = fd;
    socket.watch(() => {
      this.#fillSendBuffer(socket);
      this.#update();
    });
    this.#update();
  }

  setReading(isReading: boolean): void {
    if (this.#isReading === isReading) return;
    this.#isReading = isReading;
    this.#update();
  }

  setReferenced(isReferenced: boolean): void {
    this.#isReferenced = isReferenced;
    this.#update();
  }

  /** Calls back at once if the send buffer has room. The caller must not modify `data` afterwards. */
  write(data: Buffer, done: WriteCallback): void {
    if (!this.#network.host.live()) return;
    const socket = this.socket!;
    if (socket.error !== null) {
      done(systemError('write', socket.error));
      return;
    }
    this.#queuedBytes += data.length;
    this.#network.sends.submit(() => {
      this.#queuedBytes -= data.length;
      this.#unaccepted.push(data);
      this.#fillSendBuffer(socket);
      if (this.#blockedWrite !== null) this.#update();
    });
    if (this.#fitsSendBuffer(socket)) done();
    else {
      this.#blockedWrite = done;
      this.#update();
    }
  }

  #fitsSendBuffer(socket: StreamSocket): boolean {
    return this.#queuedBytes + this.#unaccepted.length <= socket.roomBytes;
  }

  /** The kernel may ask for more before `send` returns, so the bytes leave the queue first. */
  #fillSendBuffer(socket: StreamSocket): void {
    if (socket.error !== null) this.#unaccepted.clear();
    const count = Math.min(this.#unaccepted.length, socket.roomBytes);
    if (count === 0 || !socket.isWritable) return;
    const data = this.#unaccepted.peek(count);
    this.#unaccepted.drop(count);
    socket.send(data);
  }

  shutdown(): void {
    if (this.#network.host.live()) this.#network.sends.submit(() => this.socket!.shutdown());
  }

  /** Returns the callback of a write that was still waiting. */
  close(how: 'close' | 'abort' = 'close'): WriteCallback | null {
    if (this.#isClosed || !this.#network.host.live()) return null;
    this.#isClosed = true;
    this.#handle.close();
    this.#network.sends.submit(() => this.#closeSocket(how), { isClose: true });
    return this.#blockedWrite;
  }

  #closeSocket(how: 'close' | 'abort'): void {
    if (this.socket === null) return;
    this.socket.resetsOnClose = how === 'abort';
    this.#network.host.task.descriptors.close(this.#fd);
  }

  /** As in libuv, only a socket that waits for something keeps its program alive. */
  #update(): void {
    if (this.#isClosed) return;
    const isReceiving = this.#isReading && !this.#hasEnded && this.socket !== null;
    if (this.#isConnecting || this.#blockedWrite !== null || (isReceiving && this.#isReferenced))
      this.#handle.ref();
    else this.#handle.unref();
    if (this.#isPollPending || this.#nextStep() === null) return;
    this.#isPollPending = true;
    this.#network.host.later(0, this.#poll);
  }

  #nextStep(): 'connect' | 'write' | 'read' | null {
    const { socket } = this;
    if (socket === null || this.#isClosed) return null;
    if (this.#isConnecting) return socket.isEstablished || socket.error !== null ? 'connect' : null;
    if (this.#isReading && !this.#hasEnded && socket.isReadable) return 'read';
    return this.#blockedWrite !== null && this.#fitsSendBuffer(socket) ? 'write' : null;
  }

  readonly #poll = (): void => {
    try {
      this.#takeStep(this.socket!);
    } finally {
      this.#isPollPending = false;
      this.#update();
    }
  };

  #takeStep(socket: StreamSocket): void {
    const listener = this.#listener;
    const { error } = socket;
    switch (this.#nextStep()) {
      case 'connect':
        this.#isConnecting = false;
        if (socket.isEstablished) listener.onConnect();
        else {
          const isStale = error === 'ENOENT' && this.#network.socketFiles.exists(socket.remote!.address);
          listener.onError(systemError('connect', isStale ? 'ECONNREFUSED' : error!, this.#shown));
        }
        break;
      case 'read': {
        const data = socket.receive(this.readBytesMax);
        this.#hasEnded = data instanceof Errno || data.length === 0;
        if (data instanceof Errno) listener.onError(systemError('read', data.code));
        else if (this.#hasEnded) listener.onEnd();
        else listener.onData(Buffer.from(data.buffer, data.byteOffset, data.length));
        break;
      }
      case 'write': {
        const done = this.#blockedWrite!;
        this.#blockedWrite = null;
        listener.onDrain?.();
        done(error === null ? null : systemError('write', error));
      }
    }
  }
}
