/** A thread of a guest: its real thread, and the system call that it waits in. */

import { NS_PER_MS, NS_PER_US } from '../../../core/time.ts';
import type { SimEvent } from '../../../sim/event-queue.ts';
import type { GuestMemory } from '../tracer/guest-memory.ts';
import type { Registers } from '../tracer/registers.ts';
import type { Argument } from '../tracer/shared-area.ts';
import type { Tracee } from '../tracer/tracee.ts';
import { CpuClock } from './cpu-clock.ts';
import { Blocked, type Result, type Wait } from './outcome.ts';
import type { GuestProcess } from './process.ts';
import type { PendingSignals } from './signals.ts';

const NAME_BYTES_MAX = 15;
const ALL_SIGNALS = 0xffff_ffff_ffff_ffffn;
/** A thread that polls waits for something else, so each further poll lets more time pass. */
const BACKOFF = { freeCalls: 4, stepNs: NS_PER_US, maxNs: NS_PER_MS } as const;
/** Each check of a spinning thread costs hundreds of single steps, so the pause between two doubles. */
const SPIN_PAUSE = { firstNs: 50 * NS_PER_US, maxNs: 50 * NS_PER_MS } as const;

export class Thread {
  readonly process: GuestProcess;
  readonly id: number;
  readonly tracee: Tracee;
  readonly memory: GuestMemory;
  readonly pending: PendingSignals = new Map();
  readonly cpu = new CpuClock();
  /** As `ps` shows it. */
  name = '';
  /** The number of its latest system call. */
  call = 0;
  /** Set until that call has a result. */
  wait: Wait | null = null;
  /** The real kernel is about to run a call for it. */
  isPassing = false;
  /** It was stalled before a call, which it makes in its next turn. */
  isAtCall = false;
  hasEnded = false;
  /** To be restored at its next stop. */
  savedRegisters: Registers | null = null;
  /** The word that is cleared when it ends, which wakes a thread that joins it. */
  exitFutex = 0;
  /** A pause has woken it, and its call has not noticed that yet. */
  wasStopped = false;
  /** How many of its latest stops in a row were in a spin loop. */
  spinCount = 0;
  /** What the kernel counts it by, unless it is the first of its process. */
  readonly #kernelId: number | undefined;
  #isAsleep = false;
  #isStalled = false;
  #unwatch: readonly (() => void)[] = [];
  #timer: SimEvent | null = null;
  #idleCalls = 0;

  constructor(process: GuestProcess, id: number, tracee: Tracee, kernelId?: number) {
    this.#kernelId = kernelId;
    this.process = process;
    this.id = id;
    this.tracee = tracee;
    this.memory = tracee.memory;
  }

  get isRunnable(): boolean {
    return !this.hasEnded && !this.#isAsleep && !this.#isStalled;
  }

  get signalMask(): bigint {
    return this.wait?.mask ?? this.tracee.signalMask;
  }

  rename(name: string): void {
    this.name = Buffer.from(name)
      .toString('utf8', 0, NAME_BYTES_MAX)
      .replace(/\ufffd+$/, '');
  }

  /** Makes a real call, during which no signal is delivered. See `Tracee.inject`. */
  inject(name: string, ...args: readonly Argument[]): number | undefined {
    return this.withSignalsBlocked(() => this.tracee.inject(name, ...args));
  }

  withSignalsBlocked<T>(body: () => T): T {
    const { tracee } = this;
    if (!this.process.signals.hasPending(this)) return body();
    const mask = tracee.signalMask;
    tracee.signalMask = ALL_SIGNALS;
    try {
      return body();
    } finally {
      tracee.signalMask = mask;
    }
  }

  restoreRegisters(): void {
    if (this.savedRegisters !== null) this.tracee.registers.copyFrom(this.savedRegisters);
    this.savedRegisters = null;
  }

  /** For a call that has found nothing to do, such as a poll without a timeout. */
  afterIdleCall(result: Result): Result | Blocked {
    if (++this.#idleCalls <= BACKOFF.freeCalls) return result;
    const deadline = this.process.machine.clock.after(
      Math.min(this.#idleCalls * BACKOFF.stepNs, BACKOFF.maxNs),
    );
    return new Blocked({ deadline, onTimeout: () => result, onSignal: 'defer', isBackoff: true });
  }

  /** Lets time pass and other threads run, before this thread continues its spin loop. */
  yieldInSpin(): void {
    const { clock } = this.process.machine;
    const pauseNs = Math.min(SPIN_PAUSE.firstNs * 2 ** (this.spinCount - 1), SPIN_PAUSE.maxNs);
    this.#isAsleep = true;
    this.#unwatch = [];
    this.#timer = clock.wakeAt(clock.after(pauseNs), this.wake);
  }

  /** Call in the thread's own turn. No signal wakes it: only the returned function lets it continue. */
  stall(): () => void {
    this.#isStalled = true;
    return () => {
      this.#isStalled = false;
      if (!this.hasEnded) this.process.machine.scheduler.add(this);
    };
  }

  sleep(wait: Wait): void {
    this.wait = wait;
    this.#isAsleep = true;
    if (wait.isBackoff !== true) this.#idleCalls = 0;
    this.#unwatch = wait.sources?.map((source) => source.watch(this.wake)) ?? [];
    if (wait.deadline !== undefined)
      this.#timer = this.process.machine.clock.wakeAt(wait.deadline, this.wake);
  }

  /** The thread's process is being paused. The thread continues after the pause. */
  onPause(): void {
    if (!this.#isAsleep || this.wait?.onStop === undefined) return;
    this.wasStopped = true;
    this.wake();
  }

  /** It tries its call again in its next turn. */
  readonly wake = (): void => {
    if (!this.#isAsleep) return;
    this.#isAsleep = false;
    for (const stop of this.#unwatch) stop();
    this.#timer?.cancel();
    this.#timer = null;
    if (!this.hasEnded) this.process.machine.scheduler.add(this);
  };

  /** The call that it waits in, if any, never returns. */
  abandonCall(): void {
    this.wake();
    this.wait?.onEnd?.();
    this.wait = null;
    this.wasStopped = false;
  }

  /** The real thread is the caller's concern. */
  end(): void {
    this.hasEnded = true;
    this.abandonCall();
    if (this.#kernelId !== undefined) this.process.machine.kernel.releaseId(this.#kernelId);
  }
}
