/** A target on `Env` in the simulator: its nodes and each of its clients are processes of the world. */
import type { Client } from '../../core/client.ts';
import type { Faults } from '../../core/cluster.ts';
import { FaultlineError, messageOf } from '../../core/errors.ts';
import type { Completion, Invocation } from '../../core/history/op.ts';
import type { NodeId } from '../../core/node.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import { asProgram } from '../../env/assertions/ambient.ts';
import { envStackSource } from '../../runtimes/env/env-stacks.ts';
import { MonitoredClient } from '../../runtimes/env/monitored-client.ts';
import { SimEnv } from '../../runtimes/env/sim-env.ts';
import { Guard } from '../../sim/guard.ts';
import { InvariantChecker } from '../../sim/invariant-checker.ts';
import type { Machine } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';
import { programTarget } from '../../target/server-target.ts';
import { ServingNodeTracker } from '../../target/serving-node.ts';
import type { ClientFactory, Target } from '../../target/target.ts';
import type { ClusterSpec } from '../deployment.ts';
import { ownFaults } from '../members/member-faults.ts';
import { invariantsOf, type SimSystem } from './system.ts';

function programOf({ process }: Machine): unknown {
  return process?.handler;
}

export class EnvSystem implements SimSystem {
  readonly guard = new Guard();
  readonly faults: Pick<Faults, 'members' | 'failpoints'>;
  readonly #world: SimWorld;
  readonly #spec: ClusterSpec;
  readonly #target: Target;
  readonly #invariants: InvariantChecker | undefined;

  constructor(world: SimWorld, spec: ClusterSpec) {
    this.#world = world;
    this.#spec = spec;
    this.#target = programTarget(spec.target);
    const invariants = invariantsOf(spec);
    this.#invariants =
      invariants && new InvariantChecker(world, { invariants, workload: spec.workload, programOf });
    if (this.#invariants !== undefined) world.observers.push(this.#invariants);
    this.faults = ownFaults(this.#target, this.#open.bind(this));
    world.actions?.stackSources.push(envStackSource());
    this.#setDistances();
    for (const node of spec.nodes) this.boot(node);
  }

  #setDistances(): void {
    const { nodes } = this.#spec;
    const { distanceMs } = this.#target;
    if (distanceMs === undefined) return;
    for (const from of nodes)
      for (const to of nodes.filter((node) => node !== from)) {
        const link = this.#world.link(this.#world.machine(from), this.#world.machine(to));
        link.distanceMs = distanceMs([from, to], this.#spec);
      }
  }

  get invariants(): CheckResult | undefined {
    return this.#invariants?.result;
  }

  settle(done: () => void): void {
    if (this.#invariants === undefined) done();
    else this.#invariants.settle(done);
  }

  ready(): void {}

  boot(node: NodeId): void {
    const process = this.#world.spawn(this.#world.machine(node));
    const env = new SimEnv(this.#world, process, this.#target.protocol);
    const factory = this.#spec.bug?.program ?? this.#target.program;
    this.#world.begin(process, () => {
      const program = factory(env);
      process.handler = program;
      program.onStart();
    });
  }

  roleOf(node: NodeId): string {
    return this.#world.machine(node).process!.handler?.role?.() ?? 'unknown';
  }

  client(process: number, node: NodeId): Client {
    const factory = this.#target.clients[this.#spec.workload]!;
    return this.#open(`c${process}`, factory, node, `t${process % this.#spec.concurrency}`);
  }

  /** The history shows only an indeterminate operation, or nothing if none was in flight. */
  #onClientError(id: string, error: unknown): void {
    const message = messageOf(error);
    const text = `client-error ${JSON.stringify({ message, stack: error instanceof Error ? error.stack : '' })}`;
    this.#spec.onLog({ node: id, timeNs: this.#world.nowNs, text });
    this.#invariants?.onClientError(id, message);
  }

  /** The label keys its noise. */
  #open<M>(id: string, factory: ClientFactory<M>, node: NodeId, label = id): Client {
    const isOfWorkload = factory === this.#target.clients[this.#spec.workload];
    const world = this.#world;
    const running = world.spawn(
      isOfWorkload ? world.addClient(id, label) : world.addMachine(id, label, null),
    );
    const env = new SimEnv<M>(this.#world, running, this.#target.protocol);
    env.opTimeoutMs = this.#spec.opTimeoutMs;
    const own = asProgram(running.assertionSink, () => factory(env, node));
    // The other clients belong to the harness.
    const isMonitored = isOfWorkload || factory === this.#target.membership;
    const program =
      this.#invariants && isMonitored ? new MonitoredClient(own, running, this.#invariants) : own;
    const tracker = new ServingNodeTracker(env, program);
    running.handler = tracker;
    let current: ((completion: Completion) => void) | null = null;
    running.onExit = (error) => {
      this.#onClientError(id, error);
      current?.({ type: 'info', error: 'client-error' });
    };
    const call = (method: () => void) => {
      try {
        asProgram(running.assertionSink, method);
      } catch (error) {
        if (!(error instanceof FaultlineError)) this.#onClientError(id, error);
        throw error;
      }
    };
    return {
      invoke: (op: Invocation, done: (completion: Completion) => void) => {
        current = done;
        tracker.reset();
        call(() => program.invoke(op, done));
      },
      get servingNode() {
        return tracker.node;
      },
      close: () => {
        call(() => program.close());
        this.#world.removeMachine(id);
      },
    };
  }
}
