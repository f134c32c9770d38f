/**
 * Machines and their processes. A machine (clock, disk, links) outlives its processes. A process is one
 * incarnation of a program and owns everything pending; once it is dead, its events are dropped and its `Env`
 * has no effect.
 */
import type { Strobe } from '../core/cluster.ts';
import type { NodeId } from '../core/node.ts';
import type { Random } from '../core/random.ts';
import { type AssertionLogEvent, type AssertionSink, loggingTo } from '../env/assertions/reporter.ts';
import type { SimEvent } from './event-queue.ts';
import type { Link } from './network.ts';
import type { Storage } from './storage.ts';

/** What the world calls; `NodeProgram` and `ClientProgram` both fit. */
export interface Handler {
  onMessage(from: NodeId, message: never): void;
  onTurnEnd?(): void;
  role?(): string;
  status?(): Readonly<Record<string, string | number | boolean | null>>;
}

export class Process {
  readonly machine: Machine;
  alive = true;
  paused = false;
  handler: Handler | null = null;
  /** Events that came due while paused, in order. */
  readonly held: SimEvent[] = [];
  /** `Env` calls left until the process is killed; Infinity unless a kill is pending. */
  callsLeft = Number.POSITIVE_INFINITY;

  /** Timers and disk callbacks that have neither fired nor been cancelled. */
  callbackCount = 0;

  /** Called when a client's program throws. A node has none; the world records its exit. */
  onExit: ((error: unknown) => void) | null = null;

  /** Called after each event of a client that is still running. */
  afterTurn: (() => void) | null = null;

  /** Called when it has been paused. No program code may run then. */
  onPause: (() => void) | null = null;

  /** Called once when it has ended, for whatever reason. */
  onEnd: (() => void) | null = null;

  readonly assertionSink: AssertionSink;

  constructor(machine: Machine, onAssertion: (event: AssertionLogEvent) => void = () => {}) {
    this.machine = machine;
    // A handler keeps running after a crash point inside it; its later assertions must be ignored.
    this.assertionSink = loggingTo((event) => this.alive && onAssertion(event));
  }
}

export interface Machine {
  readonly id: NodeId;
  readonly index: number;
  /** Keys the randomness of its links; stable when other operations are removed from a run. */
  readonly label: string;
  /** Null for a client. */
  readonly storage: Storage | null;
  readonly random: Random;
  readonly clock: Clock;
  /** Outgoing links by the index of the other machine. */
  readonly links: Link[];
  /** The executables and Node scripts that have opened a port on it. */
  readonly programs: Set<string>;
  /** A native program on it has started a second thread. */
  hasThreads: boolean;
  /** The machines to which it has opened a connection or sent a datagram. */
  readonly callees: Set<NodeId>;
  process: Process | null;
  /** How often a fault has wiped its disk. */
  diskLosses: number;
  /** How often it has lost power, and with it all that was in its memory. */
  powerFailures: number;
  /** `failing` only while a power failure ends its process. */
  power: 'on' | 'failing' | 'off';
  /** Called when it has lost power. */
  onPowerOff: (() => void) | null;
}

/**
 * The clock of one machine, with a small natural drift and offset. Faults move only its wall clock, as a bad
 * time server does, and never the monotonic clock on which timers run.
 */
export class Clock {
  static readonly EPOCH_MS = 1_700_000_000_000;
  readonly #ratio: number;
  readonly #offsetMs: number;
  readonly #isSteady: boolean;
  #bumpMs = 0;
  #drift = { ratio: 0, sinceNs: 0 };
  #strobe: (Strobe & { readonly sinceNs: number }) | null = null;

  /** A steady clock ignores faults. */
  constructor(driftRatio: number, offsetMs: number, isSteady = false) {
    this.#ratio = 1 + driftRatio;
    this.#offsetMs = offsetMs;
    this.#isSteady = isSteady;
  }

  monotonicMs(nowNs: number): number {
    return (nowNs / 1e6) * this.#ratio;
  }

  wallMs(nowNs: number): number {
    return Clock.EPOCH_MS + this.#offsetMs + this.monotonicMs(nowNs) + this.skewMs(nowNs);
  }

  /** True nanoseconds in which the local clock advances by `ms`. */
  toTrueNs(ms: number): number {
    return Math.ceil((ms * 1e6) / this.#ratio);
  }

  /** How far faults have moved the wall clock by now. */
  skewMs(nowNs: number): number {
    return this.#isSteady ? 0 : this.#bumpMs + this.#driftedMs(nowNs) + this.#strobedMs(nowNs);
  }

  bump(offsetMs: number): void {
    this.#bumpMs += offsetMs;
  }

  drift(nowNs: number, ratio: number): void {
    this.#bumpMs += this.#driftedMs(nowNs);
    this.#drift = { ratio, sinceNs: nowNs };
  }

  strobe(nowNs: number, strobe: Strobe): void {
    this.#strobe = { ...strobe, sinceNs: nowNs };
  }

  /** Undoes all clock faults. */
  reset(): void {
    this.#bumpMs = 0;
    this.#drift = { ratio: 0, sinceNs: 0 };
    this.#strobe = null;
  }

  #driftedMs(nowNs: number): number {
    return ((nowNs - this.#drift.sinceNs) / 1e6) * this.#drift.ratio;
  }

  #strobedMs(nowNs: number): number {
    if (this.#strobe === null) return 0;
    const { offsetMs, periodMs, sinceNs } = this.#strobe;
    return Math.floor((nowNs - sinceNs) / 1e6 / periodMs) % 2 === 0 ? offsetMs : 0;
  }
}
