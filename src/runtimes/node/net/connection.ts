/**
 * A program's side of a stream socket, in the role of libuv: it turns changes in the kernel into events of
 * the program, one callback per event. `net.Socket` and `fetch` are built on it.
 */
import type { Handle } from '../host.ts';
import { destinationOf, type SocketAddress, UNIX_PORT } from './addresses.ts';
import { systemError } from './errors.ts';
import type { OpenSocket, ProgramNetwork } from './program-network.ts';
import { Endpoint } from './tcp.ts';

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

export class Connection implements OpenSocket {
  endpoint: Endpoint | null = null;
  readBytesMax = READ_BYTES_MAX;
  readonly #network: ProgramNetwork;
  readonly #listener: ConnectionListener;
  readonly #handle: Handle;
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
    if (this.endpoint !== null) {
      this.#connectAgain(shown);
      return;
    }
    const remote = to.port === UNIX_PORT ? to : { address: destinationOf(to.address), port: to.port };
    const peer = to.port === UNIX_PORT ? network.kernel : network.kernel.route(remote.address);
    if (peer === undefined) {
      network.reportUnknownHost(to.address);
      const error = systemError('connect', 'EHOSTUNREACH', shown);
      network.defer(() => this.#isClosed || this.#listener.onError(error), UNREACHABLE_NS);
      return;
    }
    this.#isConnecting = true;
    this.#shown = shown;
    this.adopt(Endpoint.connect(network.kernel, peer, remote, localPort));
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
    return this.#blockedWrite === null ? 0 : this.#queuedBytes + this.endpoint!.unacceptedBytes;
  }

  adopt(endpoint: Endpoint): void {
    this.endpoint = endpoint;
    endpoint.onChange = () => this.#update();
    if (this.#network.host.isAlive) this.#network.sockets.add(this);
    else endpoint.close();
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
    const endpoint = this.endpoint!;
    if (endpoint.error !== null) {
      done(systemError('write', endpoint.error));
      return;
    }
    this.#queuedBytes += data.length;
    this.#network.sends.submit(() => {
      this.#queuedBytes -= data.length;
      if (endpoint.error === null) endpoint.write(data);
      if (this.#blockedWrite !== null) this.#update();
    });
    if (endpoint.hasRoomFor(this.#queuedBytes)) done();
    else {
      this.#blockedWrite = done;
      this.#update();
    }
  }

  shutdown(): void {
    if (this.#network.host.live()) this.#network.sends.submit(() => this.endpoint!.shutdown());
  }

  /** Returns the callback of a write that was still waiting. */
  close(how: 'close' | 'abort' = 'close'): WriteCallback | null {
    if (this.#isClosed || !this.#network.host.live()) return null;
    this.#isClosed = true;
    this.#handle.close();
    this.#network.sockets.delete(this);
    this.#network.sends.submit(() => this.#closeEndpoint(how), { isClose: true });
    return this.#blockedWrite;
  }

  release(): void {
    this.#isClosed = true;
    this.#closeEndpoint('close');
  }

  #closeEndpoint(how: 'close' | 'abort'): void {
    this.endpoint?.discardUnaccepted();
    this.endpoint?.[how]();
  }

  /** As in libuv, only a socket that waits for something keeps its program alive. */
  #update(): void {
    if (this.#isClosed) return;
    const isReceiving = this.#isReading && !this.#hasEnded && this.endpoint !== null;
    if (this.#isConnecting || this.#blockedWrite !== null || (isReceiving && this.#isReferenced))
      this.#handle.ref();
    else this.#handle.unref();
    if (this.#isPollPending || this.#nextStep() === null) return;
    this.#isPollPending = true;
    this.#network.host.later(0, this.#poll);
  }

  #nextStep(): 'connect' | 'write' | 'read' | 'end' | null {
    const endpoint = this.endpoint;
    if (endpoint === null || this.#isClosed) return null;
    const hasFailed = endpoint.error !== null;
    if (this.#isConnecting) return endpoint.isEstablished || hasFailed ? 'connect' : null;
    if (this.#isReading && !this.#hasEnded) {
      if (endpoint.readableBytes > 0) return 'read';
      if (endpoint.hasFin || hasFailed) return 'end';
    }
    return this.#blockedWrite !== null && endpoint.hasRoomFor(this.#queuedBytes) ? 'write' : null;
  }

  readonly #poll = (): void => {
    try {
      this.#takeStep(this.endpoint!);
    } finally {
      this.#isPollPending = false;
      this.#update();
    }
  };

  #takeStep(endpoint: Endpoint): void {
    const listener = this.#listener;
    const { error } = endpoint;
    switch (this.#nextStep()) {
      case 'connect':
        this.#isConnecting = false;
        if (endpoint.isEstablished) listener.onConnect();
        else {
          const isStale = error === 'ENOENT' && this.#network.socketFiles.exists(endpoint.remote.address);
          listener.onError(systemError('connect', isStale ? 'ECONNREFUSED' : error!, this.#shown));
        }
        break;
      case 'read':
        listener.onData(endpoint.read(this.readBytesMax));
        break;
      case 'end':
        this.#hasEnded = true;
        if (endpoint.hasFin) listener.onEnd();
        else listener.onError(systemError('read', error!));
        break;
      case 'write': {
        const done = this.#blockedWrite!;
        this.#blockedWrite = null;
        listener.onDrain?.();
        done(error === null ? null : systemError('write', error));
      }
    }
  }
}
