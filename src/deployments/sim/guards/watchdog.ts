/**
 * Ends a simulated run whose virtual time stands still: a handler that never returns, an endless chain of
 * microtasks, or a promise that never settles. It also ends one whose virtual time crawls.
 */
import { MessageChannel } from 'node:worker_threads';
import { BadInputError } from '../../../core/errors.ts';
import { HangError } from '../../../core/hang-error.ts';
import { captureStack } from '../../../core/stack.ts';
import { isDebugged, STALL_PROBE_MS, StallMonitor } from '../../../env/real/stall-monitor.ts';
import { HeapGuard } from './heap-guard.ts';
import { PaceGuard, SLOW_TIMEOUT_S, SLOW_TIMEOUT_VARIABLE } from './pace-guard.ts';
import { runQueue } from './run-queue.ts';

/** Default CPU time for which virtual time may stand still. */
export const HANG_TIMEOUT_S = 10;
const TIMEOUT_VARIABLE = 'FAULTLINE_HANG_TIMEOUT';
const FRAMES_MAX = 12;
const SAMPLES_MAX = 20;
/** A process that uses less CPU time per probe is waiting, and not merely short of a core. */
const IDLE_CPU_MS_MAX = STALL_PROBE_MS / 25;
/** On an overloaded machine, a busy thread gets even less. But it then waits this long for a core. */
const STARVED_MS_MIN = STALL_PROBE_MS / 2;
/** The frames of the probe end with the first; those of the simulator start with the second. */
const PROBE_FRAME = /^<anonymous>:\d+:\d+$/;
const SIMULATOR_FRAME = /[\\/](sim[\\/]world|deployments[\\/]sim[\\/]time)\.[jt]s|node:internal/;

/** The watchdog whose run last executed code. Several runs may share a process. */
let active: Watchdog | null = null;
/** The same, but kept between slices. The process' CPU time is charged to this one. */
let latest: Watchdog | null = null;

export interface Watched {
  /** Grows as long as the run makes progress. */
  steps(): number;
  nowNs(): number;
  /** True if the run may be slow for reasons other than its target's handlers. */
  mayBeSlow?(): boolean;
  /** The node or client whose handler is running. */
  actor(): string | null;
  /** Stands in for the `finally` blocks that termination skips. */
  onTerminate(): void;
  onHang(error: HangError): void;
}

export class Watchdog {
  readonly #watched: Watched;
  readonly #timeoutS = timeoutS(TIMEOUT_VARIABLE, HANG_TIMEOUT_S);
  readonly #channel = new MessageChannel();
  readonly #timer: NodeJS.Timeout;
  readonly #unsubscribe: () => void;
  readonly #heap = new HeapGuard();
  readonly #pace: PaceGuard;
  #isTooSlow = false;
  #steps = -1;
  #standstillMs = 0;
  #cpuMs = 0;
  #queuedMs = runQueue.waitedMs();
  /** The stacks seen during the standstill, the latest first. V8 formats one only when it is read. */
  #samples: readonly Error[] = [];
  #hang: HangError | null = null;

  constructor(watched: Watched) {
    this.#watched = watched;
    this.#pace = new PaceGuard(timeoutS(SLOW_TIMEOUT_VARIABLE, SLOW_TIMEOUT_S), watched.nowNs());
    this.#timer = setInterval(() => this.#onTick(), STALL_PROBE_MS);
    this.#unsubscribe = StallMonitor.shared().onStall((cause) => this.#onStall(cause === 'stall'));
  }

