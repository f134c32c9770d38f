/**
 * The deterministic simulator: machines, the network between them, and one loop that delivers the next event
 * to its process. It is single-threaded, synchronous and driven only by the seed, so the same calls give the
 * same trace. Time jumps from event to event.
 */

import type { NodeExit } from '../core/cluster.ts';
import { handlerCrash } from '../core/crash.ts';
import { assert, FaultlineError, messageOf } from '../core/errors.ts';
import { logEventName } from '../core/log-event-name.ts';
import type { NodeId } from '../core/node.ts';
import type { Ending, NodeEvent, NodeHappening } from '../core/node-event.ts';
import type { ProgramAction } from '../core/program-action.ts';
import {
  type Fork,
  hash3,
  hashString,
  hashWords,
  type Noise,
  type Random,
  TimeKeyedRandom,
} from '../core/random.ts';
import type { SentMessage } from '../core/sent-message.ts';
import type { Settings } from '../core/setting.ts';
import type { Turn } from '../core/turn.ts';
import type { WhatIf } from '../core/what-if.ts';
import { enterProgram } from '../env/assertions/ambient.ts';
import type { LogEvent, Protocol } from '../env/env.ts';
import { type Caller, withCause } from '../env/log-cause.ts';
import { ActionLog } from './action-log.ts';
import { type Conditions, drawConditions } from './conditions.ts';
import { Copier } from './copier.ts';
import { EventQueue, SimEvent } from './event-queue.ts';
import { type Envelope, Link, LOST, type Packet } from './network.ts';
import { type MessageOverride, NO_OVERRIDE, Overrides } from './overrides.ts';
import { Clock, type Machine, Process } from './process.ts';
import { SelfCheck } from './self-check.ts';
import { Storage } from './storage.ts';
import { KIND, Trace } from './trace.ts';

export interface WorldOptions {
  readonly seed: number;
  readonly forks?: readonly Fork[] | undefined;
  readonly whatIf?: WhatIf | undefined;
  readonly onSend?: ((sent: SentMessage) => void) | undefined;
  readonly onTurn?: ((turn: Turn | null) => void) | undefined;
  readonly onNodeEvent?: ((event: NodeEvent) => void) | undefined;
  readonly onAction?: ((action: ProgramAction) => void) | undefined;
  readonly nodes: readonly NodeId[];
  /** Keep each trace entry, to find the first difference between two runs. */
  readonly recordTrace?: boolean;
  readonly conditions?: Conditions;
  readonly settings?: Settings;
  onLog?(node: NodeId, timeNs: number, event: LogEvent): void;
}

/** Watches the nodes of a world, but not its clients. It must not change the run. */
export interface WorldObserver {
  /** The node has handled an event, and is still running. */
  afterTurn(machine: Machine): void;
  onSend?(from: Machine, to: NodeId, message: unknown): void;
  /** Instead of `onSend`, for a Node program. */
  onPacket?(from: Machine, to: NodeId, packet: Packet): void;
  /** Instead of `onSend`, if the recipient does not exist. The sender may be a client. */
  onUndeliverable?(from: Machine, to: NodeId, message: unknown): void;
  onMessage?(machine: Machine, from: NodeId, message: unknown): void;
  onLog?(machine: Machine, event: LogEvent): void;
  onHappening?(machine: Machine, what: NodeHappening): void;
  /** The exit of a process has been recorded, so the machine may be started again. */
  afterExit?(machine: Machine): void;
}

/** More events per simulated second than this are a livelock. */
const EVENTS_PER_SECOND_MAX = 400_000;
const CALLBACK_DIGEST = 0x63616c6c;
const NO_LINK_NS = 20_000;
const LIFECYCLE: readonly string[] = ['started', 'killed', 'exited'];

