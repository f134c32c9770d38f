/** What a descriptor of a guest refers to, unless it is a file: a pipe, a socket, an event. */
import { Description } from '../../../sim/kernel/descriptors.ts';
import { Errno } from '../../../sim/kernel/errno.ts';
import { OPEN, POLL } from '../abi/constants.ts';
import type { Thread } from '../guest/thread.ts';

export const AGAIN: Errno = new Errno('EAGAIN');
export const END_OF_DATA: Uint8Array = new Uint8Array(0);
/** POLLRDNORM and POLLWRNORM say the same as POLLIN and POLLOUT. */
export const NORMAL = { read: 0x40, write: 0x100 } as const;

/** Gets each description that was sent with the data, and must retain those that it keeps. */
export type OnPassed = (description: Description) => void;

export abstract class Stream extends Description {
  isNonBlocking: boolean;
  /** `O_APPEND`, which has no effect here. */
  isAppending = false;
  /** Of `SO_RCVTIMEO` and `SO_SNDTIMEO`; 0 for none. */
  readonly timeoutsNs = { receive: 0, send: 0 };

  constructor(flags: number) {
    super();
    this.isNonBlocking = (flags & OPEN.O_NONBLOCK) !== 0;
  }

  /** The bits of `POLL` that hold for this thread now. */
  abstract events(thread: Thread): number;

  get accessMode(): number {
    return OPEN.O_RDWR;
  }

  /** The type bits of `st_mode`. */
  get fileType(): number {
    return 0;
  }

  get readableBytes(): number {
    return 0;
  }

  /** How much a blocking read waits for. */
  get lowWaterBytes(): number {
    return 1;
  }

  /** Whether a peek waits for more data than there is. */
  get waitsToPeek(): boolean {
    return false;
  }

  /** A call that has transferred a part then returns, and leaves the error to the next one. */
  get hasFailed(): boolean {
    return false;
  }

  /** Whether it reports `NORMAL` too, as pipes and sockets do. */
  get hasNormalBits(): boolean {
    return this.fileType !== 0;
  }

  /** Whether a write that fails with `EPIPE` also raises `SIGPIPE`. */
  get raisesSigpipe(): boolean {
    return true;
  }

  /** `AGAIN` if it would block. */
  receive(_bytesMax: number, _isPeek: boolean, _thread: Thread, _onPassed?: OnPassed): Uint8Array | Errno {
    return new Errno('EINVAL');
  }

  /** It may keep `bytes`, and may accept only a part. */
  send(_bytes: Uint8Array): number | Errno {
    return new Errno('EINVAL');
  }
}

/** A file is always ready. */
export function eventsOf(description: Description, thread: Thread): number {
  const events = description instanceof Stream ? description.events(thread) : POLL.IN | POLL.OUT;
  if (description instanceof Stream && !description.hasNormalBits) return events;
  return (
    events | ((events & POLL.IN) === 0 ? 0 : NORMAL.read) | ((events & POLL.OUT) === 0 ? 0 : NORMAL.write)
  );
}
