/** Pipes, and the one-way channels of which a pair of sockets has two. */
import { Errno } from '../../../sim/kernel/errno.ts';
import { ByteQueue } from '../../../sim/kernel/net/byte-queue.ts';
import { FILE_TYPE, OPEN, POLL } from '../abi/constants.ts';
import { Notifier } from '../guest/outcome.ts';
import { AGAIN, END_OF_DATA, Stream } from './stream.ts';

export const PIPE_BYTES = 65_536;
/** A write of up to this size is never split. */
const ATOMIC_BYTES = 4096;

export class Conduit {
  /** For the reader and for the writer. */
  readonly arrivals = new Notifier();
  readonly departures = new Notifier();
  hasReader = true;
  hasWriter = true;
  readonly #capacity: number;
  readonly #queue = new ByteQueue();
  /** The lengths of the messages in the queue, if it keeps them apart. */
  readonly #lengths: number[] | null;

  constructor(capacity: number, hasMessages = false) {
    this.#capacity = capacity;
    this.#lengths = hasMessages ? [] : null;
  }

  get length(): number {
    return this.#queue.length;
  }

  get hasRoom(): boolean {
    return this.#capacity - this.#queue.length >= ATOMIC_BYTES;
  }

  read(bytesMax: number, isPeek: boolean): Uint8Array | Errno {
    const queue = this.#queue;
    if (bytesMax === 0) return END_OF_DATA;
    if (queue.length === 0) return this.hasWriter ? AGAIN : END_OF_DATA;
    const bytes = queue.peek(Math.min(bytesMax, this.#lengths?.[0] ?? queue.length));
    if (isPeek) return bytes;
    const hadRoom = this.hasRoom;
    queue.drop(this.#lengths?.shift() ?? bytes.length);
    if (!hadRoom) this.departures.notify();
    return bytes;
  }

  write(bytes: Uint8Array): number | Errno {
    if (!this.hasReader || !this.hasWriter) return new Errno('EPIPE');
    if (bytes.length === 0) return 0;
    const room = this.#capacity - this.#queue.length;
    if (!this.hasRoom && room < bytes.length) return AGAIN;
    const accepted = this.#lengths === null ? bytes.subarray(0, room) : bytes;
    this.#queue.push(accepted);
    this.#lengths?.push(accepted.length);
    this.arrivals.notify();
    return accepted.length;
  }

  close(end: 'hasReader' | 'hasWriter'): void {
    this[end] = false;
    this.arrivals.notify();
    this.departures.notify();
  }
}

export class PipeReader extends Stream {
  readonly #conduit: Conduit;

  constructor(conduit: Conduit, flags: number) {
    super(flags);
    this.#conduit = conduit;
    conduit.arrivals.watch(() => this.notify());
  }

  events(): number {
    return (this.#conduit.length > 0 ? POLL.IN : 0) | (this.#conduit.hasWriter ? 0 : POLL.HUP);
  }

  override get accessMode(): number {
    return OPEN.O_RDONLY;
  }

  override get fileType(): number {
    return FILE_TYPE.FIFO;
  }

  override get readableBytes(): number {
    return this.#conduit.length;
  }

  override receive(bytesMax: number): Uint8Array | Errno {
    return this.#conduit.read(bytesMax, false);
  }

  override send(): Errno {
    return new Errno('EBADF');
  }

  protected override onLastClose(): void {
    this.#conduit.close('hasReader');
  }
}

export class PipeWriter extends Stream {
  readonly #conduit: Conduit;

  constructor(conduit: Conduit, flags: number) {
    super(flags);
    this.#conduit = conduit;
    conduit.departures.watch(() => this.notify());
  }

  events(): number {
    return (this.#conduit.hasRoom ? POLL.OUT : 0) | (this.#conduit.hasReader ? 0 : POLL.ERR);
  }

  override get accessMode(): number {
    return OPEN.O_WRONLY;
  }

  override get fileType(): number {
    return FILE_TYPE.FIFO;
  }

  override receive(): Errno {
    return new Errno('EBADF');
  }

  override send(bytes: Uint8Array): number | Errno {
    return this.#conduit.write(bytes);
  }

  protected override onLastClose(): void {
    this.#conduit.close('hasWriter');
  }
}