export class SimWorld {
  readonly nodes: readonly NodeId[];
  readonly conditions: Conditions;
  readonly settings: Settings;
  readonly trace: Trace;
  readonly selfCheck = new SelfCheck();
  /** Null unless the run is being explained. */
  readonly actions: ActionLog | null;
  readonly exits: NodeExit[] = [];
  readonly observers: WorldObserver[] = [];
  /** The machines of the workload's clients. */
  readonly clients = new Set<Machine>();
  onClient: ((client: Machine) => void) | null = null;
  nowNs = 0;
  eventCount = 0;
  /** Grows while an event makes progress outside this thread, so that it is not taken for a hang. */
  progressCount = 0;
  /** The system calls of native programs. */
  callCount = 0;
  /** Set by a native event that leaves this thread in a state in which only native events should run. */
  onNativeEnd: (() => void) | null = null;
  /** Until the first fault, or the first message that a counterfactual drops or delays. */
  isFaultFree = true;
  #queue = new EventQueue();
  #seq = 0;
  #machines = new Map<NodeId, Machine>();
  #machineCount = 0;
  readonly #copier = new Copier();
  #secondEndsNs = 0;
  #eventsInSecond = 0;
  #wakeNs = Number.POSITIVE_INFINITY;
  #wake: () => void = () => {};
  readonly #noise: Noise;
  readonly #onLog: WorldOptions['onLog'];
  readonly #onSend: WorldOptions['onSend'];
  readonly #onTurn: WorldOptions['onTurn'];
  readonly #onNodeEvent: WorldOptions['onNodeEvent'];
  readonly #whatIf: Overrides;
  #sentCount = 0;
  /** The number of the current turn; 0 between turns, when only the harness acts. */
  #turn = 0;
  #event: SimEvent | null = null;

  constructor(options: WorldOptions) {
    this.#whatIf = new Overrides(options.whatIf);
    this.#noise = { seed: options.seed, forks: options.forks };
    this.nodes = options.nodes;
    this.conditions = this.#whatIf.conditions(options.conditions ?? drawConditions(options.seed));
    this.settings = options.settings ?? {};
    this.trace = new Trace(options.recordTrace ?? false);
    this.actions = options.onAction === undefined ? null : new ActionLog(this, options.onAction);
    this.#onLog = options.onLog;
    this.#onSend = options.onSend;
    this.#onTurn = options.onTurn;
    this.#onNodeEvent = options.onNodeEvent;
    for (const node of options.nodes) {
      const storage = new Storage(() => this.nowNs);
      storage.hasFormerRules = options.whatIf?.formerDisk === true;
      this.addMachine(node, node, storage);
    }
  }

  /** The node or client whose event is being handled. */
  get actor(): NodeId | null {
    return this.#event?.process.machine.id ?? null;
  }

  /** The message that is being handled. A packet does not count: its handler is the kernel. */
  get delivery(): { readonly from: NodeId; readonly message: unknown } | null {
    const { from = null, payload } = this.#event ?? {};
    const isPacket = typeof (payload as Partial<Packet> | undefined)?.describe === 'function';
    return from === null || isPacket ? null : { from, message: payload };
  }

  /** What is sent or scheduled from now until the next turn has this cause. */
  setCause(cause: number): void {
    this.#turn = cause;
  }

