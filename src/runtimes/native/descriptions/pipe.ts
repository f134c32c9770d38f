/** Pipes and FIFOs, and the one-way channels of which a pair of sockets has two. */
import type { Description } from '../../../sim/kernel/descriptors.ts';
import { Errno } from '../../../sim/kernel/errno.ts';
import type { OpenFile } from '../../../sim/kernel/fs/descriptor-calls.ts';
import { Attachments } from '../../../sim/kernel/net/attachments.ts';
import { ByteQueue } from '../../../sim/kernel/net/byte-queue.ts';
import { FILE_TYPE, OPEN, POLL } from '../abi/constants.ts';
import { Notifier } from '../guest/outcome.ts';
import { AGAIN, END_OF_DATA, type OnPassed, Stream } from './stream.ts';

export const PIPE_BYTES = 65_536;
/** A write of up to this size is never split. */
const ATOMIC_BYTES = 4096;
/** The default of `fs.pipe-max-size`. */
const PIPE_BYTES_MAX = 1 << 20;

type Side = 'hasReader' | 'hasWriter';
/** By access mode. */
const SIDES: readonly (readonly Side[])[] = [['hasReader'], ['hasWriter'], ['hasReader', 'hasWriter']];

export class Conduit {
  /** For the reader and for the writer. */
  readonly arrivals = new Notifier();
  readonly departures = new Notifier();
  hasReader = true;
  hasWriter = true;
  capacity: number;
  readonly #queue = new ByteQueue();
  /** The lengths of the messages in the queue, if it keeps them apart. */
  readonly #lengths: number[] | null;
  readonly #attachments = new Attachments();

  constructor(capacity: number, hasMessages = false) {
    this.capacity = capacity;
    this.#lengths = hasMessages ? [] : null;
  }

  get length(): number {
    return this.#queue.length;
  }

