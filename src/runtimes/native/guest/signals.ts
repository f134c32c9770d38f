/**
 * The signals of a guest process. A signal is queued in the real kernel too, which builds the handler's
 * frame. Its receiver is stopped at that moment, so it arrives at an exact point: when the thread resumes, or
 * when it unblocks the signal.
 */
import { readFileSync } from 'node:fs';
import { defaultAction, signalName } from '../../../sim/kernel/signals.ts';
import { SIG, SIGSET_BYTES } from '../abi/constants.ts';
import { ints, longs, padded, readLong } from '../abi/words.ts';
import { REGISTER } from '../tracer/registers.ts';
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
const FIRST_REAL_TIME = 32;

export interface Sender {
  readonly pid: number;
  /** The sender's real user. */
  readonly uid: number;
}

/** The fields of `siginfo_t`. A timer has its id in `pid`, and `value` is a child's status too. */
export interface SignalInfo extends Partial<Sender> {
  readonly signal: number;
  readonly code: number;
  /** No process of the container has sent it. */
  readonly isFromOutside?: boolean;
  readonly value?: Buffer;
  /** Of a timer: its further expiries while this signal was pending. */
  overruns?: number;
  readonly onTaken?: () => void;
}

/** Only real-time signals are pending more than once. */
export type PendingSignals = Map<number, SignalInfo[]>;

export function infoBytes(info: SignalInfo): Buffer {
  const { signal, code, pid = 0, overruns = 0, uid = overruns, value = longs(0) } = info;
  return padded(SIGINFO_BYTES, ints(signal, 0, code, 0, pid, uid), value);
}

function isIn(set: bigint, signal: number): boolean {
  return ((set >> BigInt(signal - 1)) & 1n) === 1n;
}

/** The real kernel drops the handler of a fault that it cannot deliver, such as one within that handler. */
function hasRealHandler({ tracee: { id } }: Thread, signal: number): boolean {
  const [, caught] = /^SigCgt:\s*(\w+)/m.exec(readFileSync(`/proc/${id}/status`, 'latin1'))!;
  return isIn(BigInt(`0x${caught}`), signal);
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

  /** Process 1 gets only the signals that it handles or waits for. */
  #isIgnored(signal: number): boolean {
    const isShielded = this.#process.isInit && signal !== SIG.STOP;
    return (isShielded && this.#handler(signal) === HANDLER.DEFAULT) || this.#hasNoEffect(signal);
  }

  #hasNoEffect(signal: number): boolean {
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
    if (!this.#hasNoEffect(signal)) return;
    this.#shared.delete(signal);
    for (const { pending } of this.#process.threads) pending.delete(signal);
  }

  onExec(): void {
    for (const signal of this.#actions.keys())
      if (this.#handler(signal) !== HANDLER.IGNORE) this.#actions.delete(signal);
  }

  /** An emulated instruction has faulted. If the thread had blocked `SIGSEGV`, the real action is lost. */
  onHiddenFault(): void {
    this.#mayHaveLostHandler = true;
  }

  /**
   * A breakpoint has trapped. If the thread had blocked or ignored `SIGTRAP`, the kernel has unblocked it
   * and reset its action. Only a lost handler proves a block; otherwise `SIGILL` shows that all were blocked.
   */
  onHiddenTrap(thread: Thread): void {
    const { tracee } = thread;
    const handler = this.#handler(SIG.TRAP);
    const hasHandler = handler !== HANDLER.DEFAULT && handler !== HANDLER.IGNORE;
    if (hasHandler && hasRealHandler(thread, SIG.TRAP)) return;
    const mask = tracee.signalMask;
    if (hasHandler || isIn(mask, SIG.ILL)) tracee.signalMask = mask | setOf([SIG.TRAP]).readBigUInt64LE();
    if (handler !== HANDLER.DEFAULT)
      thread.inject('rt_sigaction', SIG.TRAP, this.#actions.get(SIG.TRAP)!, 0, SIGSET_BYTES);
  }

  /** Returns whether the action may have been lost. */
  restoreFaultAction(thread: Thread): boolean {
    const action = this.#mayHaveLostHandler ? this.#actions.get(SIG.SEGV) : undefined;
    this.#mayHaveLostHandler = false;
    if (action !== undefined) thread.inject('rt_sigaction', SIG.SEGV, action, 0, SIGSET_BYTES);
    return action !== undefined;
  }

  /** Without a thread, any that does not block it gets it. */
  send(info: SignalInfo, thread?: Thread): void {
    const { signal } = info;
    const process = this.#process;
    if (!process.task.isAlive || signal === 0) return;
    if ((signal === SIG.KILL || signal === SIG.STOP) && process.isInit && info.isFromOutside !== true) return;
    if (signal === SIG.KILL) {
      process.end({ signal });
      return;
    }
    const candidates = thread === undefined ? process.threads : [thread];
    const unblocked = candidates.find((each) => !isIn(each.signalMask, signal));
    if (unblocked !== undefined && this.#isIgnored(signal)) return;
    if (STOPPING.includes(signal) && this.#handler(signal) === HANDLER.DEFAULT && !this.#isIgnored(signal))
      unsupported(`it stops a process with ${signalName(signal)}`);
    const receiver = thread ?? unblocked;
    const pending = receiver?.pending ?? this.#shared;
    const queue = pending.get(signal) ?? [];
    if (queue.length > 0 && signal < FIRST_REAL_TIME) return;
    queue.push(info);
    pending.set(signal, queue);
    const { host } = process.machine;
    if (receiver === undefined) host.call('kill', process.leader.id, signal);
    else host.call('tgkill', process.leader.id, receiver.tracee.id, signal);
    unblocked?.wake();
    this.arrivals.notify();
  }

  get sharedPending(): number[] {
    return [...this.#shared.keys()];
  }

  /** The signals for which the program has set this action. */
  withAction(action: 'ignore' | 'catch'): number[] {
    const matches = (handler: number): boolean =>
      handler !== HANDLER.DEFAULT && (handler === HANDLER.IGNORE) === (action === 'ignore');
    return [...this.#actions.keys()].filter((signal) => matches(this.#handler(signal)));
  }

  isPending(info: SignalInfo): boolean {
    const all = [this.#shared, ...this.#process.threads.map(({ pending }) => pending)];
    return all.some((pending) => pending.get(info.signal)?.includes(info));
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
    const queue = pending.get(signal);
    const info = queue?.shift();
    if (queue?.length === 0) pending.delete(signal);
    info?.onTaken?.();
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
    if (FAULTS.includes(signal) && !hasRealHandler(thread, signal)) {
      // It resumes from the injected call, and must not repeat its own.
      thread.tracee.registers.set(REGISTER.call, -1);
      if (signal !== SIG.SEGV || !this.restoreFaultAction(thread)) this.#process.end({ signal });
      // Otherwise the instruction faults again.
      else if (info !== undefined) this.send(info, thread);
      return 0;
    }
    this.#process.machine.scheduler.record(signal);
    if (info !== undefined) thread.tracee.request(PTRACE.SETSIGINFO, 0, infoBytes(info));
    if (this.#hasFlag(signal, SA.RESETHAND)) this.#actions.delete(signal);
    return signal;
  }
}
