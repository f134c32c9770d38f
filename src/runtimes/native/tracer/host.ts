/** What all guests of this thread share: the addon, a memory area, a CPU and a timer. */
import { getSystemErrorName } from 'node:util';
import { BadInputError } from '../../../core/errors.ts';
import { NS_PER_MS } from '../../../core/time.ts';
import { CLOCK, SIG, SIGSET_BYTES } from '../abi/constants.ts';
import { numberOfCall } from '../abi/system-calls.ts';
import { cString, ints, longs, padded } from '../abi/words.ts';
import { type Addon, loadAddon, type Word } from './addon.ts';
import { SharedArea } from './shared-area.ts';

/** A wait for a guest is interrupted this often, so that one which never stops is noticed. */
const TICK_MS = 250;
/** A program that has spun once will spin again: MySQL does so whenever it starts a thread. */
const SHORT_TICK_MS = 3;
/** A real-time signal that Node does not use. */
const TICK_SIGNAL = 60;
const SIGEV_THREAD_ID = 4;
const SIGEVENT_BYTES = 64;
const SIGACTION_BYTES = 32;
const SA_NOCLDSTOP = 1;
const CPU_SET_BYTES = 128;
const MFD_CLOEXEC = 1;
const PRCTL = numberOfCall('prctl');

/** The arguments of `prctl` that decide whether `rdtsc` faults in a thread. */
export const TSC = { SET: 26, ENABLE: 1, SIGSEGV: 2 } as const;

export const REFUSAL_ADVICE = '"faultline doctor" says how to enable them; or use --on local';

let shared: TracerHost | undefined;

export function hostRefuses(what: string, result: number): BadInputError {
  const code = result < 0 ? ` (${getSystemErrorName(result)})` : '';
  return new BadInputError(
    'no-capability',
    `native programs need ${what}, which this host refuses${code}; ${REFUSAL_ADVICE}`,
  );
}

export class TracerHost {
  readonly addon: Addon = loadAddon();
  readonly area: SharedArea;
  readonly #cpusBefore = Buffer.alloc(CPU_SET_BYTES);
  readonly #timer = ints(0);
  #guestCount = 0;
  #mayDisableCounter = false;

  static shared(): TracerHost {
    shared ??= new TracerHost();
    return shared;
  }

  private constructor() {
    this.area = new SharedArea(this.addon, this.memoryFile());
  }

  /** Makes a system call in this process. */
  call(name: string, ...words: readonly Word[]): number {
    return this.addon.systemCall(numberOfCall(name), ...words);
  }

  /** A file that exists only in memory. */
  memoryFile(): number {
    const fd = this.call('memfd_create', cString('faultline'), MFD_CLOEXEC);
    if (fd < 0) throw hostRefuses('memfd_create', fd);
    return fd;
  }

  /** Call before a guest process is created. */
  addGuest(): void {
    if (this.#guestCount++ > 0) return;
    this.#pin();
    this.#ignoreStopsOfChildren();
    this.addon.interruptOn(TICK_SIGNAL);
    this.#mayDisableCounter = this.addon.guardCounter() === 1;
    const event = padded(SIGEVENT_BYTES, longs(0), ints(TICK_SIGNAL, SIGEV_THREAD_ID, this.call('gettid')));
    this.call('timer_create', CLOCK.MONOTONIC, event, this.#timer);
    this.#tickEvery(TICK_MS);
  }

  /**
   * Call before a guest makes a series of calls, and `enableCounter` after it. `rdtsc` faults in guests, so
   * unless it also does here, Linux writes a control register at each switch between the two. Some
   * hypervisors intercept that write, which then costs more than the rest of a guest's stop.
   */
  disableCounter(): void {
    if (this.#mayDisableCounter) this.addon.systemCall(PRCTL, TSC.SET, TSC.SIGSEGV);
  }

  readonly enableCounter = (): void => void this.addon.systemCall(PRCTL, TSC.SET, TSC.ENABLE);

  /** The short ticks last until the last guest has ended. */
  shortenTicks(): void {
    this.#tickEvery(SHORT_TICK_MS);
  }

  #tickEvery(tickMs: number): void {
    const tickNs = tickMs * NS_PER_MS;
    this.call('timer_settime', this.#timer.readInt32LE(), 0, longs(0, tickNs, 0, tickNs));
  }

  removeGuest(): void {
    if (--this.#guestCount > 0) return;
    this.enableCounter();
    this.call('timer_delete', this.#timer.readInt32LE());
    this.call('sched_setaffinity', 0, CPU_SET_BYTES, this.#cpusBefore);
  }

  /** Guests inherit the CPU. Only one side runs at a time, and waking another CPU costs more than a call. */
  #pin(): void {
    const current = ints(0);
    this.call('sched_getaffinity', 0, CPU_SET_BYTES, this.#cpusBefore);
    this.call('getcpu', current);
    const cpu = current.readInt32LE();
    const only = Buffer.alloc(CPU_SET_BYTES);
    only[cpu >> 3] = 1 << (cpu & 7);
    this.call('sched_setaffinity', 0, CPU_SET_BYTES, only);
  }

  /** Otherwise Node's handler of SIGCHLD runs at every system call of a guest. */
  #ignoreStopsOfChildren(): void {
    const action = Buffer.alloc(SIGACTION_BYTES);
    this.call('rt_sigaction', SIG.CHLD, 0, action, SIGSET_BYTES);
    action[8]! |= SA_NOCLDSTOP;
    this.call('rt_sigaction', SIG.CHLD, action, 0, SIGSET_BYTES);
  }
}
