/**
 * The signals of a guest process. A signal is queued in the real kernel too, which builds the handler's
 * frame. Its receiver is stopped at that moment, so it arrives at an exact point: when the thread resumes, or
 * when it unblocks the signal.
 */
import { defaultAction, signalName } from '../../../sim/kernel/signals.ts';
import { USER_ID } from '../../../sim/kernel/task.ts';
import { SENT_BY, SIG, SIGSET_BYTES } from '../abi/constants.ts';
import { ints, longs, padded, readLong } from '../abi/words.ts';
import { PTRACE } from '../tracer/tracee.ts';
import { Notifier, unsupported } from './outcome.ts';
import type { GuestProcess } from './process.ts';
import type { Thread } from './thread.ts';

export const SIGINFO_BYTES = 128;
export const SIGACTION_BYTES = 32;
const HANDLER = { DEFAULT: 0, IGNORE: 1 } as const;
const SA = { NOCLDWAIT: 0x2, RESTART: 0x1000_0000, RESETHAND: 0x8000_0000 } as const;
/** SIGILL, SIGTRAP, SIGBUS, SIGFPE and SIGSEGV, which the CPU raises. */
const FAULTS: readonly number[] = [4, 5, 7, 8, 11];
/** SIGSTOP, SIGTSTP, SIGTTIN and SIGTTOU. */
const STOPPING: readonly number[] = [19, 20, 21, 22];

/** The fields of `siginfo_t`. A timer has its id in `pid`, and `value` is a child's status too. */
export interface SignalInfo {
  readonly signal: number;
  readonly code: number;
  readonly pid?: number;
  readonly value?: Buffer;
}

export type PendingSignals = Map<number, SignalInfo>;

export function infoBytes({ signal, code, pid = 0, value = longs(0) }: SignalInfo): Buffer {
  const uid = code === SENT_BY.TIMER || code === SENT_BY.KERNEL ? 0 : USER_ID;
  return padded(SIGINFO_BYTES, ints(signal, 0, code, 0, pid, uid), value);
}

function isIn(set: bigint, signal: number): boolean {
  return ((set >> BigInt(signal - 1)) & 1n) === 1n;
}

export function setOf(signals: Iterable<number>): Buffer {
  const bytes = Buffer.alloc(SIGSET_BYTES);
  for (const signal of signals) bytes[(signal - 1) >> 3]! |= 1 << ((signal - 1) & 7);
  return bytes;
}

export class Signals {
  /** Notified whenever a signal becomes pending. */
  readonly arrivals = new Notifier();
  readonly #process: GuestProcess;
  /** Each is a `struct sigaction`. */
  readonly #actions = new Map<number, Buffer>();
  /** Sent to the process while all of its threads blocked them. */
  readonly #shared: PendingSignals = new Map();
  #mayHaveLostHandler = false;

  constructor(process: GuestProcess, parent?: Signals) {
    this.#process = process;
    if (parent === undefined) return;
    for (const [signal, action] of parent.#actions) this.#actions.set(signal, action);
    this.#mayHaveLostHandler = parent.#mayHaveLostHandler;
  }

  #handler(signal: number): number {
    const action = this.#actions.get(signal);
    return action === undefined ? HANDLER.DEFAULT : readLong(action, 0);
  }

  #hasFlag(signal: number, flag: number): boolean {
    return ((this.#actions.get(signal)?.readInt32LE(8) ?? 0) & flag) !== 0;
  }

  #isIgnored(signal: number): boolean {
    const handler = this.#handler(signal);
    return handler === HANDLER.DEFAULT
      ? defaultAction(signalName(signal)) === 'ignore'
      : handler === HANDLER.IGNORE;
  }

  restarts(signal: number): boolean {
    return this.#hasFlag(signal, SA.RESTART);
  }

  /** Whether an ended child stays until it is waited for. */
  get keepsZombies(): boolean {
    return this.#handler(SIG.CHLD) !== HANDLER.IGNORE && !this.#hasFlag(SIG.CHLD, SA.NOCLDWAIT);
  }

