/** Runs a target's invariant monitors in a simulated world, and turns what they report into a result. */
import { messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { Completion, Invocation } from '../../core/op.ts';
import {
  type InvariantMonitor,
  type InvariantViolation,
  type ObservedClient,
  type ObservedNode,
  type RunningNode,
  STATE_INVARIANTS,
  type StateInvariants,
} from '../../core/state-invariant.ts';
import type { Anomaly, CheckResult } from '../../core/verdict.ts';
import type { LogEvent } from '../env.ts';
import type { Machine } from './process.ts';
import type { SimWorld, WorldObserver } from './world.ts';

/** How long an idle system has to satisfy `eventually`, and how often it is asked. */
const SETTLE_S = 60;
const POLL_NS = 100e6;
const HOOKS = [
  'afterTurn',
  'onSend',
  'onMessage',
  'onLog',
  'afterClientTurn',
  'onCompletion',
  'eventually',
  'atEnd',
] as const;

class NodeView implements ObservedNode<unknown> {
  readonly id: NodeId;
  readonly #machine: Machine;

  constructor(machine: Machine) {
    this.id = machine.id;
    this.#machine = machine;
  }

  get program(): unknown {
    return this.#machine.process?.handler ?? null;
  }

  get diskLosses(): number {
    return this.#machine.diskLosses;
  }

  files(): ReadonlyMap<string, number> {
    return this.#machine.storage!.sizes();
  }

  durableSize(file: string): number | null {
    return this.#machine.storage!.durableSize(file);
  }
}

export class InvariantChecker implements WorldObserver {
  readonly #world: SimWorld;
  /** By machine index: the nodes are the first machines of a world. */
  readonly #nodes: readonly NodeView[];
  readonly #violations = new Map<string, Anomaly>();
  #monitors: readonly InvariantMonitor<unknown>[] = [];
  /** Set once a monitor has thrown. */
  #error: string | null = null;
  #turns = 0;
  /** Set while `eventually` or `atEnd` is called. */
  #provisional: InvariantViolation[] | null = null;

  constructor(world: SimWorld, invariants: StateInvariants<unknown>) {
    this.#world = world;
    this.#nodes = world.nodes.map((id) => new NodeView(world.machine(id)));
    try {
      const created = invariants({
        nodes: this.#nodes,
        settings: world.settings,
        get timeMs() {
          return world.nowNs / 1e6;
        },
        get isFaultFree() {
          return world.isFaultFree;
        },
        fail: (violation) => this.#fail(violation),
      });
      this.#monitors = validated([created].flat());
    } catch (error) {
      this.#stop(error);
    }
  }

  afterTurn(machine: Machine): void {
    const node = this.#nodes[machine.index] as RunningNode<unknown>;
    if (node.program === null) return;
    this.#turns++;
    try {
      for (const monitor of this.#monitors) monitor.afterTurn?.(node);
    } catch (error) {
      this.#stop(error);
    }
  }

  onSend(from: Machine, to: NodeId, message: unknown): void {
    const node = this.#nodes[from.index] as RunningNode<unknown>;
    // A program that sends from its constructor cannot be observed yet.
    if (node.program === null) return;
    try {
      for (const monitor of this.#monitors) monitor.onSend?.(node, to, message);
    } catch (error) {
      this.#stop(error);
    }
  }

  /** A node cannot know that a client is gone, so a monitor sees an ordinary send. */
  onUndeliverable(from: Machine, to: NodeId, message: unknown): void {
    if (typeof to !== 'string' || to === '') {
      const text = `${from.id} sent a message without a recipient`;
      this.#record({ invariant: 'recipient', message: text, nodes: from.storage === null ? [] : [from.id] });
    }
    if (from.storage !== null) this.onSend(from, to, message);
  }

  onMessage(machine: Machine, from: NodeId, message: unknown): void {
    const node = this.#nodes[machine.index] as RunningNode<unknown>;
    if (node.program === null) return;
    try {
      for (const monitor of this.#monitors) monitor.onMessage?.(node, from, message);
    } catch (error) {
      this.#stop(error);
    }
  }

  onLog(machine: Machine, event: LogEvent): void {
    const node = this.#nodes[machine.index] as RunningNode<unknown>;
    if (node.program === null) return;
    try {
      for (const monitor of this.#monitors) monitor.onLog?.(node, event);
    } catch (error) {
      this.#stop(error);
    }
  }

  afterClientTurn(client: ObservedClient): void {
    try {
      for (const monitor of this.#monitors) monitor.afterClientTurn?.(client);
    } catch (error) {
      this.#stop(error);
    }
  }

  onCompletion(client: ObservedClient, operation: Invocation, completion: Completion): void {
    try {
      for (const monitor of this.#monitors) monitor.onCompletion?.(client, operation, completion);
    } catch (error) {
      this.#stop(error);
    }
  }

  onClientError(client: string, message: string): void {
    this.#record({ invariant: 'client-error', message: `client ${client} threw: ${message}`, nodes: [] });
  }

  /** Polls the monitors' `eventually` in virtual time, until each has held once or the time is up. */
  settle(done: () => void): void {
    const endNs = this.#world.nowNs;
    const poll = (monitors: readonly InvariantMonitor<unknown>[]): void => {
      const reports = monitors.map((monitor) => this.#collect(() => monitor.eventually?.()));
      const unsettled = monitors.filter((_, i) => reports[i]!.length > 0);
      if (unsettled.length > 0 && this.#world.nowNs < endNs + SETTLE_S * 1e9) {
        this.#world.wakeAt(this.#world.nowNs + POLL_NS, () => poll(unsettled));
        return;
      }
      // It is dated at the end of the run, which is as long as a reproduction has to be.
      const wait = `even ${SETTLE_S} s later, without faults and clients`;
      for (const each of reports.flat())
        this.#record({ ...each, message: `${wait}, ${each.message}` }, endNs);
      for (const monitor of this.#monitors)
        for (const each of this.#collect(() => monitor.atEnd?.())) this.#record(each, endNs);
      done();
    };
    poll(this.#monitors);
  }

  /** What `check` reports, unrecorded. */
  #collect(check: () => void): readonly InvariantViolation[] {
    if (this.#error !== null) return [];
    const reported: InvariantViolation[] = [];
    this.#provisional = reported;
    try {
      check();
      return reported;
    } catch (error) {
      this.#stop(error);
      return [];
    } finally {
      this.#provisional = null;
    }
  }

  #fail(violation: InvariantViolation): void {
    if (typeof violation?.invariant !== 'string' || typeof violation.message !== 'string')
      throw new TypeError('fail() takes an object like { invariant, message, nodes }');
    if (this.#provisional === null) this.#record(violation);
    else this.#provisional.push(violation);
  }

  #record(violation: InvariantViolation, atNs = this.#world.nowNs): void {
    if (this.#violations.has(violation.invariant)) return;
    const { actor, eventCount } = this.#world;
    const { invariant, message, nodes = this.#world.nodes.filter((id) => id === actor) } = violation;
    const involved = [...new Set(nodes)];
    const where = involved.length === 0 ? '' : ` on ${involved.join(', ')}`;
    this.#violations.set(invariant, {
      type: invariant,
      message: `${invariant} violated at ${(atNs / 1e9).toFixed(3)} s${where}: ${message}`,
      ops: [],
      atNs,
      detail: { nodes: involved, turn: eventCount },
    });
  }

  /** The monitors' state cannot be trusted after an exception. It must not look like a crash of the node. */
  #stop(error: unknown): void {
    this.#error = `an invariant monitor threw at ${(this.#world.nowNs / 1e9).toFixed(3)} s: ${messageOf(error)}`;
    this.#monitors = [];
  }

  get result(): CheckResult {
    const anomalies = [...this.#violations.values()];
    const result = { checker: STATE_INVARIANTS, anomalies };
    if (anomalies.length > 0)
      return { ...result, valid: false, summary: `violated: ${[...this.#violations.keys()].join(', ')}` };
    if (this.#error !== null) return { ...result, valid: 'unknown', summary: this.#error };
    return { ...result, valid: true, summary: `held after each of ${this.#turns} turns` };
  }
}

/** A monitor with a misspelled method would check nothing. */
function validated(monitors: readonly InvariantMonitor<unknown>[]): readonly InvariantMonitor<unknown>[] {
  if (monitors.every((each) => HOOKS.some((hook) => typeof each?.[hook] === 'function'))) return monitors;
  throw new TypeError(`"invariants" must return objects with one of the methods ${HOOKS.join(', ')}`);
}
