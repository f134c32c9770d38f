/**
 * Lets a nemesis, whose module belongs to the real process, await simulated things. Its code continues only
 * right after an event, and its promise callbacks run at once, so a replay takes the same steps. While it
 * runs, the global timers, clocks and `fetch` are those of the simulation.
 */
import { Socket } from 'node:net';
import type { Random } from '../../core/random.ts';
import { NS_PER_MS, type TaskOwner, type VirtualTask } from '../../core/time.ts';
import { Patches } from '../../runtimes/node/patches.ts';
import { Clock, Process } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';

/** Runs ticks and microtasks. It works only from a macrotask, which a slice is. */
const drain = (process as unknown as { _tickCallback: () => void })._tickCallback;

type Callback = (...args: never[]) => unknown;

export interface TaskHost {
  readonly world: SimWorld;
  /** Set if the nodes are servers. Its promise settles in an event. */
  readonly fetch: typeof fetch | undefined;
  afterEvent(task: () => void): void;
}

class VirtualTimer {
  readonly cancel: () => void;

  constructor(cancel: () => void) {
    this.cancel = cancel;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

export class SimTask implements VirtualTask {
  readonly owner: TaskOwner;
  readonly #host: TaskHost;
  readonly #patches = new Patches();
  #isPatched = false;
  /** The owner's code is running, and not faultline's. */
  #isInside = false;
  #isResuming = false;
  /** These are created when they are first needed, so that they change no other run. */
  #process: Process | undefined;
  #random: Random | undefined;

  constructor(host: TaskHost, owner: TaskOwner) {
    this.#host = host;
    this.owner = owner;
  }

  /** Whether code that hangs now is the owner's. A loop of promises may be in a fault at that moment. */
  get isRunning(): boolean {
    return this.#isInside || this.#isResuming;
  }

  enter<T>(code: () => T): T {
    if (this.#isPatched) return this.#withInside(true, code);
    this.#patch();
    try {
      return this.#withInside(true, code);
    } finally {
      this.restore();
    }
  }

  leave<T>(code: () => T): T {
    return this.#withInside(false, code);
  }

  resume(code: () => void, onIdle: () => void): void {
    this.#host.afterEvent(() => {
      this.enter(() => {
        this.#isResuming = true;
        code();
        drain();
      });
      onIdle();
    });
  }

  restore(): void {
    this.#patches.restore();
    this.#isPatched = this.#isResuming = this.#isInside = false;
  }

  #withInside<T>(isInside: boolean, code: () => T): T {
    const outer = this.#isInside;
    this.#isInside = isInside;
    try {
      return code();
    } finally {
      this.#isInside = outer;
    }
  }

  #patch(): void {
    const { world } = this.#host;
    const rejected = (what: string, advice: string) => (): never => {
      throw new Error(`${what} is not simulated for a nemesis; ${advice}`);
    };
    this.#isPatched = true;
    this.#replace(globalThis, 'setTimeout', (fn: (...args: unknown[]) => void, ms = 0, ...args: unknown[]) =>
      this.#after(ms, () => fn(...args)),
    );
    this.#replace(globalThis, 'clearTimeout', (timer?: VirtualTimer) => timer?.cancel?.());
    this.#replace(globalThis, 'fetch', (...args: Parameters<typeof fetch>) => this.#fetch(args));
    this.#replace(AbortSignal, 'timeout', (ms: number) => this.#timeoutSignal(ms));
    this.#replace(Date, 'now', () => Math.floor(Clock.EPOCH_MS + world.nowNs / NS_PER_MS));
    this.#replace(performance, 'now', () => world.nowNs / NS_PER_MS);
    this.#replace(Math, 'random', () => {
      this.#random ??= world.noise(this.#label);
      return this.#random.unit();
    });
    for (const name of ['setInterval', 'setImmediate'])
      this.#replace(globalThis, name, rejected(name, 'use setTimeout'));
    // A real connection to a node's address would leave this machine.
    this.#replace(
      Socket.prototype,
      'connect',
      rejected('a socket', 'use fetch, servers.exec or cluster.client'),
    );
  }

  #replace(holder: object, name: string, simulated: Callback): void {
    const outer = Reflect.get(holder, name) as Callback;
    const isInside = (): boolean => this.#isInside;
    this.#patches.set(holder, name, function (this: unknown, ...args: never[]) {
      return (isInside() ? simulated : outer).apply(this, args);
    });
  }

  get #label(): string {
    return `(nemesis ${this.owner.name})`;
  }

  #after(delayMs: number, fn: () => void): VirtualTimer {
    const { world } = this.#host;
    this.#process ??= new Process(world.addMachine(this.#label, this.#label, null));
    const resume = this.owner.wait();
    let isCancelled = false;
    // As in Node. A loop of timers without a delay would otherwise hold virtual time.
    const delayNs = Math.round((delayMs >= 1 ? delayMs : 1) * NS_PER_MS);
    const event = world.callLater(this.#process, delayNs, () => resume(() => isCancelled || fn()));
    return new VirtualTimer(() => {
      isCancelled = true;
      event.cancel();
      resume(() => {});
    });
  }

  #timeoutSignal(ms: number): AbortSignal {
    const controller = new AbortController();
    const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
    this.#after(ms, () => controller.abort(reason));
    return controller.signal;
  }

  #fetch(args: Parameters<typeof fetch>): Promise<Response> {
    const { fetch: simulated } = this.#host;
    if (simulated === undefined)
      throw new Error('the nodes of this target serve no HTTP; use cluster.client');
    const resume = this.owner.wait();
    return new Promise((resolve, reject) => {
      this.leave(() => simulated(...args)).then(
        (response) => resume(() => resolve(response)),
        (error: unknown) => resume(() => reject(error)),
      );
    });
  }
}
