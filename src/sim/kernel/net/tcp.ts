/**
 * TCP between simulated kernels. The world reports a loss to the sender at once, so there are no
 * acknowledgements: the sender waits for Linux's retransmission timeout, and later data queues behind the
 * lost segment. Flow control is by credit, which the receiver returns as its program reads.
 */
import { ABANDONED_AFTER_NS } from '../../../core/faults/protocol-step.ts';
import type { ConnectionEnding } from '../../../core/faults/proxy-outage.ts';
import type { Flow } from '../../../core/program-action.ts';
import { hashBytes, hashString } from '../../../core/random.ts';
import type { ActionLog } from '../../action-log.ts';
import type { SimEvent } from '../../event-queue.ts';
import { LOST } from '../../network.ts';
import type { Machine } from '../../process.ts';
import type { Change } from '../descriptors.ts';
import type { ErrnoCode } from '../errno.ts';
import { destinationOf, MAPPED_PREFIX, type SocketAddress, UNIX_PORT } from './addresses.ts';
import { Attachments } from './attachments.ts';
import { ByteQueue } from './byte-queue.ts';
import { isNameServer } from './name-server.ts';
import { nameOfData } from './segment-name.ts';
import type { SocketOwner } from './socket-owner.ts';
import type { KernelPacket, NetworkStack } from './stack.ts';
import type { PortClaim, Reuse } from './tcp-ports.ts';

/** A listening socket. */
export interface Acceptor {
  readonly isDualStack: boolean;
  readonly owner?: SocketOwner | undefined;
  accept(endpoint: Endpoint): void;
}

/** How a silent peer is probed before the connection times out. */
export interface Probing {
  readonly intervalMs: number;
  readonly probes: number;
}

/** The size of the send buffer, and of the receive window. */
const BUFFER_BYTES = 256 * 1024;
/** A sender always has credit for this much, so a reader can wait for it. */
export const LOW_WATER_BYTES_MAX: number = BUFFER_BYTES / 2;
const SEGMENT_BYTES_MAX = 64 * 1024;
/** After a loss, segments restart at this size, so that they fit through a rate-limited link. */
const SEGMENT_BYTES_MIN = 1460;
const HEADER_BYTES = 52;
/** The share of segments that are split at a random byte. */
const SPLIT_RATIO = 0.1;

/** Linux's defaults: a connection attempt times out after 127 s, and unacknowledged data after 924.6 s. */
const HANDSHAKE_BACKOFF = { firstMs: 1000, retries: 6 } as const;
const DATA_BACKOFF = { firstMs: 200, retries: 15 } as const;
const BACKOFF_MS_MAX = 120_000;
/** Shorter than the defaults of Linux, as libuv configures them. */
const KEEP_ALIVE: Probing = { intervalMs: 1000, probes: 10 };

/** The longest time for which `TCP_CORK` holds a partial segment. */
const CORK_MS = 200;

/** The time that a middlebox takes to respond with a reset. */
const MIDDLEBOX_MS = 0.2;

/** A middlebox discards the packets of a `dropped` connection, and rejects those of a `forgotten` one. */
type Path = 'open' | 'dropped' | 'forgotten';

type SegmentType = 'SYN' | 'SYN-ACK' | 'data' | 'window update' | 'FIN' | 'RST';

/** A proxy ends a connection with this segment, once it has forwarded `bytesLeft` more bytes. */
interface Cut {
  readonly type: 'FIN' | 'RST';
  bytesLeft: number;
  isSent: boolean;
}

class Segment implements KernelPacket {
  readonly sender: Endpoint;
  readonly type: SegmentType;
  readonly data: Uint8Array | null;
  readonly notBeforeNs: number;
  readonly digest: number;
  readonly bytes: number;
  /** The bytes that a window update allows. */
  credit = 0;
  /** The data before it was split, which names the segment. */
  unsplit: Uint8Array | null;
  #hasArrived = false;

  constructor(sender: Endpoint, type: SegmentType, data: Uint8Array | null, notBeforeNs: number) {
    this.sender = sender;
    this.type = type;
    this.data = data;
    this.unsplit = data;
    this.notBeforeNs = notBeforeNs;
    this.digest = data === null ? hashString(type) : hashBytes(data, 0, data.length);
    this.bytes = HEADER_BYTES + (data?.length ?? 0);
  }

