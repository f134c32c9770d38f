/** An epoll instance. An interest is examined only after its description has changed. */
import { fail } from '../../../sim/kernel/errno.ts';
import { POLL } from '../abi/constants.ts';
import { ints } from '../abi/words.ts';
import type { Thread } from '../guest/thread.ts';
import { Stream } from './stream.ts';

const EPOLLONESHOT = 1 << 30;
const EPOLLET = 1 << 31;
export const EPOLL_EVENT_BYTES = 12;

interface Interest {
  readonly stream: Stream;
  events: number;
  readonly data: Buffer;
  readonly unwatch: () => void;
}

export class Epoll extends Stream {
  /** By descriptor. That of a closed description is stale. */
  readonly #interests = new Map<number, Interest>();
  readonly #changed = new Set<Interest>();

  events(thread: Thread): number {
    return [...this.#changed].some((interest) => readyEvents(interest, thread) !== 0) ? POLL.IN : 0;
  }

  has(fd: number, stream: Stream): boolean {
    return this.#interests.get(fd)?.stream === stream;
  }

  /** `event` is a `struct epoll_event`. */
  add(fd: number, stream: Stream, event: Buffer): void {
    if (stream === this) fail('EINVAL');
    this.remove(fd);
    const onChange = (): void => {
      this.#changed.add(interest);
      this.notify();
    };
    const events = event.readInt32LE() | POLL.ERR | POLL.HUP;
    const interest = { stream, events, data: event.subarray(4), unwatch: stream.watch(onChange) };
    this.#interests.set(fd, interest);
    onChange();
  }

  remove(fd: number): void {
    const interest = this.#interests.get(fd);
    if (interest === undefined) return;
    interest.unwatch();
    this.#interests.delete(fd);
    this.#changed.delete(interest);
  }

  /** Up to `count` structures of `epoll_event`. */
  take(count: number, thread: Thread): Buffer {
    const parts: Buffer[] = [];
    for (const interest of [...this.#changed]) {
      if (parts.length === 2 * count) break;
      const events = readyEvents(interest, thread);
      this.#changed.delete(interest);
      if (events === 0) continue;
      parts.push(ints(events), interest.data);
      if ((interest.events & EPOLLONESHOT) !== 0) interest.events = 0;
      else if ((interest.events & EPOLLET) === 0) this.#changed.add(interest);
    }
    return Buffer.concat(parts);
  }

  protected override onLastClose(): void {
    for (const fd of [...this.#interests.keys()]) this.remove(fd);
  }
}

function readyEvents({ stream, events }: Interest, thread: Thread): number {
  return stream.isOpen ? stream.events(thread) & events : 0;
}
