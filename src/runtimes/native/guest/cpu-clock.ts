/** The CPU time of a process or a thread. Only system calls and reads of the clock consume any. */
import type { Deadline } from './clock.ts';
import type { TimerClock, Wakeup } from './timer.ts';

interface Alarm {
  readonly ns: number;
  readonly fn: () => void;
}

export class CpuClock implements TimerClock {
  #ns = 0;
  readonly #alarms = new Set<Alarm>();

  nowNs(): number {
    return this.#ns;
  }

  after(ns: number): Deadline {
    return { ns: this.#ns + ns, isWall: false };
  }

  remainingNs({ ns }: Deadline): number {
    return Math.max(0, ns - this.#ns);
  }

  /** Calls `fn` at the end of the turn in which the clock reaches the deadline. */
  wakeAt({ ns }: Deadline, fn: () => void): Wakeup {
    const alarm = { ns, fn };
    this.#alarms.add(alarm);
    return { cancel: () => void this.#alarms.delete(alarm) };
  }

  advance(ns: number): void {
    this.#ns += ns;
    if (this.#alarms.size === 0) return;
    for (const alarm of [...this.#alarms]) if (alarm.ns <= this.#ns && this.#alarms.delete(alarm)) alarm.fn();
  }
}