  get isControl(): boolean {
    return this.data === null;
  }

  get ports(): readonly number[] {
    return [this.sender.local.port, this.sender.remote.port];
  }

  get isDropped(): boolean {
    return this.sender.path === 'dropped';
  }

  describe(): unknown {
    if (this.data === null) return { kind: `tcp ${this.type}` };
    return { ...nameOfData(this.unsplit!), bytes: this.data.length };
  }

  arrive(): void {
    // TCP discards duplicates.
    if (this.#hasArrived) return;
    this.#hasArrived = true;
    this.sender.deliver(this);
  }
}

/** One end of a TCP or Unix socket connection. */
export class Endpoint {
  local: SocketAddress;
  remote: SocketAddress;
  /** Called when there may be something new to read, room to write, or an error. */
  onChange: ((change: Change) => void) | null = null;
  /** Of a Unix socket: its path as the program gave it. */
  name: SocketAddress | undefined;
  owner: SocketOwner | undefined;
  /** Of a Unix socket: the descriptions that travel with its input. */
  readonly attachments: Attachments | undefined;
  /** The endpoint's program has shut down the receiving side. */
  isInputShut = false;
  isEstablished = false;
  /** The peer will send no more data. */
  hasFin = false;
  /** Why the connection has failed. Data that arrived earlier can still be read. */
  error: ErrnoCode | null = null;
  /** This end has opened the connection. */
  isActiveOpen = false;
  path: Path = 'open';
  /** When its program last opened it or wrote to it. */
  lastUsedNs: number;
  /** The bytes that its program has read. */
  readByteCount = 0;
  /** Set by `hold`. */
  isHeld = false;
  /** If this end opened its connection in place of a lost one: when that succeeded. Otherwise -1. */
  reconnectedNs = -1;

  readonly #stack: NetworkStack;
  readonly #peerStack: NetworkStack;
  #peer: Endpoint | null = null;
  readonly #received = new ByteQueue();
  readonly #unsent = new ByteQueue();
  /** A segment that must be sent before any data. */
  #control: 'SYN' | 'SYN-ACK' | 'RST' | null = null;
  #fin: 'none' | 'queued' | 'sent' = 'none';
  #credit = BUFFER_BYTES;
  #creditOwed = 0;
  #segmentBytes = SEGMENT_BYTES_MAX;
  #lastArrivalNs = 0;
  #retransmission: SimEvent | null = null;
  #losses = 0;
  #isFlushing = false;
  /** No program holds this end any more. */
  #isClosed = false;
  #hasVanished = false;
  #keepAlive: SimEvent | null = null;
  #probing = KEEP_ALIVE;
  #lastReceivedNs = 0;
  #claim: PortClaim | null = null;
  /** The endpoint queued its FIN before that of the peer arrived, so it ends in TIME_WAIT. */
  #closesFirst = false;
  #isCorked = false;
  /** Pending while the cork holds data. */
  #corkTimeout: SimEvent | null = null;
  #onDrained: (() => void) | null = null;
  /** A proxy discards what the peer sends to this end. */
  #isIntercepted = false;
  #cut: Cut | null = null;
  /** The time of the connect, or of the first write since data last arrived. Infinity if data came last. */
  #unansweredSinceNs = Infinity;
  #isLossReported = false;