  /** Draws that depend on nothing but this label and the time. */
  noise(label: string): Random {
    return new TimeKeyedRandom(this.#noise, label, () => this.nowNs);
  }

  /** Draws that depend neither on the time nor on a branch. */
  fixedDraws(label: string): Random {
    return new TimeKeyedRandom({ seed: this.#noise.seed }, label, () => 0);
  }

  // ---- machines and processes -------------------------------------------------------------------

  addMachine(id: NodeId, label: string, storage: Storage | null): Machine {
    const { driftRatioMax, clockOffsetMsMax } = this.conditions;
    const draw = this.fixedDraws(`clock ${label}`);
    const spread = storage === null ? 0 : 1;
    const machine: Machine = {
      id,
      index: this.#machineCount++,
      label,
      storage,
      random: this.noise(`machine ${label}`),
      clock: new Clock(
        spread * driftRatioMax * (2 * draw.unit() - 1),
        spread * clockOffsetMsMax * (2 * draw.unit() - 1),
        this.#whatIf.hasTrueClocks,
      ),
      links: [],
      programs: new Set(),
      hasThreads: false,
      callees: new Set(),
      process: null,
      diskLosses: 0,
      powerFailures: 0,
      power: 'on',
      onPowerOff: null,
    };
    this.#machines.set(id, machine);
    this.trace.addMachine(machine);
    return machine;
  }

  /** Adds a machine that faults of the clients' links affect. */
  addClient(id: NodeId, label: string): Machine {
    const machine = this.addMachine(id, label, null);
    this.clients.add(machine);
    this.onClient?.(machine);
    return machine;
  }

  machine(id: NodeId): Machine {
    const machine = this.#machines.get(id);
    if (machine === undefined) assert(false, `no machine ${id}`);
    return machine;
  }

  /** Removes a client and its links. */
  removeMachine(id: NodeId): void {
    const machine = this.machine(id);
    this.#end(machine);
    for (const other of machine.links) if (other !== undefined) delete other.to.links[machine.index];
    this.#machines.delete(id);
    this.clients.delete(machine);
  }

  /** Starts a new incarnation; the caller creates its `Env` and handler, then calls `begin`. */
  spawn(machine: Machine): Process {
    this.selfCheck.that(machine.process === null, 'a machine runs one incarnation at a time');
    machine.power = 'on';
    // Assertions stay out of the trace: adding one to a program must not change its runs.
    machine.process = new Process(machine, (event) => this.#onLog?.(machine.id, this.nowNs, event));
    this.trace.add(this.nowNs, KIND.start, machine.index, 0);
    this.emit(machine, { kind: 'started' });
    return machine.process;
  }

  /** Runs `fn` as the process' next event: its start, or a call from the harness. */
  begin(process: Process, fn: () => void): void {
    this.callLater(process, 0, fn);
  }

  /** SIGKILL: the process is gone, what it had written is not. */
  kill(machine: Machine, ending?: Ending): void {
    if (machine.process === null) return;
    this.trace.add(this.nowNs, KIND.crash, machine.index, 0);
    this.emit(machine, { kind: 'killed', ...(ending && { ending }) });
    this.#end(machine);
  }

  /** Power failure of one machine: its process is gone, unsynced data may be. Returns the bytes lost. */
  crash(machine: Machine): number {
    machine.power = 'failing';
    this.kill(machine, { how: 'power' });
    machine.power = 'off';
    machine.powerFailures++;
    machine.onPowerOff?.();
    if (this.#whatIf.isDurable(machine.id)) machine.storage?.keepAll();
    const recordLosses = this.actions?.watchDisk(machine);
    const bytes = machine.storage?.crash(machine.random, this.conditions.loseAllRatio) ?? 0;
    recordLosses?.();
    if (bytes > 0) this.emit(machine, { kind: 'lost-writes', bytes });
    return bytes;
  }

  /**
   * Kills the process at some `Env` call during its next event, or after `withinNs` at the latest. A SIGKILL
   * does not wait for a handler to return either.
   */
  killSoon(machine: Machine, calls: number, withinNs: number): void {
    const process = machine.process;
    if (process === null) return;
    process.callsLeft = calls;
    this.callLater(process, withinNs, () => this.kill(machine));
  }

  #end(machine: Machine): void {
    const process = machine.process;
    if (process === null) return;
    process.alive = false;
    process.handler = null;
    process.held.length = 0;
    machine.process = null;
    this.#queue.drop(process);
    for (const other of machine.links) if (other !== undefined) other.held = [];
    for (const other of this.#machines.values()) {
      const link = other.links[machine.index];
      if (link !== undefined) link.held = [];
    }
    process.onEnd?.();
  }

  pause(machine: Machine): void {
    if (machine.process !== null) machine.process.paused = true;
    machine.process?.onPause?.();
  }

  resume(machine: Machine): void {
    const process = machine.process;
    if (process === null || !process.paused) return;
    process.paused = false;
    for (const event of process.held.splice(0)) {
      event.timeNs = this.nowNs;
      event.seq = this.#seq++;
      this.#queue.push(event);
    }
  }

  /** Whether an `Env` call may take effect; counts down to a pending kill. */
  live(process: Process): boolean {
    if (process.alive && process.callsLeft !== Number.POSITIVE_INFINITY && --process.callsLeft < 0) {
      this.kill(process.machine);
    }
    return process.alive;
  }

  // ---- messages and callbacks -------------------------------------------------------------------

  callLater(process: Process, delayNs: number, fn: () => void, caller: Caller = 'host'): SimEvent {
    const event = new SimEvent(this.nowNs + delayNs, this.#seq++, process, null, fn, CALLBACK_DIGEST);
    event.caller = caller;
    event.cause = this.#turn;
    this.actions?.operations.save(event);
    this.#queue.push(event);
    return event;
  }

  send<M>(process: Process, toId: NodeId, message: M, protocol: Protocol<M>): void {
    const to = this.#machines.get(toId);
    const digest = this.#copier.encode(message, protocol);
    const envelope = this.#copier.envelope(protocol, digest, this.#turn);
    const from = process.machine;
    if (to === undefined) {
      for (const each of this.observers) each.onUndeliverable?.(from, toId, envelope.message);
      return;
    }
    if (from.storage !== null) for (const each of this.observers) each.onSend?.(from, toId, envelope.message);
    if (from.storage === null || to.storage === null) this.#carry(from, to, envelope);
    else this.#carryNumbered(from, to, envelope);
    this.actions?.onMessage(from, to, envelope, this.#copier.envelope(protocol, digest, 0).message);
  }

  /** Messages between nodes are numbered, so that a counterfactual can name one. */
  #carryNumbered(from: Machine, to: Machine, envelope: Envelope): void {
    const number = this.#sentCount++;
    const override = this.#whatIf.overrideOf(number);
    if (override.isLost || override.lateMs > 0) this.isFaultFree = false;
    const arrivalNs = this.#carry(from, to, envelope, override);
    this.#onSend?.({
      number,
      from: from.id,
      to: to.id,
      sentNs: this.nowNs,
      arrivesNs: arrivalNs === LOST ? null : arrivalNs,
      message: envelope.message,
    });
  }

  /** Returns the arrival time, or LOST if it is dropped or held by a cut link. */
  #carry(from: Machine, to: Machine, envelope: Envelope, override: MessageOverride = NO_OVERRIDE): number {
    if (override.isLost) return LOST;
    if (from === to) return this.#enqueue(to, from.id, envelope, this.nowNs + NO_LINK_NS);
    const link = this.link(from, to);
    if (link.cut && !override.isForced) {
      link.stop(envelope);
      return LOST;
    }
    const arrivalNs = link.arrivalNs(this.nowNs, envelope.bytes, override);
    if (arrivalNs === LOST) return LOST;
    if (link.doubles()) this.#enqueue(to, from.id, envelope, arrivalNs + link.duplicateDelayNs());
    return this.#enqueue(to, from.id, envelope, arrivalNs);
  }

  #enqueue(to: Machine, from: NodeId, envelope: Envelope, arrivalNs: number): number {
    const { message, digest, cause } = envelope;
    // No process is listening, so the connection is refused.
    if (to.process === null) return LOST;
    const event = new SimEvent(arrivalNs, this.#seq++, to.process, from, message, digest);
    event.cause = cause;
    this.actions?.onEnqueue(event, envelope);
    this.#queue.push(event);
    return arrivalNs;
  }

  /**
   * Sends a packet to the handler of `receiver`, which stands for a machine's kernel. Returns the arrival
   * time, or LOST. Packets between nodes are numbered as messages are.
   */
  transmit(from: Machine, receiver: Process, packet: Packet): number {
    const to = receiver.machine;
    if (from === to) return this.#enqueuePacket(from, receiver, packet, this.nowNs + NO_LINK_NS);
    if (from.storage !== null) for (const each of this.observers) each.onPacket?.(from, to.id, packet);
    const number = from.storage === null || to.storage === null ? null : this.#sentCount++;
    const override = number === null ? NO_OVERRIDE : this.#whatIf.overrideOf(number);
    const link = this.link(from, to);
    if (packet.isControl !== true) link.hasCarriedData = true;
    const isLost = override.isLost || packet.isDropped === true || to.power === 'off';
    const arrivalNs = isLost ? LOST : link.packetArrivalNs(this.nowNs, packet, override);
    if (arrivalNs !== LOST) {
      if (link.doubles(packet))
        this.#enqueuePacket(from, receiver, packet, arrivalNs + link.duplicateDelayNs());
      this.#enqueuePacket(from, receiver, packet, arrivalNs);
    }
    if (number !== null)
      this.#onSend?.({
        number,
        from: from.id,
        to: to.id,
        sentNs: this.nowNs,
        arrivesNs: arrivalNs === LOST ? null : arrivalNs,
        message: packet.describe(),
      });
    return arrivalNs;
  }

