/**
 * Runs the threads of a machine, one at a time. A turn is one event of the world, in which a seeded choice of
 * thread makes a few system calls. Threads switch nowhere else, except in a spin loop.
 */

import { BadInputError, FaultlineError, messageOf, withAdvice } from '../../../core/errors.ts';
import { mix32, type Random } from '../../../core/random.ts';
import { TaskEndedError } from '../../../sim/kernel/fs/vfs.ts';
import type { SelfCheck } from '../../../sim/self-check.ts';
import { KIND } from '../../../sim/trace.ts';
import { Dispatcher } from './dispatcher.ts';
import type { GuestMachine } from './machine.ts';
import { Unsupported } from './outcome.ts';
import type { GuestProcess } from './process.ts';
import type { Thread } from './thread.ts';

const CALLS_PER_TURN_MAX = 24;

export class Scheduler {
  /** The thread of the latest turn. */
  running: Thread | undefined;
  readonly #machine: GuestMachine;
  readonly #check: SelfCheck;
  readonly #random: Random;
  readonly #dispatcher: Dispatcher;
  readonly #runnable: Thread[] = [];
  #isScheduled = false;
  #callsLeft = 0;
  #digest = 0;

  constructor(machine: GuestMachine) {
    this.#machine = machine;
    this.#check = machine.kernel.world.selfCheck;
    this.#random = machine.kernel.world.noise(`scheduler ${machine.incarnation.machine.label}`);
    this.#dispatcher = new Dispatcher(machine);
    machine.incarnation.onPause = () => {
      for (const { threads } of machine.processes.values()) for (const thread of threads) thread.onPause();
    };
  }

  add(thread: Thread): void {
    this.#check.that(thread.process.machine === this.#machine, 'a thread runs only on its own machine');
    this.#check.that(!this.#runnable.includes(thread), 'a thread is queued at most once');
    this.#runnable.push(thread);
    this.#schedule();
  }

  /** Adds to the trace. Never an address: those differ between CPUs. */
  record(word: number): void {
    this.#digest = mix32(this.#digest ^ word) + 1;
  }

  endTurn(): void {
    this.#callsLeft = 0;
  }

  /** The world takes any other error for a crash of the node, and the simulator's own must not be one. */
  guarded(process: GuestProcess, body: () => void): void {
    try {
      body();
    } catch (error) {
      this.#onError(process, error);
    }
  }

  #onError(process: GuestProcess, error: unknown): void {
    if (error instanceof TaskEndedError) return;
    if (error instanceof FaultlineError) throw error;
    const [where, on] =
      process.files.vfs.mounts === undefined ? ['on node', 'local'] : ['in service', 'compose'];
    const who = `${process.name} ${where} ${this.#machine.name}`;
    if (error instanceof Unsupported)
      throw withAdvice(
        new BadInputError('not-simulated', `${who} cannot be simulated: ${error.message}`),
        `use --on ${on}`,
      );
    throw new FaultlineError('internal', `the simulator failed to run ${who}: ${messageOf(error)}`, error);
  }

  #takeRunnable(): Thread {
    const index = this.#random.int(this.#runnable.length);
    return index === this.#runnable.length - 1 ? this.#runnable.pop()! : this.#runnable.splice(index, 1)[0]!;
  }

  #schedule(): void {
    const { clock, incarnation } = this.#machine;
    if (this.#isScheduled || this.#runnable.length === 0 || !incarnation.alive) return;
    this.#isScheduled = true;
    clock.wakeAt(clock.after(0), this.#turn);
  }

  readonly #turn = (): void => {
    const { kernel, incarnation, clock } = this.#machine;
    const { shared, host } = this.#machine;
    this.#check.that(shared.runningThread === undefined, 'one thread runs at a time');
    this.#check.that(!incarnation.paused, 'no thread of a paused node runs');
    const thread = this.#takeRunnable();
    shared.runningThread = thread;
    kernel.world.actions?.operations.onThread(thread);
    this.running = thread;
    shared.calls?.onTurn();
    const startNs = clock.monotonicNs;
    this.#callsLeft = 1 + this.#random.int(CALLS_PER_TURN_MAX);
    host.disableCounter();
    kernel.world.onNativeEnd = host.enableCounter;
    try {
      if (thread.isRunnable) this.#dispatcher.retry(thread);
      // A call that the real kernel runs must take effect before another thread does anything.
      while (thread.isRunnable && (this.#callsLeft-- > 0 || thread.isPassing)) this.#dispatcher.run(thread);
    } catch (error) {
      this.#onError(thread.process, error);
    } finally {
      shared.runningThread = undefined;
    }
    this.#check.that(clock.monotonicNs >= startNs, "a node's monotonic clock never goes back");
    if (thread.isRunnable) this.add(thread);
    thread.cpu.advance(clock.monotonicNs - startNs);
    thread.process.cpu.advance(clock.monotonicNs - startNs);
    kernel.world.trace.add(kernel.world.nowNs, KIND.log, incarnation.machine.index, this.#digest);
    this.#isScheduled = false;
    this.#schedule();
  };
}
