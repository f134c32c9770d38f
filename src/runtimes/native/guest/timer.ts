/** An interval timer, as behind `setitimer`, `timer_create` and `timerfd_create`. */
import type { GuestMemory } from '../tracer/guest-memory.ts';
import { type Deadline, EPOCH_S, timeBytes } from './clock.ts';

export interface TimerSetting {
  /** Null disarms it. */
  readonly due: Deadline | null;
  readonly intervalNs: number;
}

export interface Wakeup {
  cancel(): void;
}

/** The clocks of a machine, or a CPU clock. */
export interface TimerClock {
  nowNs(isWall: boolean): number;
  after(ns: number): Deadline;
  remainingNs(deadline: Deadline): number;
  wakeAt(deadline: Deadline, fn: () => void): Wakeup;
}

export class Timer {
  readonly isWall: boolean;
  /** Of `timer_getoverrun`. */
  overruns = 0;
  readonly #clock: TimerClock;
  readonly #onExpiry: (count: number) => void;
  #setting: TimerSetting = { due: null, intervalNs: 0 };
  #event: Wakeup | null = null;

  constructor(clock: TimerClock, isWall: boolean, onExpiry: (count: number) => void) {
    this.#clock = clock;
    this.isWall = isWall;
    this.#onExpiry = onExpiry;
  }

  get remainingNs(): number {
    const { due } = this.#setting;
    return due === null ? 0 : Math.max(1, this.#clock.remainingNs(due));
  }

  /** As an `itimerspec`, or with a `unitNs` of 1,000 an `itimerval`. */
  bytes(unitNs = 1): Buffer {
    return Buffer.concat([timeBytes(this.#setting.intervalNs, unitNs), timeBytes(this.remainingNs, unitNs)]);
  }

  /** Reads such a structure. */
  settingAt(memory: GuestMemory, address: number, isAbsolute: boolean, unitNs = 1): TimerSetting {
    const [intervalNs, valueNs] = memory.timePairNs(address, unitNs);
    if (valueNs === 0) return { due: null, intervalNs };
    if (!isAbsolute) return { due: this.#clock.after(valueNs), intervalNs };
    const { isWall } = this;
    return { due: { ns: memory.timeNs(address + 16, unitNs, isWall ? EPOCH_S : 0), isWall }, intervalNs };
  }

  set(setting: TimerSetting): void {
    this.#event?.cancel();
    this.#setting = setting;
    this.#event = setting.due && this.#clock.wakeAt(setting.due, () => this.#onDue());
  }

  stop(): void {
    this.set({ due: null, intervalNs: 0 });
  }

  #onDue(): void {
    const { due, intervalNs } = this.#setting;
    const { ns, isWall } = due!;
    const lateNs = this.#clock.nowNs(isWall) - ns;
    const count = lateNs < 0 ? 0 : intervalNs === 0 ? 1 : 1 + Math.floor(lateNs / intervalNs);
    const isOver = count > 0 && intervalNs === 0;
    this.set({ due: isOver ? null : { ns: ns + count * intervalNs, isWall }, intervalNs });
    if (count > 0) this.#onExpiry(count);
  }
}
