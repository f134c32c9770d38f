/** An epoll instance. An interest is examined only after its description has changed. */
import type { Change } from '../../../sim/kernel/descriptors.ts';
import { fail } from '../../../sim/kernel/errno.ts';
import { POLL } from '../abi/constants.ts';
import type { Thread } from '../guest/thread.ts';
import { eventsOf, NORMAL, Stream } from './stream.ts';

const EPOLLONESHOT = 1 << 30;
const EPOLLET = 1 << 31;
export const EPOLL_EVENT_BYTES = 12;
const NO_EVENTS = Buffer.alloc(0);
/** A change is an edge only for an interest in one of these events. */
const CONCERNED: Readonly<Record<Change, number>> = {
  input: POLL.IN | NORMAL.read,
  output: POLL.OUT | NORMAL.write,
  state: POLL.ERR | POLL.HUP,
};

interface Interest {
  readonly stream: Stream;
  events: number;
  readonly data: Buffer;
  readonly unwatch: () => void;
}

export class Epoll extends Stream {
  /** By descriptor. An interest outlasts its descriptor, until the last copy of that is closed. */
  readonly #interests = new Map<number, readonly Interest[]>();
  readonly #changed = new Set<Interest>();

  events(thread: Thread): number {
    for (const interest of this.#changed) {
      if (readyEvents(interest, thread) !== 0) return POLL.IN;
      this.#changed.delete(interest);
    }
    return 0;
  }

  override get hasNormalBits(): boolean {
    return true;
  }

  has(fd: number, stream: Stream): boolean {
    return this.#interests.get(fd)?.some((each) => each.stream === stream) === true;
  }

  #watches(other: Epoll): boolean {
    return [...this.#interests.values()]
      .flat()
      .some(({ stream }) => stream === other || (stream instanceof Epoll && stream.#watches(other)));
  }

  /** `event` is a `struct epoll_event`. */
  add(fd: number, stream: Stream, event: Buffer, thread: Thread): void {
    if (stream === this) fail('EINVAL');
    if (stream instanceof Epoll && stream.#watches(this)) fail('ELOOP');
    this.remove(fd, stream);
    const onChange = (change: Change): void => {
      if ((interest.events & CONCERNED[change]) === 0) return;
      this.#changed.add(interest);
      this.notify('input');
    };
    const events = event.readInt32LE() | POLL.ERR | POLL.HUP;
    const interest = { stream, events, data: event.subarray(4), unwatch: stream.watch(onChange) };
    this.#interests.set(fd, [...this.#interests.get(fd)!, interest]);
    if (readyEvents(interest, thread) !== 0) onChange('state');
  }

  remove(fd: number, stream: Stream): void {
    const kept: Interest[] = [];
    for (const interest of this.#interests.get(fd) ?? [])
      if (interest.stream !== stream && interest.stream.isOpen) kept.push(interest);
      else {
        interest.unwatch();
        this.#changed.delete(interest);
      }
    this.#interests.set(fd, kept);
  }

  /** Up to `count` structures of `epoll_event`. */
  take(count: number, thread: Thread): Buffer {
    if (this.#changed.size === 0) return NO_EVENTS;
    const bytes = Buffer.allocUnsafe(EPOLL_EVENT_BYTES * Math.min(count, this.#changed.size));
    let at = 0;
    for (const interest of [...this.#changed]) {
      if (at === bytes.length) break;
      const events = readyEvents(interest, thread);
      this.#changed.delete(interest);
      if (events === 0) continue;
      bytes.set(interest.data, bytes.writeInt32LE(events, at));
      at += EPOLL_EVENT_BYTES;
      if ((interest.events & EPOLLONESHOT) !== 0) interest.events = 0;
      else if ((interest.events & EPOLLET) === 0) this.#changed.add(interest);
    }
    return bytes.subarray(0, at);
  }

  protected override onLastClose(): void {
    for (const { unwatch } of [...this.#interests.values()].flat()) unwatch();
    this.#interests.clear();
  }
}

function readyEvents({ stream, events }: Interest, thread: Thread): number {
  return stream.isOpen ? eventsOf(stream, thread) & events : 0;
}
