/** A context of Linux AIO: its requests in flight, and the completions that have not been collected. */
import { Errno, errnoNumber } from '../../../sim/kernel/errno.ts';
import { longs, roundedToPages } from '../abi/words.ts';
import type { EventFd } from '../descriptions/events.ts';
import { Notifier, type Result } from './outcome.ts';

const EVENT_BYTES = 32;
const EVENTS_MIN = 4;

export interface AioRequest {
  /** Of its `struct iocb`. */
  readonly address: number;
  /** The 8 bytes of `aio_data`. */
  readonly data: Buffer;
  readonly eventFd: EventFd | undefined;
  /** Only a poll can be cancelled. */
  cancel?: () => void;
}

export class AioContext {
  /** Notified at each completion, and when the context is destroyed. */
  readonly changes = new Notifier();
  readonly inFlight = new Set<AioRequest>();
  /** Each is a `struct io_event`. */
  readonly events: Buffer[] = [];
  isDestroyed = false;
  readonly #capacity: number;

  constructor(wanted: number) {
    // Linux doubles the number, and fills whole pages with a header, the events and one spare slot.
    const slots = 2 * Math.max(wanted, EVENTS_MIN) + 3;
    this.#capacity = roundedToPages(slots * EVENT_BYTES) / EVENT_BYTES - 2;
  }

  get isFull(): boolean {
    return this.inFlight.size + this.events.length >= this.#capacity;
  }

  complete(request: AioRequest, result: Result): void {
    const value = result instanceof Errno ? -errnoNumber(result.code) : result;
    this.inFlight.delete(request);
    this.events.push(Buffer.concat([request.data, longs(request.address, value, 0)]));
    request.eventFd?.send(longs(1));
    this.changes.notify();
  }

  destroy(): void {
    this.isDestroyed = true;
    for (const request of this.inFlight) request.cancel?.();
    this.changes.notify();
  }
}
