/**
 * Stops a thread on either side of a system call, as a scheduler may. The call itself is unchanged, and a
 * signal waits until the thread continues.
 */
import { type CallSite, STALLED_CALLS } from '../../../core/faults/thread-stall.ts';
import type { CallWatch } from '../../program-runtime.ts';
import { PROT } from '../abi/constants.ts';
import { nameOfCall, numberOfCall } from '../abi/system-calls.ts';
import { REGISTER } from '../tracer/registers.ts';
import { CallSites } from './call-sites.ts';
import type { Thread } from './thread.ts';

const CALLS: ReadonlySet<number> = new Set(STALLED_CALLS.map(numberOfCall));
const MMAP = numberOfCall('mmap');
const ARGUMENT_INDICES = [0, 1, 2, 3, 4, 5] as const;

export class Stalls {
  readonly #watch: CallWatch;
  readonly #sites = new CallSites();
  /** The site of the call that each thread is in. */
  readonly #current = new WeakMap<Thread, CallSite | undefined>();

  constructor(watch: CallWatch) {
    this.#watch = watch;
  }

  /** The thread has reached a call. Returns true if it is now stalled before that call. */
  onCall(thread: Thread): boolean {
    const { process, tracee } = thread;
    const { incarnation } = process.machine;
    const call = tracee.registers.get(REGISTER.call) | 0;
    const isWatched = CALLS.has(call) && process.isOfServer && this.#watch.isWatched(incarnation);
    const site = isWatched ? this.#sites.siteOf(thread, call) : undefined;
    if (call === MMAP && (tracee.registers.argument(2) & PROT.EXEC) !== 0) this.#sites.forget(process.space);
    this.#current.set(thread, site);
    if (site === undefined) return false;
    this.#watch.onCall(site);
    return this.#stallIfDue(thread, site, 'before');
  }

  /**
   * A thread does not stop after a call that the real kernel runs. If a stall is due there, this method makes
   * the call in its place, and returns the result.
   */
  resultOfPassedCall(thread: Thread): number | undefined {
    const site = this.#current.get(thread);
    const { incarnation } = thread.process.machine;
    if (site === undefined || !this.#watch.dueStall(incarnation, site, 'after')) return undefined;
    const { registers } = thread.tracee;
    return thread.inject(nameOfCall(thread.call), ...ARGUMENT_INDICES.map((i) => registers.argument(i)));
  }

  /** The thread's call has its result. */
  onResult(thread: Thread): void {
    const site = this.#current.get(thread);
    if (site !== undefined) this.#stallIfDue(thread, site, 'after');
  }

  #stallIfDue(thread: Thread, site: CallSite, when: 'before' | 'after'): boolean {
    const begin = this.#watch.dueStall(thread.process.machine.incarnation, site, when);
    begin?.(thread.stall());
    return begin !== undefined;
  }
}
