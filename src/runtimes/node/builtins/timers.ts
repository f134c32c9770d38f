/** `node:timers` and `node:timers/promises` in virtual time. */
import type * as Timers from 'node:timers';
import { promisify } from 'node:util';
import type { SimEvent } from '../../../sim/event-queue.ts';
import type { Handle, NodeHost } from '../host.ts';
import { share } from '../shared-objects.ts';

type Callback = (...args: unknown[]) => void;

const DELAY_MS_MAX = 2 ** 31 - 1;
/**
 * An immediate that was set by another is due this much later than its predecessor was, up to a millisecond,
 * so that a program that polls with `setImmediate` lets virtual time pass.
 */
const IMMEDIATE_STEP_NS = 100;
const IMMEDIATE_NS_MAX = 1_000_000;

/** What the timers of one program share. */
interface TimerState {
  readonly host: NodeHost;
  /** Timers that were converted to a number, by which they can be cleared. */
  readonly byId: Map<number, Timeout>;
  lastId: number;
  /** The timer whose callback is running. */
  running: Timeout | null;
  /** The length of the chain of immediates that is running; 0 outside one. */
  chain: number;
  chainAtNs: number;
  lastImmediateNs: number;
}

/** The program's own time, which is ahead of the world's while it is blocked. */
function nowNsOf(host: NodeHost): number {
  return Math.max(host.world.nowNs, host.busyUntilNs);
}

class Timeout {
  readonly #state: TimerState;
  readonly #fire: () => void;
  readonly #delayMs: number;
  readonly #repeats: boolean;
  #event: SimEvent | null = null;
  #handle: Handle | null = null;
  #hasRef = true;
  #isCleared = false;
  #id = 0;
  /** While its callback runs, an interval's next due time. */
  #nextNs = 0;

  constructor(state: TimerState, fire: () => void, delay: unknown, repeats: boolean) {
    const delayMs = Number(delay);
    this.#state = state;
    this.#fire = fire;
    this.#delayMs = delayMs >= 1 && delayMs <= DELAY_MS_MAX ? Math.trunc(delayMs) : 1;
    this.#repeats = repeats;
    if (delayMs > DELAY_MS_MAX) {
      const message = `${delayMs} does not fit into a 32-bit signed integer.\nTimeout duration was set to 1.`;
      state.host.builtin<NodeJS.Process>('process').emitWarning(message, 'TimeoutOverflowWarning');
    }
    this.refresh();
  }