  #enqueuePacket(from: Machine, receiver: Process, packet: Packet, arrivalNs: number): number {
    const event = new SimEvent(arrivalNs, this.#seq++, receiver, from.id, packet, packet.digest);
    event.cause = this.#turn;
    this.actions?.operations.save(event);
    this.#queue.push(event);
    return arrivalNs;
  }

  link(from: Machine, to: Machine): Link {
    let link = from.links[to.index];
    if (link === undefined) {
      link = new Link(from, to, {
        conditions: this.conditions,
        random: this.noise(`link ${from.label}>${to.label}`),
      });
      from.links[to.index] = link;
    }
    return link;
  }

  /** Heals a link and delivers what it held. Returns the number of messages that it blocked. */
  heal(link: Link): number {
    const { stopped } = link;
    for (const envelope of link.heal()) this.#carry(link.from, link.to, envelope);
    return stopped;
  }

  log(process: Process, event: LogEvent): void {
    const machine = process.machine;
    this.trace.add(this.nowNs, KIND.log, machine.index, hashString(event.name));
    if (machine.storage !== null) for (const each of this.observers) each.onLog?.(machine, event);
    const { from = null, payload, caller = 'host' } = this.#event ?? {};
    this.#onLog?.(machine.id, this.nowNs, withCause(event, from, from === null ? caller : payload));
  }

