/** One node of a server target across its incarnations: its start, its readiness, and its restart policy. */

import type { NodeHealth } from '../../core/cluster.ts';
import type { NodeView } from '../../core/context.ts';
import { FaultlineError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { LifeCycle } from './definition.ts';
import { hookCheck, type Polling, poll } from './readiness.ts';
import { Restarts } from './restarts.ts';
import { StartError } from './start-error.ts';
import type { ControlClock } from './timeout.ts';
import { VersionStarts } from './version-starts.ts';

/** What differs between the simulator and real deployments. */
export interface NodeDriver {
  state(): NodeView['state'];
  /**
   * Starts the node unless it is running, and resolves when its port is open. Rejects with `node-died` or
   * `start-timeout`.
   */
  start(): Promise<void>;
  /** Whether its port accepts connections. */
  isListening(): boolean | Promise<boolean>;
  /** The deployment's own health check. */
  readonly probe?: (() => Promise<NodeHealth>) | undefined;
  /** The time since the deployment's own supervisor restarted it; Infinity after any other start. */
  readonly msSinceRestart?: (() => number) | undefined;
  /** Turns the deployment's own restart policy off, or on again. */
  readonly suspendRestarts?: ((isSuspended: boolean) => Promise<void>) | undefined;
  /** The total time for which the deployment itself has delayed starts. No timeout counts it. */
  readonly excusedMs?: (() => number) | undefined;
  /** Whether its start waits for the deployment, such as a container engine, and not for its program. */
  isWithheld?(): boolean;
  /** What the user can do if a restart takes too long. */
  readonly slowStartAdvice?: string;
  /** Its last log lines, for error messages. */
  lastLines(): readonly string[];
}

/**
 * `down`: not started yet, or ended by a fault. `waiting`: for the nodes that it starts after. `failed`: its
 * start failed without an exit, so it may be running. `exited`: by itself, and no policy restarts it.
 */
export type Phase = 'down' | 'waiting' | 'starting' | 'up' | 'backoff' | 'failed' | 'exited';

/** `changing`: it is leaving its cluster or rejoining it, and may exit. `removed`: it must stay down. */
export type Membership = 'member' | 'changing' | 'removed';

type StartCheck = Pick<Polling, 'check' | 'silence' | 'expectedMs'>;

export interface NodeSupervision {
  readonly clock: ControlClock;
  /** Calls `fn` soon, where it may use promises and timers. */
  defer(fn: () => void): void;
  /** The node has become ready, or may be started. */
  onChange(): void;
}

export class SupervisedNode {
  readonly id: NodeId;
  readonly lifeCycle: LifeCycle;
  readonly driver: NodeDriver;
  readonly restarts = new Restarts();
  readonly versionStarts = new VersionStarts();
  phase: Phase = 'down';
  membership: Membership = 'member';
  /** Why it has failed or exited. */
  error: FaultlineError | undefined;
  /** What its latest failed start was missing. */
  toInstall: string | undefined;
  /** Why it last exited by itself. */
  exitReason = '';
  /** The driver is starting its process. */
  isLaunching = false;
  /** A fault was active during its latest start, so a failure of that start proves nothing. */
  wasDisturbed = false;
  /**
   * Its process has not been ready yet, and a fault may have kept that process from a node that it needs.
   * `wasDisturbed` concerns one wait for readiness, and a process can outlast several of those.
   */
  isExposed = false;
  /** No policy covers its latest exit, but a fault had hit that start, so it is started again. */
  isStartRetried = false;
  /** When it first exited without having been ready since. */
  failingSinceMs: number | undefined;
  /**
   * How long the first call of `ready` that passed took. Infinity until then, and again with a new disk or
   * version, because `ready` may then do one-time set-up.
   */
  readyCallMs = Infinity;
  readonly #supervision: NodeSupervision;
  /** Changes with the phase, which abandons the start or the backoff in progress. */
  #epoch = 0;

  constructor(id: NodeId, lifeCycle: LifeCycle, driver: NodeDriver, supervision: NodeSupervision) {
    this.id = id;
    this.lifeCycle = lifeCycle;
    this.driver = driver;
    this.#supervision = supervision;
  }

  /** What must succeed after each start, in order. */
  get checks(): StartCheck[] {
    const { afterStart, ready } = this.lifeCycle;
    const { probe } = this.driver;
    return [
      ...(afterStart ? [hookCheck('afterStart', afterStart)] : []),
      ...(probe
        ? [{ check: async () => (await probe()).problem, silence: 'did not respond to its health check' }]
        : []),
      ...(ready ? [this.#readyCheck(ready)] : []),
    ];
  }

  #readyCheck(ready: () => unknown): StartCheck {
    const { clock } = this.#supervision;
    const { check, silence } = hookCheck('ready', ready);
    const timedCheck = async (): Promise<string | undefined> => {
      const calledMs = clock.monotonicMs();
      const problem = await check();
      if (problem === undefined && this.readyCallMs === Infinity)
        this.readyCallMs = clock.monotonicMs() - calledMs;
      return problem;
    };
    return { check: timedCheck, silence: `the target's ${silence}`, expectedMs: this.readyCallMs };
  }

  get needs(): readonly NodeId[] {
    return this.lifeCycle.needs ?? this.lifeCycle.after;
  }

  /** It is due to run, but faultline or the deployment has not started its process yet. */
  get isWithheld(): boolean {
    return this.phase === 'backoff' || (this.phase === 'starting' && this.driver.isWithheld?.() === true);
  }

  enter(phase: Phase): void {
    this.phase = phase;
    this.#epoch++;
    if (phase !== 'waiting' && phase !== 'starting' && phase !== 'failed') this.isExposed = false;
    if (phase === 'up') this.versionStarts.onReady();
    if (phase === 'down' || phase === 'up') this.failingSinceMs = undefined;
  }

  /** Starts it and waits until it is ready. Rejects only if the deployment itself fails. */
  async launch(): Promise<void> {
    this.enter('starting');
    const epoch = this.#epoch;
    const isAbandoned = (): boolean => this.#epoch !== epoch;
    try {
      await this.#startProcess();
      await this.#untilReady(isAbandoned);
      if (!isAbandoned()) this.enter('up');
    } catch (error) {
      if (!isNodesFault(error)) throw error;
      this.toInstall = error instanceof StartError ? error.toInstall : undefined;
      if (!isAbandoned()) this.enter('failed');
      if (this.phase === 'failed' || this.phase === 'exited') this.error = error;
    } finally {
      this.#supervision.onChange();
    }
  }

  async #startProcess(): Promise<void> {
    this.isLaunching = true;
    try {
      await this.driver.start();
    } finally {
      this.isLaunching = false;
    }
  }

  async #untilReady(isAbandoned: () => boolean): Promise<void> {
    const { clock } = this.#supervision;
    const { readyTimeoutS: timeoutS, timeoutName = 'readyTimeoutS' } = this.lifeCycle;
    for (const check of this.checks) {
      const problem = await poll({
        ...check,
        timeoutS,
        clock,
        isAbandoned,
        excusedMs: this.driver.excusedMs,
      });
      if (problem === undefined || isAbandoned()) continue;
      const predicate = `did not get ready within ${timeoutS} s (${timeoutName}): ${problem}`;
      throw this.#startError('start-timeout', [predicate, ...this.driver.lastLines()].join('; '));
    }
  }

  #startError(code: string, predicate: string): StartError {
    return new StartError(code, this.id, predicate, undefined, this.lifeCycle.noun);
  }

  /** The node has exited by itself. Returns whether it is restarted; with `isFinal`, it never is. */
  onExit(reason: string, isFailure: boolean, isFinal = false): boolean {
    this.exitReason = reason;
    const { restart } = this.lifeCycle;
    const { clock, defer, onChange } = this.#supervision;
    const hasPolicy = restart !== 'no' && (restart !== 'on-failure' || isFailure);
    // A service that connects before it listens is right to exit if it cannot connect. A node that can never
    // start again also fails the retry that follows the last heal, and that exit counts.
    this.isStartRetried = !isFinal && !hasPolicy && this.isExposed && this.needs.length > 0;
    if (isFinal || !(hasPolicy || this.isStartRetried)) {
      this.enter('exited');
      this.error = this.#startError('node-died', `exited: ${reason}`);
      return false;
    }
    // It has beaten a kill to it, and stays down until that is healed.
    if (this.phase === 'down') return true;
    this.enter('backoff');
    const epoch = this.#epoch;
    defer(() => {
      this.restarts.add(clock.monotonicMs(), reason);
      if (this.#epoch !== epoch) return;
      this.failingSinceMs ??= clock.monotonicMs();
      clock.after(this.restarts.backoffMs, () => {
        if (this.#epoch !== epoch) return;
        this.enter('waiting');
        onChange();
      });
    });
    return true;
  }
}

export function isNodesFault(error: unknown): error is FaultlineError {
  return error instanceof FaultlineError && (error.code === 'node-died' || error.code === 'start-timeout');
}
