/**
 * One operating-system process that runs a Node program in the simulator: its event loop and its lifetime.
 */
import { AsyncResource } from 'node:async_hooks';
import type { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import type { Readable } from 'node:stream';
import { inspect } from 'node:util';
import { BadInputError } from '../../core/errors.ts';
import type { Caller } from '../../env/log-cause.ts';
import type { SimEvent } from '../../sim/event-queue.ts';
import { Description } from '../../sim/kernel/descriptors.ts';
import type { Entropy } from '../../sim/kernel/entropy.ts';
import type { Kernel } from '../../sim/kernel/kernel.ts';
import type { SignalAction } from '../../sim/kernel/signals.ts';
import type { EndCause, Task, TaskProgram } from '../../sim/kernel/task.ts';
import type { Process } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';
import type { ProgramExit } from '../program-runtime.ts';
import { createBuiltin } from './builtins.ts';
import type { CallStacks } from './call-stacks.ts';
import { CountedHandle } from './counted-handle.ts';
import { createGlobals } from './globals.ts';
import type { Handle } from './host.ts';
import { LaunchError, UnsupportedError } from './launch/node-command.ts';
import { startUp } from './launch/startup.ts';
import { Loader } from './loader/loader.ts';
import { PollRace } from './poll-race.ts';
import type { ProgramHost, ProgramSpec } from './program-host.ts';
import type { NodeRuntime } from './runtime.ts';
import type { Overlay } from './shared-objects.ts';
import { notSimulated, stackWithEmission } from './stack-trace.ts';
import { TimeZone } from './time-zone.ts';
import type { Tenant } from './turns.ts';

/** An event that reads the clock this often is waiting for it to advance. Each further read takes time. */
const CLOCK_READS_MAX = 1000;
const BUSY_READ_NS = 10_000;
/** Node's exit code for a top-level await that can never settle. */
const UNSETTLED_AWAIT = 13;
/** Node holds descriptors 3 to 16 for its event loop. */
const OWN_DESCRIPTORS = 14;
/** Node ignores the first, and starts its inspector on the second. */
const SIGNALS_IGNORED: readonly string[] = ['SIGPIPE', 'SIGUSR1'];

export class NodeProgram implements ProgramHost, TaskProgram, Tenant {
  readonly world: SimWorld;
  readonly process: Process;
  readonly kernel: Kernel;
  readonly task: Task;
  readonly pid: number;
  readonly entropy: Entropy;
  readonly spec: ProgramSpec;
  readonly pollRace: PollRace = new PollRace(this);
  readonly overlay: Overlay = [];
  readonly #runtime: NodeRuntime;
  readonly #builtins = new Map<string, object>();
  readonly #handles = { referenced: 0 };
  readonly #startedMs: number;
  /** Events that came due while the program was busy. */
  readonly #waiting: (() => void)[] = [];
  #globals: Record<PropertyKey, unknown> | undefined;
  #loader: Loader | undefined;
  #busyUntilNs = 0;
  #clockReads = 0;
  #hasAsyncContext = false;
  #isLoading = true;
  #isExiting = false;
  #exit: ProgramExit | null = null;
  mayCreateGlobals = false;
  timeZone: TimeZone = TimeZone.UTC;

  constructor(runtime: NodeRuntime, process: Process, spec: ProgramSpec) {
    this.#runtime = runtime;
    this.world = runtime.world;
    this.process = process;
    this.kernel = runtime.kernel;
    this.task = runtime.kernel.spawn(process, this, spec.cwd);
    for (let i = 0; i < OWN_DESCRIPTORS; i++) this.task.descriptors.install(new Description());
    this.pid = this.task.pid;
    this.entropy = this.task.entropy;
    this.spec = spec;
    this.#startedMs = this.process.machine.clock.monotonicMs(this.world.nowNs);
    if (spec.isEmbedded === true) this.handle();
    else this.later(0, () => this.#main());
  }

  get isAlive(): boolean {
    return this.task.isAlive;
  }

  get globals(): Record<PropertyKey, unknown> {
    this.#globals ??= createGlobals(this, {
      onReplace: () => this.loader.rebindGlobals(),
      onDefine: (name) => this.#runtime.turns.exposeGlobal(name),
    });
    return this.#globals;
  }

  get loader(): Loader {
    const { sources, turns, coverage } = this.#runtime;
    this.#loader ??= new Loader({
      host: this,
      sources,
      probeArguments: (sites) => coverage.argumentsFor(sites, this.spec.isEmbedded !== true),
      onEvaluate: ({ mayCreateGlobals, assignments }) => {
        this.mayCreateGlobals ||= mayCreateGlobals;
        turns.watchSharedObjects(assignments);
      },
    });
    return this.#loader;
  }

  /** What its script exports; undefined unless that has been evaluated and the program is running. */
  get exports(): unknown {
    return this.isAlive && !this.#isLoading ? this.loader.mainExports : undefined;
  }

  /**
   * Delivers data to standard input, or with null ends it. Call it from an event of this program's process.
   */
  writeStdin(data: string | Uint8Array | null): void {
    this.enter(() => this.builtin<{ stdin: Readable }>('process').stdin.push(data));
  }

  // ---- the event loop ---------------------------------------------------------------------------

  get isRunning(): boolean {
    return this.#runtime.turns.current === this;
  }

  get callStacks(): CallStacks | undefined {
    return this.#runtime.turns.callStacks;
  }

  later(delayNs: number, fn: () => void, caller?: Caller): SimEvent {
    const bound = this.inContext(fn);
    const busyNs = this.#nowNs() - this.world.nowNs;
    const event = this.world.callLater(this.process, busyNs + delayNs, () => this.enter(run), caller);
    // It may be cancelled while it waits for the program.
    const stacks = this.callStacks;
    const stack = stacks !== undefined && this.isRunning ? stacks.current() : undefined;
    const run = () => {
      if (stack !== undefined) stacks!.inherited = stack;
      if (event.payload !== null) bound();
      if (stack !== undefined) stacks!.inherited = [];
    };
    if (!this.isAlive) event.cancel();
    return event;
  }

  inContext(fn: () => void): () => void {
    return this.#hasAsyncContext && this.#runtime.turns.current === this ? AsyncResource.bind(fn) : fn;
  }

  enter(fn: () => void): void {
    if (!this.isAlive) return;
    if (this.#runtime.turns.current === this) fn();
    else if (this.#waiting.length === 0 && this.#busyUntilNs <= this.world.nowNs) this.#turn(fn);
    else {
      this.world.actions?.operations.save(fn);
      if (this.#waiting.push(fn) === 1) this.#resumeWhenIdle();
    }
  }

  #resumeWhenIdle(): void {
    this.world.callLater(this.process, this.#nowNs() - this.world.nowNs, () => {
      if (!this.isAlive) return;
      this.world.actions?.operations.restore(this.#waiting[0]!);
      this.#turn(this.#waiting[0]!);
      this.#waiting.shift();
      if (this.#waiting.length > 0 && this.isAlive) this.#resumeWhenIdle();
    });
  }

  #turn(fn: () => void): void {
    const { turns } = this.#runtime;
    this.#clockReads = 0;
    turns.run(this, fn);
    const isIdle = () => this.isAlive && this.#handles.referenced === 0 && this.#waiting.length <= 1;
    if (isIdle()) turns.run(this, () => this.#emitter.emit('beforeExit', this.#exitCode(0)));
    if (isIdle()) turns.run(this, () => this.exit(this.#exitCode(this.#isLoading ? UNSETTLED_AWAIT : 0)));
    const exit = this.#exit;
    this.#exit = null;
    if (exit !== null) this.spec.onExit(exit);
  }

  afterTurn(): void {
    this.pollRace.afterTurn();
    this.#checkAddons();
  }

  #checkAddons(): void {
    const addon = this.#loader?.addons.fatal;
    if (addon !== undefined) this.rejectAtLimit(addon);
  }

  guarded(fn: () => void): void {
    if (!this.isAlive) return;
    try {
      fn();
    } catch (thrown) {
      this.#onUncaught(thrown, 'uncaughtException');
    }
  }

  propagateAsyncContext(): void {
    this.#hasAsyncContext = true;
  }

  handle(): Handle {
    return new CountedHandle(this.#handles);
  }

  // ---- time -------------------------------------------------------------------------------------

  block(durationNs: number): void {
    this.#busyUntilNs = this.#nowNs() + Math.ceil(durationNs);
  }

  get busyUntilNs(): number {
    return this.#busyUntilNs;
  }

  setTimeZone(name: string | undefined): void {
    const zone = TimeZone.of(name) ?? this.unsupported(`the time zone ${JSON.stringify(name)}`);
    if (zone === this.timeZone) return;
    this.timeZone = zone;
    this.#runtime.turns.watchSharedObjects();
    Object.assign(Date.prototype, zone.dateMethods());
  }

  wallMs(): number {
    return this.process.machine.clock.wallMs(this.#readClock());
  }

  uptimeMs(): number {
    return this.process.machine.clock.monotonicMs(this.#readClock()) - this.#startedMs;
  }

  #readClock(): number {
    // Between turns the reader is an invariant monitor, which must not change the run.
    if (this.#runtime.turns.current !== null && ++this.#clockReads > CLOCK_READS_MAX)
      this.block(BUSY_READ_NS);
    return this.#nowNs();
  }

  #nowNs(): number {
    return Math.max(this.world.nowNs, this.#busyUntilNs);
  }

  // ---- services ---------------------------------------------------------------------------------

  live(): boolean {
    return this.task.live();
  }

  builtin<T>(name: string): T {
    if (!this.#builtins.has(name)) this.#builtins.set(name, createBuiltin(this, name));
    return this.#builtins.get(name) as T;
  }

  outside<T>(fn: () => T): T {
    return this.#runtime.turns.outside(fn);
  }

  cwd(): string {
    return this.task.cwd;
  }

  chdir(directory: string): void {
    this.task.cwd = directory;
  }

  onOutput(stream: 'stdout' | 'stderr', bytes: Uint8Array): void {
    this.builtin<NodeJS.Process>('process')[stream].write(Buffer.from(bytes));
  }

  record(kind: 'file' | 'network', text: string): void {
    this.task.record(kind, text);
  }

  unsupported(api: string): never {
    throw this.rejectAtLimit(notSimulated(api));
  }

  /** The run ends even if the program catches the error. */
  reject(message: string): BadInputError {
    const error = new BadInputError('not-simulated', message);
    if (this.isAlive) this.#runtime.turns.abort(error);
    return error;
  }

  /** As `reject`, for what real Node can do. */
  rejectAtLimit(message: string): Error {
    const error = new BadInputError('not-simulated', message);
    if (this.isAlive) this.#runtime.turns.abortAtLimit(error, this);
    return error;
  }

  // ---- lifetime ---------------------------------------------------------------------------------

  spawn(...[words, spec]: Parameters<ProgramHost['spawn']>): ReturnType<ProgramHost['spawn']> {
    if (!this.live()) return undefined;
    const { projects = [], lineage = {}, isServer = false, whyNoFallback, onStdout, onStderr } = this.spec;
    const inherited = { projects, lineage, isServer, whyNoFallback, onStdout, onStderr };
    return this.#runtime.run(this.process, words, { ...inherited, ...spec });
  }

  onListen(): void {
    this.process.machine.programs.add(this.spec.command.script);
    if (this.spec.lineage !== undefined) this.spec.lineage.serverPid = this.pid;
  }

  #main(): void {
    this.pollRace.beforePoll();
    this.setTimeZone(this.spec.environment.TZ);
    let modules: string[];
    try {
      modules = startUp(this);
    } catch (error) {
      if (error instanceof UnsupportedError) throw this.rejectAtLimit(error.message);
      throw error instanceof LaunchError ? this.reject(error.message) : error;
    }
    this.#load(modules);
  }

  #load([first, ...rest]: readonly string[]): void {
    this.#isLoading = first !== undefined;
    if (first === undefined) return;
    const pending = this.loader.evaluate(first);
    if (pending === undefined) this.#load(rest);
    else
      pending.then(() => this.#load(rest)).catch((thrown) => this.#onUncaught(thrown, 'uncaughtException'));
  }

  get #emitter(): EventEmitter & { exitCode?: number | string; stderr: { write(text: string): void } } {
    return this.builtin('process');
  }

  #exitCode(otherwise: number): number {
    return Number(this.#emitter.exitCode ?? otherwise);
  }

  onRejection(reason: unknown, promise: unknown): void {
    this.guarded(() => {
      if (!this.#emitter.emit('unhandledRejection', reason, promise))
        this.#onUncaught(reason, 'unhandledRejection');
    });
  }

  onRejectionHandled(promise: unknown): void {
    this.guarded(() => this.#emitter.emit('rejectionHandled', promise));
  }

  onWarning(warning: Error): void {
    if (!this.isAlive) return;
    this.spec.onStderr(`(node:${this.pid}) ${warning.name}: ${warning.message}\n`);
    // Node gives most other warnings only once per real process, so they would not replay.
    if (warning.name === 'MaxListenersExceededWarning')
      this.guarded(() => this.#emitter.emit('warning', warning));
  }

  #onUncaught(thrown: unknown, origin: string): void {
    if (!this.isAlive) return;
    const addon = this.#loader?.addons.behind(thrown);
    if (addon !== undefined) this.rejectAtLimit(addon);
    else if (this.spec.onUncaught !== undefined) this.spec.onUncaught(thrown);
    else this.#emitUncaught(thrown, origin);
  }

  #emitUncaught(thrown: unknown, origin: string): void {
    try {
      this.#emitter.emit('uncaughtExceptionMonitor', thrown, origin);
      if (!this.#emitter.emit('uncaughtException', thrown, origin))
        this.#crash(thrown, 1, origin === 'unhandledRejection');
    } catch (again) {
      this.#crash(again, 7);
    }
  }

  #crash(error: unknown, code: number, isRejection = false): void {
    if (!this.isAlive) return;
    this.spec.onStderr(`${inspect(error)}\n`);
    this.#finish(code, { error, isRejection, emissionStack: stackWithEmission(error) });
  }

  exit(code: number): never {
    this.#finish(code, {});
    throw new Error('the simulated process has exited');
  }

  #finish(code: number, cause: Omit<ProgramExit, 'code' | 'signal'>): void {
    if (!this.isAlive) return;
    if (code !== 0 || this.#emitter.exitCode !== undefined) this.#emitter.exitCode = code;
    if (!this.#isExiting) {
      this.#isExiting = true;
      this.guarded(() => this.#emitter.emit('exit', code));
    }
    this.#endByItself({ code: this.#exitCode(0) & 0xff, signal: null, ...cause });
  }

  signal(pid: number, signal: string | 0): boolean {
    const receiver = this.kernel.task(pid);
    if (receiver === undefined || signal === 0 || !this.isAlive) return receiver !== undefined;
    if (signal === 'SIGSTOP') this.unsupported('process.kill with SIGSTOP');
    receiver.signal(signal, this.task);
    return true;
  }

  actionOf(signal: string): SignalAction | undefined {
    if (this.#emitter.listenerCount(signal) > 0) return 'catch';
    return SIGNALS_IGNORED.includes(signal) ? 'ignore' : undefined;
  }

  onSignal(signal: string, action: 'catch' | 'terminate', sender?: Task): void {
    if (action === 'terminate' && sender === this.task) {
      this.#endByItself({ code: null, signal });
      this.exit(0);
    }
    const handle = this.handle();
    this.later(0, () => {
      handle.close();
      if (action === 'terminate') this.#endByItself({ code: null, signal });
      else this.#emitter.emit(signal, signal, constants.signals[signal as NodeJS.Signals]);
    });
  }

  #endByItself(exit: ProgramExit): void {
    if (!this.isAlive) return;
    this.#checkAddons();
    this.#exit = exit;
    // Code that is still on the stack runs on, without effect.
    this.task.end('exit');
  }

  onEnd(fn: (cause: EndCause) => void): void {
    this.task.onEnd(fn);
  }
}
