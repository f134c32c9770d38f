/**
 * Executes what a generator yields and records the history: the one loop of every run, simulated or real. It
 * never blocks; the cluster's clock wakes it, and clients call back. Operations start only inside a wake,
 * which is ordered after every other event of that instant, so replaying a plan starts each at exactly the
 * same point and gives the same trace.
 */

import type { Cluster } from './cluster.ts';
import { type ClusterView, NEMESIS_THREAD, type ThreadId } from './context.ts';
import { FaultlineError, isDefinite, messageOf } from './errors.ts';
import type { Nemesis } from './faults/nemesis.ts';
import type { NemesisError } from './faults/nemesis-error.ts';
import { triggerOf } from './faults/trigger.ts';
import { restrictedView } from './faults/victims.ts';
import type { GeneratorLike, PlannedOp } from './generator.ts';
import { type Combinator, isStep, type NoStep, type Step } from './generators/combinator.ts';
import { lift } from './generators/lift.ts';
import { boundedExchanges } from './history/exchanges.ts';
import type { NewOp } from './history/history.ts';
import type { Completion, Op, OpType } from './history/op.ts';
import { ClientPool } from './interpreter/client-pool.ts';
import { Deadlines } from './interpreter/deadlines.ts';
import { Disconnects } from './interpreter/disconnects.ts';
import { NemesisRouter } from './interpreter/nemesis-router.ts';
import { OpenOp } from './interpreter/open-op.ts';
import { Sleepers } from './interpreter/sleepers.ts';
import { RunState, ThreadView } from './interpreter/thread-view.ts';
import { checkCompletion, checkPlanned, checkTime, generatorThrew } from './interpreter/validation.ts';
import type { NodeId } from './node.ts';
import type { Fork } from './random.ts';

/** What to execute, on which cluster, and where to record it. */
export interface InterpreterOptions {
  readonly generator: GeneratorLike;
  /** Number of client threads. */
  readonly concurrency: number;
  readonly cluster: Cluster;
  /** The nodes that nemeses may select. Default: all. */
  readonly eligibleNodes?: readonly NodeId[] | null;
  /** What the generators see of the cluster, in place of its own view and `eligibleNodes`. */
  readonly view?: ClusterView | undefined;
  readonly nemeses: readonly Nemesis[];
  readonly seed: number;
  /** From each of these times on, the generators draw from another seed. */
  readonly forks?: readonly Fork[] | undefined;
  /** After this long without a response, an operation is `info` and its process is retired. */
  readonly opTimeoutMs: number;
  /** By function, how much longer than that an operation may take. */
  readonly waitsMs?: Readonly<Record<string, number>> | undefined;
  /** Records an event and returns its index in the history, which it may also fill in. */
  record(op: NewOp & { index: number }): number;
}

/** Operations started in one wake before yielding to the event loop. */
const OPS_PER_WAKE = 1024;
/** Consecutive such wakes without time passing: an unpaced generator with clients that never wait. */
const FULL_WAKES_MAX = 100;
/** How often, and for how long, a pending generator is polled while nothing is in flight. */
const POLL_NS = 10_000_000;
const POLLING_NS_MAX = 60_000_000_000;
/** The text of an error may be a whole HTML page. */
const MESSAGE_CHARS_MAX = 400;

export class Interpreter {
  /** Set if a nemesis has thrown or hung, which stops the run. */
  nemesisError: NemesisError | undefined;
  readonly #options: InterpreterOptions;
  readonly #state: RunState;
  readonly #context: ThreadView;
  readonly #clients: ClientPool;
  readonly #router: NemesisRouter;
  /** Indexed by thread number plus one: the nemesis comes first. */
  readonly #openOn: (OpenOp | undefined)[];
  readonly #deadlines = new Deadlines();
  /** Only if a nemesis needs it. */
  readonly #disconnects: Disconnects | undefined;
  readonly #sleepers = new Sleepers();
  #generator: Combinator | null;
  #openCount = 0;
  /** The time of the requested wake. */
  #wakeNs = Infinity;
  #isAwake = false;
  #fullWakes = 0;
  #fullWakesNs = -1;
  #idleSinceNs: number | undefined;
  #failure: unknown;
  #isRecording = false;
  #isStopping = false;
  #isFinished = false;