  /** Shows observers a line of output of a Node program. */
  observeOutput(machine: Machine, text: string): void {
    this.actions?.add(machine.id, { kind: 'log', text });
    if (machine.storage !== null)
      for (const each of this.observers) each.onLog?.(machine, { name: logEventName(text), text });
  }

  emit(machine: Machine, what: NodeHappening): void {
    if (machine.storage === null) return;
    if (this.actions !== null && LIFECYCLE.includes(what.kind))
      this.actions.add(machine.id, { kind: 'lifecycle', what }, []);
    // The spread comes last, because Node 20 is slow to add fields after one.
    this.#onNodeEvent?.({ node: machine.id, timeNs: this.nowNs, ...what });
    for (const each of this.observers) each.onHappening?.(machine, what);
  }

  // ---- time -------------------------------------------------------------------------------------

  wakeAt(timeNs: number, fn: () => void): void {
    this.#wakeNs = Math.max(timeNs, this.nowNs);
    this.#wake = fn;
  }

  /** Handles the next event, or the wake if nothing else is due at that time. False if nothing is left. */
  step(): boolean {
    const nextNs = this.#queue.nextTimeNs;
    if (this.#wakeNs < nextNs) {
      this.nowNs = this.#wakeNs;
      this.#wakeNs = Number.POSITIVE_INFINITY;
      this.endNativeEvents();
      this.#wake();
      return true;
    }
    if (nextNs === Number.POSITIVE_INFINITY) return false;
    this.selfCheck.that(nextNs >= this.nowNs, 'virtual time never goes back');
    this.#budget(nextNs);
    this.nowNs = nextNs;
    this.#take(this.#queue.pop());
    if (this.selfCheck.failure !== null) throw this.selfCheck.failure;
    return true;
  }

