/**
 * Virtual time. Runs the world as fast as possible, in slices, and yields to the event loop after each so
 * that progress and signals are handled. While a promise is held (an async client) virtual time stands
 * still, so that its result arrives at the same instant in every replay.
 */
import { FaultlineError } from '../../core/errors.ts';
import type { TaskOwner, Time, VirtualTask } from '../../core/time.ts';
import { enterProgram } from '../../env/assertions/ambient.ts';
import type { SimWorld } from '../../sim/world.ts';
import { Watchdog } from './guards/watchdog.ts';
import { SimTask } from './task.ts';

/** Even before V8 has compiled the code, a slice must not look like a stall, in which a signal kills. */
const EVENTS_PER_SLICE = 2500;
/** An event of a native program may have many system calls, each of which costs this many events. */
const EVENTS_PER_CALL = 2;

/** Changes the real process for the duration of a slice. */
export interface SliceGuard {
  arm(): void;
  disarm(): void;
  /** An error that was to end the run after the current event. */
  readonly failure?: Error | null;
}

export class SimTime implements Time {
  readonly #world: SimWorld;
  readonly #guard: SliceGuard;
  readonly #held = new Set<Promise<unknown>>();
  readonly #afterEvent: (() => void)[] = [];
  readonly #fetch: typeof fetch | undefined;
  readonly #tasks: SimTask[] = [];
  #steps = 0;
  /** `#work` at which the event loop next gets a turn. */
  #yieldAt = EVENTS_PER_SLICE;
  #isUnwatched = false;
  #diversion: (() => Promise<never>) | undefined;

  constructor(world: SimWorld, guard: SliceGuard, simulatedFetch?: typeof fetch) {
    this.#fetch = simulatedFetch;
    this.#world = world;
    this.#guard = guard;
  }

  nowNs(): number {
    return this.#world.nowNs;
  }

  wakeAt(timeNs: number, fn: () => void): void {
    this.#world.wakeAt(timeNs, fn);
  }

  hold(promise: Promise<unknown>): void {
    this.#held.add(promise);
    const release = () => this.#held.delete(promise);
    promise.then(release, release);
  }

  /** `work` counts as progress, however long it takes. */
  unwatched<T>(work: () => T): T {
    this.#isUnwatched = true;
    try {
      return work();
    } finally {
      this.#isUnwatched = false;
    }
  }

  unguarded<T>(work: () => T): T {
    this.#guard.disarm();
    try {
      return this.unwatched(work);
    } finally {
      this.#guard.arm();
    }
  }

  afterEvent(task: () => void): void {
    this.#afterEvent.push(task);
  }

  newTask(owner: TaskOwner): VirtualTask {
    const afterEvent = (task: () => void): void => this.afterEvent(task);
    this.#tasks.push(new SimTask({ world: this.#world, fetch: this.#fetch, afterEvent }, owner));
    return this.#tasks.at(-1)!;
  }

  /** After the current event, `runUntil` calls `task` and rejects with it. `task` may run the world. */
  divert(task: () => Promise<never>): void {
    this.#diversion = task;
  }

  /** Rejects with a `HangError` if virtual time stands still for too long, or with `TOO_SLOW`. */
  async runUntil(done: () => boolean): Promise<void> {
    let watchdog: Watchdog | undefined;
    let taskHang: Error | undefined;
    try {
      await new Promise<void>((resolve, reject) => {
        watchdog = new Watchdog({
          steps: () => (this.#isUnwatched ? ++this.#steps : this.#steps) + this.#world.progressCount,
          nowNs: () => this.nowNs(),
          // Native programs count their progress, and most of their work is done by the tracer.
          mayBeSlow: () => this.#isUnwatched || this.#world.progressCount > 0,
          actor: () => this.#world.actor,
          onTerminate: () => {
            taskHang = this.#tasks
              .find(({ isRunning }) => isRunning)
              ?.owner.errorFor('is in an endless loop');
            this.#restoreProcess();
          },
          onHang: (hang) => reject(this.#world.selfCheck.failure ?? this.#guard.failure ?? hang),
        });
        this.#loop(() => this.#diversion !== undefined || done(), watchdog).then(resolve, reject);
      });
    } catch (error) {
      throw taskHang ?? error;
    } finally {
      watchdog?.stop();
    }
    const task = this.#diversion;
    this.#diversion = undefined;
    if (task !== undefined) await task();
  }

  /** A terminated slice runs no `finally` block, and later runs share this process. */
  #restoreProcess(): void {
    for (const task of this.#tasks) task.restore();
    this.#world.endNativeEvents();
    this.#guard.disarm();
    // Otherwise the hung program would receive the assertions of every later run's clients.
    enterProgram(null);
  }

  async #loop(done: () => boolean, watchdog: Watchdog): Promise<void> {
    while (!done()) {
      await watchdog.run(() => this.#slice(() => watchdog.isTooSlow || done()));
      const isHeld = this.#held.size > 0;
      if (isHeld) await Promise.allSettled([...this.#held]);
      // Slices that end in promises follow each other without a turn of the event loop.
      if (!isHeld || this.#work >= this.#yieldAt) {
        await new Promise((resolve) => setImmediate(resolve));
        this.#yieldAt = this.#work + EVENTS_PER_SLICE;
      }
      watchdog.release();
    }
  }

  /** Not wall time, so that a replay has the same slices. */
  get #work(): number {
    return this.#world.eventCount + this.#world.callCount * EVENTS_PER_CALL;
  }

  #slice(done: () => boolean): void {
    const world = this.#world;
    this.#guard.arm();
    try {
      while (this.#work < this.#yieldAt && !done() && this.#held.size + this.#afterEvent.length === 0) {
        this.#steps++;
        if (!world.step())
          throw new FaultlineError('stuck', 'nothing is left to happen and the run is not over');
      }
    } finally {
      world.endNativeEvents();
      this.#guard.disarm();
    }
    if (this.#guard.failure) throw this.#guard.failure;
    for (const task of this.#afterEvent.splice(0)) task();
  }
}