  /** A message may be empty. */
  get hasData(): boolean {
    return (this.#lengths ?? this.#queue).length > 0;
  }

  get nextMessageBytes(): number | undefined {
    return this.#lengths?.[0];
  }

  resize(bytes: number): number | Errno {
    const capacity = 2 ** Math.ceil(Math.log2(Math.max(bytes, ATOMIC_BYTES)));
    if (capacity > PIPE_BYTES_MAX) return new Errno('EPERM');
    if (capacity < this.length) return new Errno('EBUSY');
    this.capacity = capacity;
    this.departures.notify();
    return capacity;
  }

  get hasRoom(): boolean {
    return this.capacity - this.#queue.length >= ATOMIC_BYTES;
  }

  read(bytesMax: number, isPeek: boolean, onPassed?: OnPassed): Uint8Array | Errno {
    const queue = this.#queue;
    if (bytesMax === 0 && this.#lengths === null) return END_OF_DATA;
    if (!this.hasData) return this.hasWriter ? AGAIN : END_OF_DATA;
    const count = Math.min(bytesMax, this.nextMessageBytes ?? this.#attachments.readLimit, queue.length);
    const bytes = count === 0 ? END_OF_DATA : queue.peek(count);
    this.#attachments.onRead(this.#lengths === null ? count : 1, isPeek, onPassed);
    if (isPeek) return bytes;
    const hadRoom = this.hasRoom;
    queue.drop(this.#lengths?.shift() ?? bytes.length);
    if (!hadRoom) this.departures.notify();
    return bytes;
  }

  write(bytes: Uint8Array, descriptions: readonly Description[] = []): number | Errno {
    if (!this.hasReader || !this.hasWriter) return new Errno('EPIPE');
    if (bytes.length === 0 && this.#lengths === null) return 0;
    const room = this.capacity - this.#queue.length;
    if (!this.hasRoom && room < bytes.length) return AGAIN;
    const accepted = this.#lengths === null ? bytes.subarray(0, room) : bytes;
    this.#attachments.onSent(this.#lengths === null ? accepted.length : 1, descriptions);
    if (accepted.length > 0) this.#queue.push(accepted);
    this.#lengths?.push(accepted.length);
    this.arrivals.notify();
    return accepted.length;
  }

  close(end: Side): void {
    this[end] = false;
    if (end === 'hasReader') this.#attachments.close();
    this.arrivals.notify();
    this.departures.notify();
  }
}

/** The conduit of a pipe or a FIFO, which can have several ends on each side. */
export class Pipe extends Conduit {
  /** Notified when an end is opened. */
  readonly openings = new Notifier();
  /** The ends that have ever been opened. */
  readonly openedCounts = { hasReader: 0, hasWriter: 0 };
  readonly #openCounts = { hasReader: 0, hasWriter: 0 };

  constructor() {
    super(PIPE_BYTES);
    this.hasReader = false;
    this.hasWriter = false;
  }

  get isOpen(): boolean {
    return this.hasReader || this.hasWriter;
  }

  open(side: Side): void {
    this[side] = true;
    this.#openCounts[side]++;
    this.openedCounts[side]++;
    this.openings.notify();
  }

  override close(side: Side): void {
    if (--this.#openCounts[side] === 0) super.close(side);
  }
}

export class PipeEnd extends Stream {
  readonly conduit: Pipe;
  /** Undefined for an anonymous pipe. */
  readonly fifo: OpenFile | undefined;
  readonly #accessMode: number;
  readonly #sides: readonly Side[];
  readonly #unwatch: readonly (() => void)[];
  /** The ends on the other side that had come and gone when this one was opened; -1 if one was open. */
  readonly #formerPeerCount: number;

  /** `flags` include the access mode. */
  constructor(conduit: Pipe, flags: number, fifo?: OpenFile) {
    super(flags);
    this.conduit = conduit;
    this.fifo = fifo;
    this.#accessMode = flags & OPEN.O_ACCMODE;
    this.#sides = SIDES[this.#accessMode]!;
    this.#unwatch = this.#sides.map((side) =>
      conduit[side === 'hasReader' ? 'arrivals' : 'departures'].watch(() => this.notify()),
    );
    for (const side of this.#sides) conduit.open(side);
    this.#formerPeerCount = conduit[this.#otherSide] ? -1 : conduit.openedCounts[this.#otherSide];
  }

  get #reads(): boolean {
    return this.#accessMode !== OPEN.O_WRONLY;
  }

  get #writes(): boolean {
    return this.#accessMode !== OPEN.O_RDONLY;
  }

  get #otherSide(): Side {
    return this.#reads ? 'hasWriter' : 'hasReader';
  }

  /** Whether the other side has been open at any time since this end was. */
  get hasMetPeer(): boolean {
    return this.conduit.openedCounts[this.#otherSide] > this.#formerPeerCount;
  }

  events(): number {
    const { length, hasRoom, hasReader, hasWriter } = this.conduit;
    const input = (length > 0 ? POLL.IN : 0) | (hasWriter || !this.hasMetPeer ? 0 : POLL.HUP);
    const output = (hasRoom ? POLL.OUT : 0) | (hasReader ? 0 : POLL.ERR);
    return (this.#reads ? input : 0) | (this.#writes ? output : 0);
  }

  override get accessMode(): number {
    return this.#accessMode;
  }

  override get fileType(): number {
    return FILE_TYPE.FIFO;
  }

  override get readableBytes(): number {
    return this.conduit.length;
  }

  override receive(bytesMax: number, isPeek = false): Uint8Array | Errno {
    return this.#reads ? this.conduit.read(bytesMax, isPeek) : new Errno('EBADF');
  }

  override send(bytes: Uint8Array): number | Errno {
    if (!this.#writes) return new Errno('EBADF');
    return bytes.length === 0 ? 0 : this.conduit.write(bytes);
  }

  protected override onLastClose(): void {
    for (const stop of this.#unwatch) stop();
    for (const side of this.#sides) this.conduit.close(side);
  }
}