  /**
   * Runs `slice` in a callback of its own, so that terminating it abandons nothing else. It stays watched,
   * with the microtasks that it starts, until `release`.
   */
  run(slice: () => void): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#channel.port1.once('message', () => {
        active = this;
        latest = this;
        try {
          resolve(slice());
        } catch (thrown) {
          reject(thrown);
        }
      });
      this.#channel.port2.postMessage(null);
    });
  }

  /** If so, the slice should end after the current event. */
  get isTooSlow(): boolean {
    return this.#isTooSlow;
  }

  /** Throws if a microtask of the slice had to be terminated, or the run is too slow. */
  release(): void {
    this.#deactivate();
    if (this.#hang !== null) throw this.#hang;
    if (this.#isTooSlow) throw this.#pace.error(this.#watched.nowNs());
  }

  stop(): void {
    this.#deactivate();
    if (latest === this) latest = null;
    this.#unsubscribe();
    clearInterval(this.#timer);
    this.#channel.port1.close();
  }

  #deactivate(): void {
    if (active === this) active = null;
  }

  /** The event loop is running. */
  #onTick(): void {
    if (this.#hang === null && this.#isOverdue())
      this.#hang = this.#error(`a promise did not settle ${this.#inTime}`, []);
    if (this.#hang !== null) this.#watched.onHang(this.#hang);
  }

  /**
   * The event loop is blocked, and this runs on top of the blocked code. Unless it ends that code, it must
   * leave no trace in what Node and V8 share: it parses no URL, runs no regular expression, formats no stack.
   */
  #onStall(isRegular: boolean): void {
    if (active !== this) return;
    const isOverdue = isRegular && this.#isOverdue();
    const bytes = this.#heap.exhaustedBytes(this.#watched.steps());
    this.#samples = [captureStack(2 * FRAMES_MAX), ...this.#samples].slice(0, SAMPLES_MAX);
    if ((!isOverdue && bytes === undefined) || isDebugged() || !StallMonitor.shared().canTerminate()) return;
    // Between two microtasks there is no stack, so the last one that was seen is used.
    const frames = this.#samples.map(blockedFrames).find((each) => each.length > 0) ?? [];
    const actor = this.#watched.actor();
    const what = actor === null ? 'its code did not yield' : `a handler of ${actor} did not return`;
    const limit =
      bytes === undefined ? this.#inTime : `and is exhausting the heap (${Math.round(bytes / 2 ** 20)} MiB)`;
    this.#hang = this.#error(`${what} ${limit}`, frames);
    this.#deactivate();
    this.#watched.onTerminate();
    StallMonitor.shared().terminateBlockedCode();
  }

  /** Called once per probe interval. */
  #isOverdue(): boolean {
    const steps = this.#watched.steps();
    const { user, system } = process.cpuUsage();
    const usedMs = (user + system) / 1000 - this.#cpuMs;
    this.#cpuMs += usedMs;
    const queuedMs = runQueue.waitedMs() - this.#queuedMs;
    this.#queuedMs += queuedMs;
    if (steps === this.#steps) this.#standstillMs += chargeMs(usedMs, queuedMs);
    else {
      [this.#steps, this.#standstillMs, this.#samples] = [steps, 0, []];
      this.#checkPace(Math.min(usedMs, STALL_PROBE_MS));
    }
    return this.#standstillMs >= this.#timeoutS * 1000 && !isDebugged();
  }

  #checkPace(cpuMs: number): void {
    if (latest !== this || this.#watched.mayBeSlow?.() === true) return;
    this.#isTooSlow ||= this.#pace.charge(cpuMs, this.#watched.nowNs()) && !isDebugged();
  }

  get #inTime(): string {
    return `within ${this.#timeoutS} s (${TIMEOUT_VARIABLE})`;
  }

  #error(what: string, frames: readonly string[]): HangError {
    const atNs = this.#watched.nowNs();
    const when = `the target hung at ${(atNs / 1e9).toFixed(3)} s of virtual time`;
    return new HangError(`${when}: ${what}`, atNs, frames);
  }
}

/**
 * What one probe interval counts for. A busy process is charged its CPU time, so that the verdict does not
 * depend on the machine's load. An idle one is charged the interval: no amount of CPU would end its wait.
 */
function chargeMs(cpuMs: number, queuedMs: number): number {
  const isIdle = cpuMs < IDLE_CPU_MS_MAX && queuedMs < STARVED_MS_MIN;
  return isIdle ? STALL_PROBE_MS : Math.min(cpuMs, STALL_PROBE_MS);
}

function timeoutS(variable: string, defaultS: number): number {
  const text = process.env[variable] ?? '';
  const seconds = text === '' ? defaultS : Number(text);
  if (seconds >= 1) return seconds;
  throw new BadInputError('bad-option', `${variable} must be a number of seconds, at least 1, not "${text}"`);
}

function blockedFrames({ stack = '' }: Error): string[] {
  const all = [...stack.matchAll(/^\s+at (.+)$/gm)].map(([, frame]) => frame!);
  const blocked = all.slice(all.findIndex((frame) => PROBE_FRAME.test(frame)) + 1);
  const end = blocked.findIndex((frame) => SIMULATOR_FRAME.test(frame));
  return blocked.slice(0, Math.min(end < 0 ? blocked.length : end, FRAMES_MAX));
}
