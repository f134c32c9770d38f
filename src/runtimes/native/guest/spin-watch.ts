/** Runs a thread to its next stop. If that takes long, it interrupts the thread to see whether it spins. */
import { mix32 } from '../../../core/random.ts';
import { SIG } from '../abi/constants.ts';
import { REGISTER } from '../tracer/registers.ts';
import { type ProbeResult, probeForSpin } from '../tracer/spin-probe.ts';
import { STOP } from '../tracer/tracee.ts';
import type { GuestLimits } from './limits.ts';
import type { Thread } from './thread.ts';

/** A thread that has run for one tick may only just have been resumed. */
const FIRST_PROBE_TICK = 2;
/** The interval between probes grows with the computation, so that they add little to it. */
const PROBE_GROWTH = 1.5;
/** Each probe looks for a longer loop than the one before it, because a single step takes microseconds. */
const LOOP_INSTRUCTIONS = { first: 100, growth: 3, max: 3000 } as const;

export class SpinWatch {
  readonly #limits: GuestLimits;
  #thread: Thread | undefined;
  #ticks = 0;
  #probeTick = 0;
  #instructionsMax = 0;
  #isInterrupting = false;

  constructor(limits: GuestLimits) {
    this.#limits = limits;
  }

  /** Returns the status of the stop, unless the thread waits in a loop for another thread. */
  resume(thread: Thread, signal: number): number | 'spins' {
    this.#thread = thread;
    this.#ticks = 0;
    this.#probeTick = FIRST_PROBE_TICK;
    this.#instructionsMax = LOOP_INSTRUCTIONS.first;
    const mayStillSpin = thread.spinCount > 0 && signal === 0 && !isAlone(thread);
    let result = mayStillSpin ? this.#probe(thread) : this.#runUntilProbe(thread, signal);
    while (result === 'computes') result = this.#runUntilProbe(thread, 0);
    // A trap may be a breakpoint for coverage, which must not change the run.
    if (result !== STOP.trap) thread.spinCount = result === 'spins' ? thread.spinCount + 1 : 0;
    if (result === 'spins') thread.tracee.host.shortenTicks();
    return result;
  }

  #runUntilProbe(thread: Thread, signal: number): ProbeResult {
    const { tracee } = thread;
    const status = tracee.resume(signal, this.#onTick);
    const wasInterrupting = this.#isInterrupting;
    this.#isInterrupting = false;
    if (status === STOP.interrupted)
      return tracee.registers.get(REGISTER.call) >= 0 || isAlone(thread) ? 'computes' : this.#probe(thread);
    // The interruption came too late. An injected call consumes it, so that it cannot disturb a real call.
    if (wasInterrupting && status === STOP.call) thread.inject('getpid');
    return status;
  }

  #probe({ tracee, spinCount }: Thread): ProbeResult {
    // A thread that always stopped at the same point might always hold the lock that another one needs.
    const offset = mix32(spinCount) >>> 0;
    const result = probeForSpin(tracee, { instructionsMax: this.#instructionsMax, offset });
    this.#instructionsMax = Math.min(this.#instructionsMax * LOOP_INSTRUCTIONS.growth, LOOP_INSTRUCTIONS.max);
    return result;
  }

  readonly #onTick = (): void => {
    const thread = this.#thread!;
    this.#limits.onTick(thread);
    if (++this.#ticks < this.#probeTick || isAlone(thread)) return;
    this.#probeTick = this.#ticks * PROBE_GROWTH;
    this.#isInterrupting = true;
    thread.tracee.host.call('tgkill', thread.process.leader.id, thread.tracee.id, SIG.STOP);
  };
}

/** No other thread could end a loop of this one. */
function isAlone({ process }: Thread): boolean {
  return process.threads.length === 1 && process.machine.processes.size === 1;
}
