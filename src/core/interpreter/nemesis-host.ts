/**
 * Runs the code of one nemesis, and blames it if that throws or does not finish. An error or a delay of a
 * fault is the deployment's or the system's, and does not count against the nemesis that awaits it.
 */
import type { ClientFaults } from '../client.ts';
import type { Cluster, Effect } from '../cluster.ts';
import { messageOf } from '../errors.ts';
import type { Eventual } from '../eventual.ts';
import type { Nemesis } from '../faults/nemesis.ts';
import { NemesisError } from '../faults/nemesis-error.ts';
import type { PlannedOp } from '../generator.ts';
import type { Completion } from '../history/op.ts';
import { isPromise } from '../maybe-promise.ts';
import { NS_PER_MS, seconds, type Time, type VirtualTask } from '../time.ts';
import { type NemesisBorder, nemesisCluster } from './nemesis-cluster.ts';

const DEFAULT_TIMEOUT_MS = 120_000;
const STALLED =
  'waits for something that the simulator does not run, such as real I/O or node:timers; ' +
  'await only the members of the cluster and the globals fetch and setTimeout';

interface OpenCall {
  readonly op: PlannedOp;
  /** Excludes the time of faults that have finished. */
  deadlineNs: number;
  isAsync: boolean;
  done: (completion: Completion) => void;
}

export class NemesisHost {
  readonly nemesis: Nemesis;
  readonly #time: Time;
  readonly #cluster: Cluster;
  readonly #onError: (error: NemesisError) => void;
  /** Set in the simulator. */
  readonly #task: VirtualTask | undefined;
  readonly #faultErrors = new Set<unknown>();
  #open: OpenCall | undefined;
  #latestF = '';
  /** Once it has returned a promise, each callback is followed by the promise callbacks that it causes. */
  #isAsync = false;
  #hasFailed = false;
  #waitCount = 0;
  #faultCount = 0;
  #faultsSinceNs = 0;

  constructor(nemesis: Nemesis, cluster: Cluster, onError: (error: NemesisError) => void) {
    this.nemesis = nemesis;
    this.#time = cluster.time;
    this.#onError = onError;
    const border: NemesisBorder = {
      leave: (code) => {
        // On a real deployment its code continues, and must not inject a fault after the last heal.
        if (this.#hasFailed) throw new Error('the run has ended');
        return this.#leave(code);
      },
      wait: (isFault) => this.#wait(isFault),
      onFaultError: (error) => this.#faultErrors.add(error),
    };
    this.#cluster = nemesisCluster(cluster, border);
    this.#task = cluster.time.newTask?.({
      name: nemesis.name,
      wait: () => this.#wait(false),
      errorFor: (predicate) => new NemesisError(nemesis.name, this.#latestF, predicate),
    });
  }

  /** The earliest time at which the open operation can be overdue. */
  get deadlineNs(): number {
    const faultsNs = this.#faultCount > 0 ? this.#time.nowNs() - this.#faultsSinceNs : 0;
    return (this.#open?.deadlineNs ?? Infinity) + faultsNs;
  }

  checkDeadline(): void {
    if (this.deadlineNs > this.#time.nowNs()) return;
    this.#fail(`did not finish within ${seconds(this.#timeoutNs)}; if it needs longer, set its timeoutMs`);
  }

  /** The operation does not complete if the nemesis is blamed. */
  invoke(op: PlannedOp, clients: ClientFaults | undefined): Completion | Eventual<Completion> {
    let completion: Completion | undefined;
    const open: OpenCall = {
      op,
      deadlineNs: this.#time.nowNs() + this.#timeoutNs,
      isAsync: false,
      done: (early) => {
        completion = early;
      },
    };
    [this.#open, this.#latestF, this.#faultsSinceNs] = [open, op.f, this.#time.nowNs()];
    this.#enter(() => this.#begin(open, clients));
    return (
      completion ??
      ((done) => {
        open.done = done;
      })
    );
  }

  #begin(open: OpenCall, clients: ClientFaults | undefined): void {
    const result = this.nemesis.invoke(open.op, this.#cluster, clients);
    const finish = (effect: Effect): void => this.#onEffect(open, effect);
    if (typeof result === 'function') result(finish);
    else if (!isPromise(result)) finish(result);
    else {
      open.isAsync = this.#isAsync = true;
      const settled = result.then(finish).catch((error: unknown) => this.#onThrown(error));
      if (this.#task === undefined) this.#time.hold(settled);
      else this.#resume(() => {});
    }
  }

  get #timeoutNs(): number {
    return Math.round((this.nemesis.timeoutMs ?? DEFAULT_TIMEOUT_MS) * NS_PER_MS);
  }

  #wait(isFault: boolean): (code: () => void) => void {
    this.#waitCount++;
    if (isFault && this.#faultCount++ === 0) this.#faultsSinceNs = this.#time.nowNs();
    let isOver = false;
    return (code) => {
      if (isOver) return;
      isOver = true;
      if (isFault && this.#faultCount === 1 && this.#open) this.#open.deadlineNs = this.deadlineNs;
      if (isFault) this.#faultCount--;
      this.#resume(() => {
        this.#waitCount--;
        code();
      });
    };
  }

  #resume(code: () => void): void {
    if (this.#task === undefined || !this.#isAsync) this.#enter(code);
    else
      this.#task.resume(
        () => this.#enter(code),
        () => this.#open?.isAsync && this.#waitCount === 0 && this.#fail(STALLED),
      );
  }

  #enter(code: () => void): void {
    try {
      if (this.#task === undefined) code();
      else this.#task.enter(code);
    } catch (error) {
      this.#onThrown(error);
    }
  }

  #leave<T>(code: () => T): T {
    return this.#task === undefined ? code() : this.#task.leave(code);
  }

  #onEffect(open: OpenCall, effect: Effect): void {
    if (open !== this.#open) return;
    if (typeof effect === 'object' && effect !== null) this.#complete(open, effect);
    else this.#fail(`returned ${effect}; it must return { count, evidence }`);
  }

  #onThrown(error: unknown): void {
    if (this.#faultErrors.has(error) && this.#open !== undefined) {
      const evidence = { error: messageOf(error) };
      this.#complete(this.#open, { count: 0, evidence, error: 'nemesis-failed' });
    } else this.#fail('threw an error', error);
  }

  #complete({ op, done }: OpenCall, { count, evidence, error }: Effect): void {
    this.#open = undefined;
    this.#faultErrors.clear();
    const value = { ...(op.value as object | undefined), effect: { count, evidence } };
    this.#leave(() => done({ type: 'info', value, ...(error === undefined ? {} : { error }) }));
  }

  #fail(predicate: string, thrown?: unknown): void {
    if (this.#hasFailed) return;
    [this.#hasFailed, this.#open] = [true, undefined];
    this.#leave(() => this.#onError(new NemesisError(this.nemesis.name, this.#latestF, predicate, thrown)));
  }
}
