/**
 * The clocks that the guests of a machine read. System calls take time, so within a turn the guests are a
 * little ahead of the world.
 */

import { NS_PER_MS, NS_PER_S } from '../../../core/time.ts';
import type { SimEvent } from '../../../sim/event-queue.ts';
import { Clock, type Process } from '../../../sim/process.ts';
import type { SimWorld } from '../../../sim/world.ts';
import { CLOCK } from '../abi/constants.ts';
import { longs } from '../abi/words.ts';

export const EPOCH_S: number = Clock.EPOCH_MS / 1000;
/** The monotonic clock at the start of a run. Programs often use 0 for "never". */
const UPTIME_NS = 1000 * NS_PER_S;
/** Linux's default: a sleep lasts this much longer than was asked. */
const TIMER_SLACK_NS = 50_000;
/**
 * Go's monitor thread sleeps for 20 µs in a loop. A busy machine may wake it much later, and in this share of
 * the seeds it does, which saves system calls: a fifth of them for etcd. The other seeds keep the
 * interleavings of exact sleeps.
 */
const LONG_SLEEPS = { seedRatio: 0.5, belowNs: 100_000, lastsNs: NS_PER_MS } as const;
/** A fault can move the wall clock past a deadline at any time. */
const WALL_CHECK_NS = 100 * NS_PER_MS;
/**
 * The wall clocks of successive machines differ by this much even without a clock error. Replicas that start
 * together and take a random seed from the time would otherwise draw the same election timeouts forever.
 */
const MACHINE_OFFSET_NS = 1009;
const WAIT_NS_MAX = 86_400 * NS_PER_S;

/** On the monotonic clock, or on the wall clock since `EPOCH_S`. */
export interface Deadline {
  readonly ns: number;
  readonly isWall: boolean;
}

export function isWallClock(id: number): boolean {
  return id === CLOCK.REALTIME || id === CLOCK.REALTIME_COARSE || id === CLOCK.TAI;
}

/** A `timespec`, or with a `unitNs` of 1,000 a `timeval`. */
export function timeBytes(ns: number, unitNs = 1, baseS = 0): Buffer {
  const seconds = Math.floor(ns / NS_PER_S);
  return longs(baseS + seconds, Math.floor((ns - seconds * NS_PER_S) / unitNs));
}

export class GuestClock {
  monotonicNs = 0;
  wallOffsetNs = 0;
  readonly #world: SimWorld;
  readonly #process: Process;
  readonly #hasLongSleeps: boolean;

  constructor(world: SimWorld, process: Process) {
    this.#world = world;
    this.#process = process;
    this.#hasLongSleeps = world.fixedDraws('long sleeps').chance(LONG_SLEEPS.seedRatio);
    this.catchUp();
  }

  /** Call at the start of each event. */
  catchUp(): void {
    const { clock, index } = this.#process.machine;
    const { nowNs } = this.#world;
    this.monotonicNs = Math.max(this.monotonicNs, this.#worldNs());
    const offsetMs = clock.wallMs(nowNs) - Clock.EPOCH_MS - clock.monotonicMs(nowNs);
    // In whole milliseconds, because the rounding errors of the difference would make the clock jitter.
    this.wallOffsetNs = Math.round(offsetMs) * NS_PER_MS + index * MACHINE_OFFSET_NS - UPTIME_NS;
  }

  #worldNs(): number {
    return UPTIME_NS + Math.floor(this.#process.machine.clock.monotonicMs(this.#world.nowNs) * NS_PER_MS);
  }

  nowNs(isWall: boolean): number {
    return this.monotonicNs + (isWall ? this.wallOffsetNs : 0);
  }

  get wallMs(): number {
    return Clock.EPOCH_MS + this.nowNs(true) / NS_PER_MS;
  }

  after(ns: number): Deadline {
    return { ns: this.monotonicNs + ns, isWall: false };
  }

  /** For a sleep or a timeout that a guest has asked for. */
  timeout(ns: number): Deadline {
    return this.after(ns === 0 ? 0 : ns + TIMER_SLACK_NS);
  }

  /** For a call that does nothing but sleep. */
  sleepEnd(ns: number): Deadline {
    return this.timeout(this.#hasLongSleeps && ns < LONG_SLEEPS.belowNs ? LONG_SLEEPS.lastsNs : ns);
  }

  remainingNs({ ns, isWall }: Deadline): number {
    return Math.max(0, ns - this.nowNs(isWall));
  }

  /** Calls `fn` in an event at the deadline. For a deadline on the wall clock, that may be too early. */
  wakeAt(deadline: Deadline, fn: () => void): SimEvent {
    const waitNs = Math.min(this.remainingNs(deadline), deadline.isWall ? WALL_CHECK_NS : WAIT_NS_MAX);
    const dueNs = this.monotonicNs + waitNs;
    const delayNs = this.#process.machine.clock.toTrueNs(Math.max(0, dueNs - this.#worldNs()) / NS_PER_MS);
    const event = this.#world.callLater(this.#process, delayNs, () => {
      this.monotonicNs = Math.max(this.monotonicNs, dueNs);
      this.catchUp();
      fn();
    });
    event.isNative = true;
    return event;
  }
}