  constructor(options: InterpreterOptions) {
    this.#options = options;
    const { cluster, eligibleNodes } = options;
    const view = options.view ?? (eligibleNodes && restrictedView(cluster.view, eligibleNodes));
    this.#state = new RunState({ ...options, cluster: view ? { view } : cluster });
    this.#context = new ThreadView(this.#state);
    this.#openOn = new Array(options.concurrency + 1).fill(undefined);
    this.#clients = new ClientPool(options.cluster, this.#state.processes);
    const hasDisconnects = options.nemeses.some(({ needs }) => needs.includes('client.disconnect'));
    this.#disconnects = hasDisconnects ? new Disconnects(options.seed) : undefined;
    const onError = (error: NemesisError): void => {
      this.nemesisError ??= error;
      this.stop();
    };
    this.#router = new NemesisRouter(options.cluster, options.nemeses, onError, this.#disconnects);
    this.#generator = lift(options.generator);
  }

  /** The generator is exhausted and nothing is in flight. */
  get finished(): boolean {
    return this.#isFinished;
  }

  start(): void {
    this.#wakeAt(this.#options.cluster.time.nowNs());
  }

  /** Polls the generator again at this instant, because something that it waits for has happened. */
  poll(): void {
    if (!this.#isFinished) this.#wakeAt(this.#options.cluster.time.nowNs());
  }

  /** Starts no more operations; those in flight end as `info` with the error `run-ended`. */
  stop(): void {
    this.#isStopping = true;
    this.#generator = null;
    // During an event, the run ends right after it, so that the history stays in order.
    if (!this.#isRecording) this.#endRun();
  }

  #endRun(): void {
    if (this.#isFinished) return;
    this.#finish();
    for (const open of this.#openOn) {
      if (open !== undefined) this.#complete(open, { type: 'info', error: 'run-ended' });
    }
  }

  // ---- wakes ------------------------------------------------------------------------------------

  /** Requests a wake at that time or earlier. */
  #wakeAt(timeNs: number): void {
    if (this.#isAwake || timeNs >= this.#wakeNs) return;
    this.#wakeNs = timeNs;
    this.#options.cluster.time.wakeAt(timeNs, this.#wake);
  }

  readonly #wake = (): void => {
    this.#wakeNs = Infinity;
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#isFinished) return;
    this.#isAwake = true;
    const nextNs = this.#runDue();
    this.#isAwake = false;
    if (!this.#isFinished) this.#wakeAt(nextNs);
  };

  /** Does everything that is due, and returns the time of the next deadline. */
  #runDue(): number {
    const nowNs = this.#options.cluster.time.nowNs();
    for (const thread of this.#sleepers.wake(nowNs)) this.#state.free.add(thread);
    for (let open = this.#deadlines.first(); open !== undefined; open = this.#deadlines.first()) {
      if (open.deadlineNs > nowNs) break;
      this.#complete(open, { type: 'info', error: 'timeout' });
    }
    this.#disconnectDue(nowNs);
    this.#router.checkDeadline();
    const nextOpNs = this.#beginDue();
    const isBusy = this.#openCount > 0 || this.#sleepers.count > 0;
    if (this.#generator === null && !isBusy) this.#finish();
    const disconnectNs = this.#disconnects?.firstNs() ?? Infinity;
    const deadlineNs = Math.min(this.#deadlines.firstNs(), this.#router.deadlineNs);
    return Math.min(nextOpNs, deadlineNs, this.#sleepers.firstNs(), disconnectNs);
  }

  #disconnectDue(nowNs: number): void {
    for (let open = this.#disconnects?.takeDue(nowNs); open; open = this.#disconnects?.takeDue(nowNs)) {
      this.#clients.clientOf(open.op.thread).disconnect?.();
      this.#complete(open, { type: 'info', error: 'disconnected' });
    }
  }

  #finish(): void {
    this.#isFinished = true;
    this.#clients.closeAll();
  }

  // ---- polling ----------------------------------------------------------------------------------

  /** Starts all operations that are due, and returns the time of the next. */
  #beginDue(): number {
    for (let started = 0; started < OPS_PER_WAKE; started++) {
      const triggerNs = this.#preemptHeal();
      const answer = this.#poll();
      if (this.#isFinished) return Infinity;
      if (answer === 'pending') return Math.min(triggerNs, this.#pollNs());
      this.#idleSinceNs = undefined;
      if (typeof answer === 'number') return Math.min(triggerNs, checkTime(answer, this.#state.timeNs));
      if (!isStep(answer)) {
        this.#generator = null;
        return Infinity;
      }
      const [op, next] = answer;
      checkPlanned(op, this.#context, this.#router);
      if (op.timeNs > this.#state.timeNs) return Math.min(triggerNs, op.timeNs);
      this.#generator = next;
      this.#begin(op);
      if (this.#failure !== undefined) throw this.#failure;
    }
    return this.#nextFullWakeNs();
  }

  /**
   * A triggered fault must hit its moment, which may be a server's start, so it ends a heal's wait for that
   * server. Starts such a fault if one is due, and returns the time at which one may be.
   */
  #preemptHeal(): number {
    const heal = this.#router.waitingHeal;
    if (heal === undefined) return Infinity;
    this.#state.free.add(NEMESIS_THREAD);
    const answer = this.#poll();
    this.#state.free.remove(NEMESIS_THREAD);
    if (typeof answer === 'number') return checkTime(answer, this.#state.timeNs);
    if (!isStep(answer)) return Infinity;
    const [op, next] = answer;
    if (op.timeNs > this.#state.timeNs) return op.timeNs;
    if (op.thread !== NEMESIS_THREAD || triggerOf(op.value) === undefined) return Infinity;
    this.#generator = next;
    this.#complete(this.#openOn[NEMESIS_THREAD + 1]!, heal);
    if (!this.#isFinished) this.#begin(op);
    return Infinity;
  }

  #poll(): Step | NoStep {
    this.#state.begin(this.#options.cluster.time.nowNs());
    try {
      return this.#generator?.op(this.#context) ?? null;
    } catch (error) {
      throw generatorThrew(error, 'asked for an operation');
    }
  }

  /** A pending generator is polled after the next event; if none can come, it is polled for a while. */
  #pollNs(): number {
    if (this.#openCount > 0 || this.#sleepers.count > 0) {
      this.#idleSinceNs = undefined;
      return Infinity;
    }
    const nowNs = this.#state.timeNs;
    this.#idleSinceNs ??= nowNs;
    if (nowNs - this.#idleSinceNs < POLLING_NS_MAX) return nowNs + POLL_NS;
    throw new FaultlineError(
      'generator-broken',
      `The generator has been pending for ${POLLING_NS_MAX / 1e9} s with no operation in flight, ` +
        'so it waits for something that never comes.',
    );
  }

  /** More is due than one wake may do: continues at once, unless that never ends. */
  #nextFullWakeNs(): number {
    const nowNs = this.#state.timeNs;
    this.#fullWakes = nowNs === this.#fullWakesNs ? this.#fullWakes + 1 : 1;
    this.#fullWakesNs = nowNs;
    if (this.#fullWakes <= FULL_WAKES_MAX) return nowNs;
    throw new FaultlineError(
      'generator-broken',
      `The generator asked for ${OPS_PER_WAKE * FULL_WAKES_MAX} operations at one instant, ` +
        'and the clients answered all of them at once; give it a pace with stagger or delay.',
    );
  }

  #update(op: Op, thread: ThreadId): void {
    if (this.#generator === null) return;
    this.#state.begin(op.timeNs);
    try {
      this.#generator = this.#generator.update(this.#context, { op, thread });
    } catch (error) {
      throw generatorThrew(error, `updated with an event`);
    }
  }

  // ---- operations -------------------------------------------------------------------------------

  #begin(op: PlannedOp): void {
    const { thread } = op;
    this.#state.opCount++;
    // Its end would be a second wake at this instant, which the replay of a plan does not have.
    if (op.type === 'sleep' && op.value === 0) return;
    this.#state.free.remove(thread);
    if (op.type === 'sleep') {
      this.#sleepers.add(thread, this.#state.timeNs + (op.value as number));
      return;
    }
    const open = this.#opened(op);
    this.#record(open, 'invoke', op.value);
    // The recorder may have ended the run.
    if (!open.isOpen) return;
    if (thread === NEMESIS_THREAD) this.#invokeNemesis(open);
    else this.#invokeClient(open);
  }

  #opened(op: PlannedOp): OpenOp {
    const isNemesis = op.thread === NEMESIS_THREAD;
    const process = isNemesis ? 'nemesis' : this.#context.processOf(op.thread);
    const { opTimeoutMs, waitsMs } = this.#options;
    const timeoutNs = isNemesis ? Infinity : (opTimeoutMs + (waitsMs?.[op.f] ?? 0)) * 1e6;
    const open = new OpenOp(op, process, this.#state.timeNs, timeoutNs);
    if (!isNemesis) this.#deadlines.push(open);
    this.#openOn[op.thread + 1] = open;
    this.#openCount++;
    return open;
  }

  #invokeClient(open: OpenOp): void {
    const { op } = open;
    this.#disconnects?.onInvoke(open, this.#clients.nodeOf(op.thread));
    try {
      this.#clients.clientOf(op.thread).invoke(op, (completion) => this.#onDone(open, completion));
    } catch (error) {
      // A harness error is not the system's fault; any other error is the client's.
      if (error instanceof FaultlineError) throw error;
      this.#complete(open, { type: 'info', error: 'client-error', message: messageOf(error) });
    }
  }

  #invokeNemesis(open: OpenOp): void {
    const completion = this.#router.invoke(open.op);
    if (typeof completion === 'function') completion((settled) => this.#onDone(open, settled));
    else this.#complete(open, completion);
  }

  /** Called from inside a client's code, which might swallow an error thrown here. */
  #onDone(open: OpenOp, completion: Completion): void {
    if (!open.isOpen) return;
    try {
      checkCompletion(completion, open.op);
      if (completion.type === 'ok') this.#disconnects?.onResponse(open, this.#options.cluster.time.nowNs());
      this.#complete(open, completion);
    } catch (error) {
      this.#failure ??= error;
      this.#wakeAt(this.#state.timeNs);
    }
  }

  #complete(open: OpenOp, completion: Completion): void {
    if (!open.isOpen || this.#failure !== undefined) return;
    const { op } = open;
    open.isOpen = false;
    this.#openCount--;
    this.#state.timeNs = this.#options.cluster.time.nowNs();
    this.#state.free.add(op.thread);
    const isUnproven = completion.type === 'fail' && !isDefinite(completion.error);
    const type = isUnproven ? 'info' : completion.type;
    this.#record(open, type, completion.value === undefined ? op.value : completion.value, completion);
    if (type === 'info' && op.thread !== NEMESIS_THREAD) this.#clients.retire(op.thread);
    this.#wakeAt(this.#state.timeNs);
  }

  /** Records an event of an operation, and updates the generator. */
  #record(open: OpenOp, type: OpType, value: unknown, completion?: Completion): void {
    const { f, key, thread } = open.op;
    const timeNs = this.#state.timeNs;
    const op: { -readonly [K in keyof Op]: Op[K] } =
      key === undefined
        ? { index: -1, type, process: open.process, f, value, timeNs }
        : { index: -1, type, process: open.process, f, value, key, timeNs };
    if (completion?.error !== undefined) op.error = completion.error;
    if (typeof completion?.message === 'string') op.message = completion.message.slice(0, MESSAGE_CHARS_MAX);
    const node =
      type === 'invoke' || thread === NEMESIS_THREAD ? undefined : this.#clients.servingNodeOf(thread);
    if (node !== undefined) op.node = node;
    if (completion !== undefined && thread !== NEMESIS_THREAD) {
      const exchanges = boundedExchanges(completion.exchanges ?? this.#clients.shownExchanges(thread, value));
      if (exchanges !== undefined) op.exchanges = exchanges;
    }
    this.#isRecording = true;
    op.index = this.#options.record(op);
    this.#isRecording = false;
    if (this.#isStopping) this.#endRun();
    else this.#update(op, thread);
  }
}