  static connect(
    stack: NetworkStack,
    peerStack: NetworkStack,
    remote: SocketAddress,
    localPort = 0,
  ): Endpoint {
    const local =
      remote.port === UNIX_PORT
        ? remote
        : { address: stack.sourceFor(remote.address), port: localPort || stack.listeners.ephemeralPort() };
    const endpoint = new Endpoint(stack, peerStack, local, remote);
    endpoint.isActiveOpen = true;
    stack.machine.callees.add(peerStack.machine.id);
    endpoint.#actions?.add(stack.machine.id, {
      kind: 'connect',
      ...endpoint.#flow,
      peer: peerStack.machine.id,
      port: remote.port,
    });
    endpoint.#sendControl('SYN');
    return endpoint;
  }

  private constructor(
    stack: NetworkStack,
    peerStack: NetworkStack,
    local: SocketAddress,
    remote: SocketAddress,
  ) {
    this.#stack = stack;
    this.#peerStack = peerStack;
    this.local = local;
    this.remote = remote;
    this.attachments = remote.port === UNIX_PORT ? new Attachments() : undefined;
    this.lastUsedNs = stack.world.nowNs;
    stack.middlebox.endpoints.add(this);
  }

  get machine(): Machine {
    return this.#stack.machine;
  }

  get peer(): Endpoint | null {
    return this.#peer;
  }

  get isPeerClosed(): boolean {
    return this.#peer === null ? false : this.#peer.#isClosed;
  }

  get peerMachine(): Machine {
    return this.#peerStack.machine;
  }

  /** Null unless the run is being explained, and for a connection to the name server. */
  get #actions(): ActionLog | null {
    const { actions } = this.#stack.world;
    return actions === null || isNameServer(this.isActiveOpen ? this.remote : this.local) ? null : actions;
  }

  /** For the action log, which must be recording. */
  get #flow(): Flow {
    const opener = this.isActiveOpen ? this : this.#peer!;
    return { connection: this.#stack.world.actions!.idOf(opener), isOpener: this.isActiveOpen };
  }

  // ---- calls of its socket ----------------------------------------------------------------------

  get readableBytes(): number {
    return this.#received.length;
  }

  /** The free space in the send buffer. */
  get roomBytes(): number {
    return BUFFER_BYTES - this.#unsent.length;
  }

  /** Whether it is still connecting, or has written data that the peer's program has not read. */
  get hasUnreadOutput(): boolean {
    if (this.error !== null) return false;
    const isInTransit = this.#unsent.length > 0 || this.#lastArrivalNs >= this.#stack.world.nowNs;
    return !this.isEstablished || isInTransit || this.#peer!.readableBytes > 0;
  }

  get isShutDown(): boolean {
    return this.#fin !== 'none';
  }

  get unsentBytes(): number {
    return this.#unsent.length;
  }

  /** Each end of a TCP connection has received the other's FIN. */
  get isFinished(): boolean {
    return this.hasFin && this.#peer!.hasFin && !this.#isUnix;
  }

  /** Whether its segments pass a link, where faults can reach them. Containers can share a Unix socket. */
  get crossesNetwork(): boolean {
    return this.#stack !== this.#peerStack && !this.#isUnix;
  }

  get #joinsContainers(): boolean {
    return this.#stack !== this.#peerStack && this.#isUnix;
  }

  get #isUnix(): boolean {
    return this.remote.port === UNIX_PORT;
  }

  /** Occupies its local address until the connection has ended, and during TIME_WAIT. */
  claimPort(reuse: Reuse): void {
    if (this.#isUnix) return;
    const { address, port } = this.local;
    this.#claim = { address: destinationOf(address), port, reuse: { ...reuse }, isListening: false };
    this.#stack.tcpPorts.add(this.#claim);
  }

  /** Call when a FIN has been sent or received, and on a close before the peer's FIN. */
  #ageClaim(): void {
    if (this.#claim === null || this.#fin !== 'sent') return;
    if (this.hasFin && !this.#closesFirst) this.#stack.tcpPorts.remove(this.#claim);
    else if (this.hasFin || this.#isClosed) this.#stack.tcpPorts.startWait(this.#claim);
  }

  setCork(isCorked: boolean): void {
    this.#isCorked = isCorked;
    if (!isCorked) this.#releaseCorked();
  }

  #releaseCorked(): void {
    if (this.#corkTimeout === null) return;
    this.#corkTimeout.cancel();
    this.#corkTimeout = null;
    this.#flush();
  }

  /** Calls `fn` when all data and the FIN have been sent, or the connection has failed. */
  whenDrained(fn: () => void): void {
    if (this.#fin === 'sent' || this.error !== null) fn();
    else this.#onDrained = fn;
  }

  read(bytesMax: number): Uint8Array {
    const data = this.#received.take(Math.min(bytesMax, this.#received.length));
    const actions = this.#actions;
    const resumed = actions?.operations.onReceive(this.#peer!, data.length, !this.isActiveOpen);
    actions?.add(this.machine.id, { kind: 'receive', ...this.#flow, bytes: data.length, resumed }, []);
    this.readByteCount += data.length;
    this.#creditOwed += data.length;
    if (this.#creditOwed >= BUFFER_BYTES / 2) this.#flush();
    return data;
  }

  /** Returns how much fitted into the send buffer. The caller must not modify `data` afterwards. */
  write(data: Uint8Array): number {
    const count = Math.min(data.length, this.roomBytes);
    this.lastUsedNs = this.#stack.world.nowNs;
    this.#unansweredSinceNs = Math.min(this.#unansweredSinceNs, this.lastUsedNs);
    const actions = this.#actions;
    actions?.operations.onSend(this, count);
    actions?.add(this.machine.id, {
      kind: 'send',
      ...this.#flow,
      data: new Uint8Array(data.subarray(0, count)),
    });
    if (count > 0) this.#stack.middlebox.onWrite?.(this, data.subarray(0, count));
    this.#unsent.push(count === data.length ? data : data.subarray(0, count));
    if (this.#isCorked) this.#corkTimeout ??= this.#stack.after(CORK_MS, () => this.#releaseCorked());
    this.#flush();
    return count;
  }

  shutdown(): void {
    this.#reportIfAbandoned();
    if (this.#fin === 'none') {
      this.#fin = 'queued';
      this.#closesFirst = !this.hasFin;
    } else this.#notifyUnixPeer();
    this.#releaseCorked();
    this.#flush();
  }

  shutdownInput(): void {
    this.isInputShut = true;
    this.#notifyUnixPeer();
  }

  /** For a change that no segment reports. */
  #notifyUnixPeer(): void {
    if (this.#isUnix) this.#peer?.onChange?.('state');
  }

  /** As on Linux, closing with unread data resets the connection. */
  close(): void {
    if (this.#received.length > 0 || this.machine.power !== 'on') this.abort();
    else {
      this.#release();
      if (this.#control === 'SYN') this.#fail('ECONNRESET');
      else this.shutdown();
      if (!this.hasFin) this.#ageClaim();
      this.#forgetIfDone();
    }
  }

  /** Sends one RST. If it is lost, the peer stays half-open until it sends something. */
  abort(): void {
    if (this.machine.power !== 'on') {
      this.vanish();
      return;
    }
    this.#release();
    if (this.isFinished && this.error === null) {
      this.#forgetIfDone();
      return;
    }
    if (this.error === null && this.#peer !== null) this.#transmit(this.#segment('RST'));
    this.#fail('ECONNRESET');
  }

  /** Probes the peer after `idleMs` without a segment from it; 0 turns that off. */
  setKeepAlive(idleMs: number, probing = KEEP_ALIVE): void {
    this.#probing = probing;
    this.#keepAlive?.cancel();
    this.#keepAlive = idleMs > 0 ? this.#stack.after(idleMs, () => this.#probe(idleMs, 0)) : null;
  }

  #release(): void {
    this.#reportIfAbandoned();
    this.#recordClose();
    this.#isClosed = true;
    this.onChange = null;
    this.#received.clear();
    this.attachments?.close();
    this.setKeepAlive(0);
  }

  #recordClose(error?: ErrnoCode): void {
    if (this.#isClosed || this.error !== null || this.machine.process === null) return;
    const reason = error ? { error } : this.hasFin && !this.#closesFirst && ({ followsPeer: true } as const);
    this.#actions?.add(this.machine.id, { kind: 'close', ...this.#flow, ...reason }, []);
  }

  #forgetIfDone(): void {
    if (this.#isClosed && this.#fin === 'sent') this.#stack.middlebox.endpoints.delete(this);
  }

  // ---- faults -----------------------------------------------------------------------------------

  /** Both ends are established and can reach each other, and a program holds one of them. */
  get isIntact(): boolean {
    if (this.#peer === null || this.path !== 'open') return false;
    const ends = [this, this.#peer];
    return ends.every((end) => end.isEstablished && end.error === null) && ends.some((end) => !end.#isClosed);
  }

  /** A program holds this end, and nothing will arrive on it. */
  get isHalfOpen(): boolean {
    if (this.#isClosed || this.hasFin || this.error !== null || this.#peer === null) return false;
    return this.path !== 'open' || this.#peer.#hasVanished;
  }

  setPath(path: Path): void {
    this.path = path;
    this.#peer!.path = path;
  }

  /** The endpoint's unsent data and its FIN wait until `release`, as they would behind a lost segment. */
  hold(): void {
    this.isHeld = true;
  }

  release(): void {
    this.isHeld = false;
    this.#flush();
    this.onChange?.('output');
  }

  resetBothEnds(): void {
    this.#onReset();
    this.#peer!.#onReset();
  }

  /** The time until all that this end has sent has arrived. */
  get inFlightMs(): number {
    return Math.max(0, this.#lastArrivalNs - this.#stack.world.nowNs) / 1e6;
  }

  get isIntercepted(): boolean {
    return this.#isIntercepted;
  }

  get canBeCut(): boolean {
    return this.isEstablished && this.error === null && this.path === 'open' && !this.#isIntercepted;
  }

  /** A proxy has accepted this end, so no program will hold it. */
  intercept(): void {
    this.#isClosed = true;
    this.#isIntercepted = true;
  }

  /**
   * A proxy ends the connection. The peer receives what this end has written so far and `moreBytes` of its
   * next write, and then the ending. This end receives no more data, and then a reset.
   */
  cut(ending: ConnectionEnding, moreBytes = 0): void {
    const type = ending === 'close' ? 'FIN' : 'RST';
    this.#isIntercepted = true;
    this.#cut = { type, bytesLeft: this.#unsent.length + moreBytes, isSent: false };
    // The program of either end may be in the middle of a system call.
    this.#stack.after(0, () => {
      // A peer that is blocked in a write would otherwise never notice a FIN.
      this.#peer!.#credit = Infinity;
      this.#peer!.#flush();
      this.#flush();
    });
  }

  /** Its machine has lost power. */
  vanish(): void {
    this.#hasVanished = true;
    this.#release();
    // A Unix socket has no timeout, so its peer in another container would wait forever.
    if (this.#joinsContainers && this.#peer !== null && this.error === null)
      this.#transmit(this.#segment('RST'));
    else if (this.#control !== null && this.#peer !== null) this.#peer.#resumeHandshake(this.#losses);
    this.#fail('ECONNRESET');
  }

  /** The retransmissions of a lost SYN-ACK or RST stand for those of the SYN, which outlive the peer. */
  #resumeHandshake(losses: number): void {
    if (!this.isActiveOpen || this.isEstablished || this.#isClosed || this.error !== null) return;
    this.#peer = null;
    this.#control = 'SYN';
    this.#losses = losses;
    this.#onLost('SYN');
  }

  /** The peer sees an ordinary close, and the program that holds this end an error. */
  disconnect(): void {
    if (this.#isClosed) return;
    const isDrained = this.#unsent.length === 0 && this.#received.length === 0;
    if (this.isEstablished) this.#transmit(this.#segment(isDrained ? 'FIN' : 'RST'));
    this.#fail('ECONNRESET');
  }

  // ---- sending ----------------------------------------------------------------------------------

  /** When it retransmits next; 0 if it does not, if no program holds either end, or if it is in vain. */
  get awaitedRetransmissionNs(): number {
    const isHeld = [this, this.#peer].some((end) => end !== null && !end.#isClosed && end.error === null);
    return isHeld && this.#stack.sharesNetwork(this.#peerStack) ? (this.#retransmission?.timeNs ?? 0) : 0;
  }

  #sendControl(type: 'SYN' | 'SYN-ACK' | 'RST'): void {
    this.#control = type;
    this.#flush();
  }

  #flush(): void {
    // A writer may refill the send buffer between two segments.
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    try {
      while (this.#retransmission === null) {
        const segment = this.#nextSegment();
        if (segment === null) return;
        if (this.#transmit(segment)) this.#onSent(segment);
        else this.#onLost(segment.type);
      }
    } finally {
      this.#isFlushing = false;
    }
  }

  #nextSegment(): Segment | null {
    if (this.#control !== null) return this.#segment(this.#control);
    if (this.error !== null || !this.isEstablished) return null;
    if (this.#creditOwed >= BUFFER_BYTES / 2)
      return Object.assign(this.#segment('window update'), { credit: this.#creditOwed });
    if (this.isHeld) return null;
    if (this.#cut?.bytesLeft === 0) return this.#cut.isSent ? null : this.#segment(this.#cut.type);
    if (this.#unsent.length === 0) return this.#fin === 'queued' ? this.#segment('FIN') : null;
    const size = Math.min(
      this.#unsent.length,
      this.#credit,
      this.#segmentBytes,
      this.#cut?.bytesLeft ?? Infinity,
    );
    if (size === 0 || (this.#corkTimeout !== null && this.#unsent.length < SEGMENT_BYTES_MIN)) return null;
    const data = this.#unsent.peek(size);
    const { random } = this.#stack;
    if (size === 1 || !random.chance(SPLIT_RATIO)) return this.#segment('data', data);
    return Object.assign(this.#segment('data', data.subarray(0, 1 + random.int(size - 1))), {
      unsplit: data,
    });
  }

  #segment(type: SegmentType, data: Uint8Array | null = null): Segment {
    return new Segment(this, type, data, this.#lastArrivalNs);
  }

  #transmit(segment: Segment): boolean {
    const isResponse = segment.data !== null && !this.isActiveOpen && this.isIntact;
    if (isResponse && this.#stack.middlebox.resetsResponse(this)) {
      this.setPath('forgotten');
      this.#stack.after(MIDDLEBOX_MS, () => this.#peer!.#onReset());
    }
    // A pending RST stands for the peer's retransmission, which the middlebox rejects.
    if (this.path === 'forgotten' && this.#control !== 'RST') {
      this.#stack.after(MIDDLEBOX_MS, () => this.#onReset());
      return true;
    }
    const arrivalNs = this.#joinsContainers
      ? this.#peerStack.loopBack(segment)
      : this.#stack.transmit(this.#peerStack, segment);
    if (arrivalNs !== LOST) this.#lastArrivalNs = arrivalNs;
    return arrivalNs !== LOST;
  }

  #onSent({ type, data, credit }: Segment): void {
    this.#losses = 0;
    this.#control = null;
    this.#creditOwed -= credit;
    if (type === this.#cut?.type) {
      this.#cut.isSent = true;
      this.#stack.after(0, () => this.#onReset());
    } else if (type === 'FIN') {
      this.#fin = 'sent';
      this.#ageClaim();
      this.#onDrained?.();
      this.#forgetIfDone();
    } else if (type === 'SYN-ACK') this.#enterBacklog();
    else if (data !== null) {
      const wasFull = this.roomBytes === 0;
      this.#unsent.drop(data.length);
      this.#credit -= data.length;
      if (this.#cut !== null) this.#cut.bytesLeft -= data.length;
      this.#segmentBytes = Math.min(this.#segmentBytes * 2, SEGMENT_BYTES_MAX);
      if (wasFull) this.onChange?.('output');
    }
  }

  #onLost(type: SegmentType): void {
    const { firstMs, retries } = this.isEstablished ? DATA_BACKOFF : HANDSHAKE_BACKOFF;
    const waitMs = Math.min(firstMs * (1 << this.#losses), BACKOFF_MS_MAX);
    this.#actions?.add(this.machine.id, { kind: 'packet-lost', ...this.#flow }, []);
    this.#segmentBytes = SEGMENT_BYTES_MIN;
    this.#stack.backingOff.add(this);
    this.#retransmission = this.#stack.after(waitMs, () => {
      this.#stack.backingOff.delete(this);
      this.#retransmission = null;
      if (this.#losses++ < retries) {
        this.#flush();
        this.onChange?.('output');
        return;
      }
      this.#fail('ETIMEDOUT');
      // These two are responses: the peer has been retransmitting in vain for as long.
      if (type === 'SYN-ACK' || type === 'RST') this.#peer!.#fail('ETIMEDOUT');
    });
  }

  #probe(idleMs: number, failures: number): void {
    const quietMs = (this.#stack.world.nowNs - this.#lastReceivedNs) / 1e6;
    const next = (delayMs: number, count: number) => {
      this.#keepAlive = this.#stack.after(delayMs, () => this.#probe(idleMs, count));
    };
    // With data in flight, the retransmission timeout applies instead.
    if (!this.isEstablished || this.#retransmission !== null) next(idleMs, 0);
    else if (quietMs < idleMs) next(idleMs - quietMs, 0);
    else if (failures === this.#probing.probes) this.#fail('ETIMEDOUT');
    else if (
      this.path === 'dropped' ||
      !this.#stack.probe(this.#peerStack, [this.local.port, this.remote.port])
    )
      next(this.#probing.intervalMs, failures + 1);
    else if (this.path === 'forgotten' || this.#peer!.error !== null) this.#onReset();
    else next(idleMs, 0);
  }

  #fail(error: ErrnoCode): void {
    this.#recordClose(error);
    if (this.isEstablished && !this.#isClosed) this.#reportLoss();
    this.error ??= error;
    this.#control = null;
    this.#unsent.clear();
    this.#retransmission?.cancel();
    this.#stack.backingOff.delete(this);
    this.#stack.middlebox.endpoints.delete(this);
    this.#retransmission = null;
    this.setKeepAlive(0);
    this.#releaseCorked();
    if (this.#claim !== null) this.#stack.tcpPorts.remove(this.#claim);
    this.#onDrained?.();
    this.onChange?.('state');
  }

  /** Call before `error` or `hasFin` is set. */
  #reportLoss(): void {
    if (!this.isActiveOpen || this.error !== null || this.hasFin || this.#isLossReported) return;
    this.#isLossReported = true;
    this.#stack.middlebox.onLost(this);
  }

  /** A program that ends a connection after it has waited in vain, as at a timeout, has lost it too. */
  #reportIfAbandoned(): void {
    const hasWaited = this.#stack.world.nowNs - this.#unansweredSinceNs >= ABANDONED_AFTER_NS;
    if (hasWaited && this.isEstablished && this.machine.process !== null) this.#reportLoss();
  }

  // ---- receiving --------------------------------------------------------------------------------

  /** Hands a segment of this endpoint to the other end. */
  deliver(segment: Segment): void {
    if (segment.type === 'SYN') this.#createPeer();
    else this.#peer!.#receive(segment);
  }

  #createPeer(): void {
    if (this.#isClosed || this.error !== null) return;
    const peer = new Endpoint(this.#peerStack, this.#stack, this.remote, this.local);
    this.#peer = peer;
    peer.#peer = this;
    const listener = peer.#acceptor;
    peer.owner = listener?.owner;
    peer.#sendControl(listener === undefined ? 'RST' : 'SYN-ACK');
  }

  get #acceptor(): Acceptor | undefined {
    return this.#stack.middlebox.proxyFor(this) ?? this.#stack.acceptorAt(this.local);
  }

  #enterBacklog(): void {
    this.isEstablished = true;
    const listener = this.#acceptor;
    if (listener === undefined) {
      this.abort();
      return;
    }
    if (listener.isDualStack && !this.local.address.includes(':')) {
      this.local = { ...this.local, address: MAPPED_PREFIX + this.local.address };
      this.remote = { ...this.remote, address: MAPPED_PREFIX + this.remote.address };
    }
    listener.accept(this);
  }

  #receive({ type, data, credit }: Segment): void {
    this.#lastReceivedNs = this.#stack.world.nowNs;
    if (this.#isIntercepted && this.#proxyDiscards(type)) return;
    if (type === 'RST') this.#onReset();
    else if (this.error !== null || (data !== null && this.#rejectsData)) {
      if (this.#control === 'RST' || this.#peer!.error !== null) return;
      this.#fail('ECONNRESET');
      this.#sendControl('RST');
    } else {
      if (data !== null) {
        this.#received.push(data);
        this.#unansweredSinceNs = Infinity;
      } else if (type === 'FIN') {
        if (this.#peer!.#closesFirst || this.#peer!.#isIntercepted) this.#reportLoss();
        this.hasFin = true;
        this.#ageClaim();
      } else {
        this.isEstablished = true;
        if (type === 'SYN-ACK') this.#onConnected();
        this.#credit += credit;
        this.#flush();
      }
      this.onChange?.(data !== null ? 'input' : type === 'window update' ? 'output' : 'state');
    }
  }

  #onConnected(): void {
    const { middlebox, world } = this.#stack;
    this.#unansweredSinceNs = world.nowNs;
    if (middlebox.replacesLost(this)) this.reconnectedNs = world.nowNs;
    middlebox.onConnected(this);
  }

  /** The close of a proxy is orderly: only data that the peer has written after the FIN gets a reset. */
  #proxyDiscards(type: SegmentType): boolean {
    if (this.#cut?.isSent) return type !== 'data' || this.#peer!.lastUsedNs < this.#lastArrivalNs;
    return this.error === null && (type === 'data' || type === 'FIN');
  }

  get #rejectsData(): boolean {
    return this.#isClosed || (this.isInputShut && this.isShutDown && !this.#isUnix);
  }

  #onReset(): void {
    if (this.isEstablished) this.#fail(this.hasFin && !this.isShutDown ? 'EPIPE' : 'ECONNRESET');
    else this.#fail(this.remote.port === UNIX_PORT ? 'ENOENT' : 'ECONNREFUSED');
  }
}