  refresh(): this {
    if (this.#isCleared) return this;
    const { host, running } = this.#state;
    this.#handle ??= host.handle();
    if (!this.#hasRef) this.#handle.unref();
    const dueNs = this.#dueNs();
    if (running !== null && running.#delayMs === this.#delayMs) running.#nextNs = dueNs;
    this.#schedule(dueNs);
    return this;
  }

  #dueNs(): number {
    const { host } = this.#state;
    return nowNsOf(host) + host.process.machine.clock.toTrueNs(this.#delayMs);
  }

  #schedule(dueNs: number): void {
    const { host } = this.#state;
    this.#event?.cancel();
    this.#event = host.later(Math.max(0, dueNs - nowNsOf(host)), () => this.#onDue(), this.#delayMs);
  }

  #onDue(): void {
    const state = this.#state;
    state.host.pollRace.beforePoll();
    this.#event = null;
    // As in Node, the period counts from now, but timers of the same length that the callback sets come
    // first.
    this.#nextNs = this.#dueNs();
    state.running = this;
    try {
      this.#fire();
    } finally {
      state.running = null;
      if (this.#repeats && !this.#isCleared) this.#schedule(this.#nextNs);
      else if (this.#event === null) this.#release();
    }
  }

  #release(): void {
    this.#event?.cancel();
    this.#handle?.close();
    this.#handle = null;
    this.#state.byId.delete(this.#id);
  }

  close(): this {
    this.#isCleared = true;
    this.#release();
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    this.#handle?.ref();
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    this.#handle?.unref();
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  /** Private in Node, but libraries read it, as they do `_idleTimeout`. */
  get _destroyed(): boolean {
    return this.#handle === null;
  }

  get _idleTimeout(): number {
    return this.#isCleared ? -1 : this.#delayMs;
  }

  [Symbol.toPrimitive](): number {
    this.#id ||= ++this.#state.lastId;
    if (this.#handle !== null) this.#state.byId.set(this.#id, this);
    return this.#id;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

class Immediate {
  readonly #event: SimEvent;
  readonly #handle: Handle;

  constructor(state: TimerState, fire: () => void) {
    const { host } = state;
    const { nowNs } = host.world;
    const chain = state.chainAtNs === nowNs ? state.chain + 1 : 1;
    const dueNs = Math.max(
      nowNs + Math.min(chain * IMMEDIATE_STEP_NS, IMMEDIATE_NS_MAX),
      state.lastImmediateNs,
    );
    state.lastImmediateNs = dueNs;
    host.pollRace.onImmediate();
    this.#handle = host.handle();
    this.#event = host.later(dueNs - nowNs, () => {
      host.pollRace.beforePoll();
      [state.chain, state.chainAtNs] = [chain, host.world.nowNs];
      this.#handle.close();
      fire();
    });
  }

  ref(): this {
    this.#handle.ref();
    return this;
  }

  unref(): this {
    this.#handle.unref();
    return this;
  }

  hasRef(): boolean {
    return this.#handle.isReferenced;
  }

  [Symbol.dispose](): void {
    this.#event.cancel();
    this.#handle.close();
  }
}

export function checkCallback(callback: unknown): void {
  if (typeof callback === 'function') return;
  const message = `The "callback" argument must be of type function. Received ${typeof callback}`;
  throw Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_TYPE' });
}

function timers(host: NodeHost): object {
  for (const each of [Timeout, Immediate]) share(each.name, each);
  const state: TimerState = {
    host,
    byId: new Map(),
    lastId: 0,
    running: null,
    chain: 0,
    chainAtNs: -1,
    lastImmediateNs: 0,
  };
  const setting =
    (repeats: boolean) =>
    (callback: Callback, delay?: unknown, ...args: unknown[]): Timeout => {
      checkCallback(callback);
      const timer: Timeout = new Timeout(state, () => callback.apply(timer, args), delay, repeats);
      return timer;
    };
  const setImmediate = (callback: Callback, ...args: unknown[]): Immediate => {
    checkCallback(callback);
    const immediate: Immediate = new Immediate(state, () => callback.apply(immediate, args));
    return immediate;
  };
  const clear = (timer: unknown): void => {
    if (timer instanceof Timeout) timer.close();
    else if (typeof timer !== 'object') state.byId.get(Number(timer))?.close();
  };
  const promises = () => host.builtin<Record<string, unknown>>('timers/promises');
  const promisified = <T extends object>(fn: T, name: string): T =>
    Object.defineProperty(fn, promisify.custom, { get: () => promises()[name] });
  return {
    setTimeout: promisified(setting(false), 'setTimeout'),
    setInterval: setting(true),
    setImmediate: promisified(setImmediate, 'setImmediate'),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: (immediate: unknown) =>
      void (immediate instanceof Immediate && immediate[Symbol.dispose]()),
    get promises() {
      return promises();
    },
  };
}

interface WaitOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

function abortError({ reason }: AbortSignal): Error {
  const error = new Error('The operation was aborted', { cause: reason });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}

function wait<T>(
  set: (fire: () => void) => Disposable & { unref(): unknown },
  value: T,
  options: WaitOptions,
) {
  const { signal, ref = true } = options;
  return new Promise<T>((resolve, reject) => {
    if (signal?.aborted) throw abortError(signal);
    const onAbort = (): void => {
      timer[Symbol.dispose]();
      reject(abortError(signal!));
    };
    const timer = set(() => {
      signal?.removeEventListener('abort', onAbort);
      resolve(value);
    });
    if (!ref) timer.unref();
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

function timerPromises(host: NodeHost): object {
  // Copied, because these stay the same when a program replaces the callback versions.
  const { setTimeout, setImmediate } = host.builtin<typeof Timers>('timers');
  const sleep = <T>(delayMs?: number, value?: T, options: WaitOptions = {}) =>
    wait((fire) => setTimeout(fire, delayMs), value, options);
  const immediate = <T>(value?: T, options: WaitOptions = {}) => wait(setImmediate, value, options);
  return {
    setTimeout: sleep,
    setImmediate: immediate,
    async *setInterval<T>(delayMs?: number, value?: T, options: WaitOptions = {}) {
      const { clock } = host.process.machine;
      const nowMs = () => clock.monotonicMs(host.world.nowNs);
      for (let dueMs = nowMs() + (delayMs ?? 1); ; dueMs += delayMs ?? 1)
        yield await sleep(Math.ceil(dueMs - nowMs() - 1e-3), value, options);
    },
    scheduler: {
      wait: (delayMs: number, options?: WaitOptions) => sleep(delayMs, undefined, options),
      yield: () => immediate(),
    },
  };
}

export const TIMER_MODULES = { timers, 'timers/promises': timerPromises } as const;
