/** `eventfd`, `timerfd` and `signalfd`. */
import { Errno } from '../../../sim/kernel/errno.ts';
import { USER_ID } from '../../../sim/kernel/task.ts';
import { POLL } from '../abi/constants.ts';
import { ints, longs, padded } from '../abi/words.ts';
import type { GuestClock } from '../guest/clock.ts';
import type { Signals } from '../guest/signals.ts';
import type { Thread } from '../guest/thread.ts';
import { Timer, type TimerSetting } from '../guest/timer.ts';
import { AGAIN, Stream } from './stream.ts';

const COUNTER_BYTES = 8;
const COUNTER_MAX = 0xffff_ffff_ffff_fffen;
const EFD_SEMAPHORE = 1;
const SIGNAL_RECORD_BYTES = 128;
/** In `struct signalfd_siginfo`, the fields between `ssi_uid` and `ssi_status`. */
const UNUSED_FIELD_BYTES = 20;

export class EventFd extends Stream {
  readonly #isSemaphore: boolean;
  #count: bigint;

  constructor(count: number, flags: number) {
    super(flags);
    this.#count = BigInt(count);
    this.#isSemaphore = (flags & EFD_SEMAPHORE) !== 0;
  }

  events(): number {
    return (this.#count > 0n ? POLL.IN : 0) | (this.#count < COUNTER_MAX ? POLL.OUT : 0);
  }

  override receive(bytesMax: number): Uint8Array | Errno {
    if (bytesMax < COUNTER_BYTES) return new Errno('EINVAL');
    if (this.#count === 0n) return AGAIN;
    const taken = this.#isSemaphore ? 1n : this.#count;
    this.#count -= taken;
    this.notify();
    return new Uint8Array(BigUint64Array.of(taken).buffer);
  }

  override send(bytes: Uint8Array): number | Errno {
    const added = bytes.length < COUNTER_BYTES ? undefined : Buffer.from(bytes).readBigUInt64LE();
    if (added === undefined || added > COUNTER_MAX) return new Errno('EINVAL');
    if (this.#count + added > COUNTER_MAX) return AGAIN;
    this.#count += added;
    this.notify();
    return COUNTER_BYTES;
  }
}

export class TimerFd extends Stream {
  readonly timer: Timer;
  #expiries = 0;

  constructor(clock: GuestClock, isWall: boolean, flags: number) {
    super(flags);
    this.timer = new Timer(clock, isWall, (count) => {
      this.#expiries += count;
      this.notify();
    });
  }

  set(setting: TimerSetting): void {
    this.#expiries = 0;
    this.timer.set(setting);
  }

  events(): number {
    return this.#expiries > 0 ? POLL.IN : 0;
  }

  override receive(bytesMax: number): Uint8Array | Errno {
    if (bytesMax < COUNTER_BYTES) return new Errno('EINVAL');
    const count = this.#expiries;
    this.#expiries = 0;
    return count === 0 ? AGAIN : longs(count);
  }

  protected override onLastClose(): void {
    this.timer.stop();
  }
}

export class SignalFd extends Stream {
  set: bigint;
  readonly #unwatch: () => void;

  constructor(signals: Signals, set: bigint, flags: number) {
    super(flags);
    this.set = set;
    this.#unwatch = signals.arrivals.watch(() => this.notify());
  }

  events(thread: Thread): number {
    return thread.process.signals.firstIn(thread, this.set) === undefined ? 0 : POLL.IN;
  }

  override receive(bytesMax: number, _: boolean, thread: Thread): Uint8Array | Errno {
    if (bytesMax < SIGNAL_RECORD_BYTES) return new Errno('EINVAL');
    const records: Buffer[] = [];
    while ((records.length + 1) * SIGNAL_RECORD_BYTES <= bytesMax) {
      const info = thread.process.signals.take(thread, this.set);
      if (info === undefined) break;
      const { signal, code, pid = 0, value = ints(0) } = info;
      const fields = [
        ints(signal, 0, code, pid, USER_ID),
        Buffer.alloc(UNUSED_FIELD_BYTES),
        value.subarray(0, 4),
      ];
      records.push(padded(SIGNAL_RECORD_BYTES, ...fields));
    }
    return records.length === 0 ? AGAIN : Buffer.concat(records);
  }

  protected override onLastClose(): void {
    this.#unwatch();
  }
}