  setAction(signal: number, action: Buffer): void {
    this.#actions.set(signal, action);
    if (!this.#isIgnored(signal)) return;
    this.#shared.delete(signal);
    for (const { pending } of this.#process.threads) pending.delete(signal);
  }

  onExec(): void {
    for (const signal of this.#actions.keys())
      if (this.#handler(signal) !== HANDLER.IGNORE) this.#actions.delete(signal);
  }

  /** The real kernel drops the handler of a fault that the thread has blocked. */
  onHiddenFault(): void {
    this.#mayHaveLostHandler = true;
  }

  /** Without a thread, any that does not block it gets it. A real-time signal is pending at most once. */
  send(info: SignalInfo, thread?: Thread): void {
    const { signal } = info;
    const process = this.#process;
    if (!process.task.isAlive || signal === 0) return;
    if (signal === SIG.KILL) {
      process.end({ signal });
      return;
    }
    const candidates = thread === undefined ? process.threads : [thread];
    const unblocked = candidates.find((each) => !isIn(each.signalMask, signal));
    if (unblocked !== undefined && this.#isIgnored(signal)) return;
    if (STOPPING.includes(signal) && this.#handler(signal) === HANDLER.DEFAULT)
      unsupported(`it stops a process with ${signalName(signal)}`);
    const receiver = thread ?? unblocked;
    const pending = receiver?.pending ?? this.#shared;
    if (pending.has(signal)) return;
    pending.set(signal, info);
    const { host } = process.machine;
    if (receiver === undefined) host.call('kill', process.leader.id, signal);
    else host.call('tgkill', process.leader.id, receiver.tracee.id, signal);
    unblocked?.wake();
    this.arrivals.notify();
  }

  hasPending(thread: Thread): boolean {
    return thread.pending.size > 0 || this.#shared.size > 0;
  }

  /** In the order in which Linux takes them. */
  pendingOf(thread: Thread): number[] {
    const sorted = (pending: PendingSignals): number[] => [...pending.keys()].sort((a, b) => a - b);
    return [...sorted(thread.pending), ...sorted(this.#shared)];
  }

  /** A signal that interrupts a call of this thread, or 0. */
  deliverable(thread: Thread, waitMask?: bigint): number {
    if (!this.hasPending(thread)) return 0;
    const mask = waitMask ?? thread.tracee.signalMask;
    return this.pendingOf(thread).find((signal) => !isIn(mask, signal) && !this.#isIgnored(signal)) ?? 0;
  }

  firstIn(thread: Thread, set: bigint): number | undefined {
    return this.hasPending(thread) ? this.pendingOf(thread).find((signal) => isIn(set, signal)) : undefined;
  }

  /** Accepts a pending signal without its handler, as `sigwait` does. The thread must be the current one. */
  take(thread: Thread, set: bigint): SignalInfo | undefined {
    const signal = this.firstIn(thread, set);
    if (signal === undefined) return undefined;
    thread.inject('rt_sigtimedwait', setOf([signal]), 0, longs(0, 0), SIGSET_BYTES);
    return this.#dequeue(thread, signal);
  }

  #dequeue(thread: Thread, signal: number): SignalInfo | undefined {
    const pending = thread.pending.has(signal) ? thread.pending : this.#shared;
    const info = pending.get(signal);
    pending.delete(signal);
    return info;
  }

  /** The real kernel is about to deliver a signal. Returns that signal, or 0 to withhold it. */
  onStop(thread: Thread, signal: number): number {
    const info = this.#dequeue(thread, signal);
    // Any other comes from outside the simulator.
    if (info === undefined ? !FAULTS.includes(signal) : this.#isIgnored(signal)) return 0;
    const handler = this.#handler(signal);
    if (handler === HANDLER.DEFAULT || handler === HANDLER.IGNORE) {
      this.#process.end({ signal });
      return 0;
    }
    if (signal === SIG.SEGV && info === undefined && this.#mayHaveLostHandler) {
      this.#mayHaveLostHandler = false;
      // The instruction faults again.
      thread.inject('rt_sigaction', signal, this.#actions.get(signal)!, 0, SIGSET_BYTES);
      return 0;
    }
    this.#process.machine.scheduler.record(signal);
    if (info !== undefined) thread.tracee.request(PTRACE.SETSIGINFO, 0, infoBytes(info));
    if (this.#hasFlag(signal, SA.RESETHAND)) this.#actions.delete(signal);
    return signal;
  }
}