  /** Call before anything but a native event runs. */
  endNativeEvents(): void {
    this.onNativeEnd?.();
    this.onNativeEnd = null;
  }

  #take(event: SimEvent): void {
    const process = event.process;
    if (process.paused) {
      process.held.push(event);
      return;
    }
    const payload = event.payload;
    if (payload === null && event.from === null) return;
    if (!event.isNative) this.endNativeEvents();
    event.settle();
    this.eventCount++;
    const index = process.machine.index;
    const kind = event.from === null ? KIND.callback : KIND.deliver;
    this.trace.add(event.timeNs, kind, index, event.digest, event.from);
    this.#turn = this.eventCount;
    this.#event = event;
    this.#onTurn?.(event.asTurn(this.#turn));
    this.actions?.onTurn(this.#turn, event);
    const outer = enterProgram(process.assertionSink);
    try {
      if (event.from === null) (payload as () => void)();
      else this.#deliver(process, event.from, payload);
      if (process.alive) process.handler?.onTurnEnd?.();
      if (process.alive) this.#afterTurn(process);
    } catch (error) {
      this.#exit(process, error);
    } finally {
      enterProgram(outer);
      this.#turn = 0;
      this.#event = null;
      this.#onTurn?.(null);
      this.actions?.operations.afterTurn();
    }
  }

  #afterTurn({ machine, afterTurn }: Process): void {
    if (machine.storage === null) afterTurn?.();
    else for (const each of this.observers) each.afterTurn(machine);
  }

  #deliver({ machine, handler }: Process, from: NodeId, message: unknown): void {
    if (machine.storage !== null) for (const each of this.observers) each.onMessage?.(machine, from, message);
    handler?.onMessage(from, message as never);
  }

  /** A program that throws ends its process, as it would in production; its disk loses nothing. */
  #exit(process: Process, error: unknown): void {
    const fatal = this.selfCheck.failure ?? error;
    if (fatal instanceof FaultlineError) throw fatal;
    if (!process.alive) return;
    const machine = process.machine;
    this.#end(machine);
    this.trace.add(this.nowNs, KIND.crash, machine.index, hashString(messageOf(error)));
    if (process.onExit !== null) {
      process.onExit(error);
      return;
    }
    this.exits.push({
      node: machine.id,
      timeNs: this.nowNs,
      reason: messageOf(error),
      crash: handlerCrash(error),
    });
    this.emit(machine, { kind: 'exited' });
    const stack = error instanceof Error ? (error.stack ?? '') : '';
    this.#onLog?.(machine.id, this.nowNs, { name: 'exited', reason: messageOf(error), stack });
    for (const each of this.observers) each.afterExit?.(machine);
  }

  #budget(nextNs: number): void {
    if (nextNs >= this.#secondEndsNs) {
      this.#secondEndsNs = nextNs + 1e9;
      this.#eventsInSecond = 0;
    } else if (++this.#eventsInSecond > EVENTS_PER_SECOND_MAX) {
      throw new LivelockError(nextNs);
    }
  }

  /** Adds a harness event (an operation or a fault) to the trace. */
  note(kind: number, processIndex: number, words: readonly string[]): void {
    let length = words.length - 1;
    for (let i = 0; i < words.length; i++) length += words[i]!.length;
    this.trace.add(this.nowNs, kind, processIndex, hash3(hashWords(words), length, 0));
  }
}

/** The system exchanges messages without end: a verdict, not an error of the harness. */
export class LivelockError extends FaultlineError {
  constructor(timeNs: number) {
    super(
      'livelock',
      `the system made more than ${EVENTS_PER_SECOND_MAX} events within one second (at ${(timeNs / 1e9).toFixed(3)} s)`,
    );
  }
}
