/** A cluster in the simulator: nodes and clients as processes of one `SimWorld`. */
import type { Client } from '../../core/client.ts';
import type { Cluster, Faults, NodeExit, TraceView } from '../../core/cluster.ts';
import type { ClusterView, NodeView } from '../../core/context.ts';
import { NEMESIS_PROCESS, type NewOp } from '../../core/history.ts';
import type { NodeId } from '../../core/node.ts';
import type { Completion, Invocation } from '../../core/op.ts';
import type { CheckResult } from '../../core/verdict.ts';
import { asProgram } from '../../env/assertions/ambient.ts';
import type { LogEvent } from '../../env/env.ts';
import { programTarget } from '../../env/server-target.ts';
import { ServingNodeTracker } from '../../env/serving-node.ts';
import { InvariantChecker } from '../../env/sim/invariant-checker.ts';
import { SimEnv } from '../../env/sim/sim-env.ts';
import { KIND } from '../../env/sim/trace.ts';
import { SimWorld } from '../../env/sim/world.ts';
import type { ClientFactory, Target } from '../../env/target.ts';
import type { ClusterSpec } from '../deployment.ts';
import { ownFaults } from '../members/member-faults.ts';
import { type SimFaults, simFaults } from './faults.ts';
import { SimTime } from './time.ts';

function logText(event: LogEvent): string {
  if ('antithesis_assert' in event) return JSON.stringify(event);
  const { name, ...fields } = event;
  return `${name} ${JSON.stringify(fields)}`;
}

export class SimCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly time: SimTime;
  readonly faults: SimFaults & Faults;
  readonly view: ClusterView;
  readonly world: SimWorld;
  readonly #spec: ClusterSpec;
  readonly #target: Target;
  readonly #invariants: InvariantChecker | undefined;

  constructor(spec: ClusterSpec) {
    this.#spec = spec;
    this.#target = programTarget(spec.target);
    this.nodes = spec.nodes;
    this.world = new SimWorld({
      seed: spec.seed,
      forks: spec.forks,
      whatIf: spec.whatIf,
      onSend: spec.onSend,
      onTurn: spec.onTurn,
      onNodeEvent: spec.onNodeEvent,
      nodes: spec.nodes,
      settings: spec.settings,
      recordTrace: spec.recordTrace ?? false,
      onLog: (node, timeNs, event) => spec.onLog({ node, timeNs, text: logText(event) }),
    });
    const { invariants } = this.#target;
    this.#invariants = invariants && new InvariantChecker(this.world, invariants);
    if (this.#invariants !== undefined) this.world.observers.push(this.#invariants);
    this.time = new SimTime(this.world);
    this.faults = {
      ...simFaults(this.world, (node) => this.#boot(node)),
      ...ownFaults(this.#target, this.#open.bind(this)),
    };
    const nodeViews = () => this.nodes.map((node) => this.#view(node));
    this.view = Object.defineProperty({} as ClusterView, 'nodes', { get: nodeViews, enumerable: true });
    this.#place();
    for (const node of spec.nodes) this.#boot(node);
  }

  /** Puts nodes as far apart as the target has them. */
  #place(): void {
    const { nodes } = this.#spec;
    const { distanceMs } = this.#target;
    if (distanceMs === undefined) return;
    for (const from of nodes)
      for (const to of nodes.filter((node) => node !== from)) {
        const link = this.world.link(this.world.machine(from), this.world.machine(to));
        link.distanceMs = distanceMs([from, to], this.#spec);
      }
  }

  get trace(): TraceView {
    return this.world.trace;
  }

  get invariants(): CheckResult | undefined {
    return this.#invariants?.result;
  }

  get exits(): readonly NodeExit[] {
    return this.world.exits;
  }

  #boot(node: NodeId): void {
    const process = this.world.spawn(this.world.machine(node));
    const env = new SimEnv(this.world, process, this.#target.protocol);
    const factory = this.#spec.bug?.program ?? this.#target.program;
    this.world.begin(process, () => {
      const program = factory(env);
      process.handler = program;
      program.onStart();
    });
  }

  #view(node: NodeId): NodeView {
    if (this.faults.process.isDown(node)) return { id: node, state: 'down', role: 'unknown' };
    const process = this.world.machine(node).process!;
    return {
      id: node,
      state: process.paused ? 'paused' : 'up',
      role: process.handler?.role?.() ?? 'unknown',
    };
  }

  client(process: number, node: NodeId): Client {
    const factory = this.#target.clients[this.#spec.workload]!;
    return this.#open(`c${process}`, factory, node, `t${process % this.#spec.concurrency}`);
  }

  /** The label keys its noise. */
  #open<M>(id: string, factory: ClientFactory<M>, node: NodeId, label = id): Client {
    const running = this.world.spawn(this.world.addMachine(id, label, null));
    const env = new SimEnv<M>(this.world, running, this.#target.protocol);
    const program = asProgram(running.assertionSink, () => factory(env, node));
    const tracker = new ServingNodeTracker(env, program);
    running.handler = tracker;
    let current: ((completion: Completion) => void) | null = null;
    running.onExit = () => current?.({ type: 'info', error: 'client-error' });
    return {
      invoke: (op: Invocation, done: (completion: Completion) => void) => {
        current = done;
        tracker.reset();
        asProgram(running.assertionSink, () => program.invoke(op, done));
      },
      get servingNode() {
        return tracker.node;
      },
      close: () => {
        program.close();
        this.world.removeMachine(id);
      },
    };
  }

  observe(op: NewOp): void {
    const process = op.process === 'nemesis' ? NEMESIS_PROCESS : op.process;
    const kind = op.process === 'nemesis' ? KIND.fault : KIND.operation;
    this.world.note(
      kind,
      process,
      `${op.type} ${op.f} ${op.key ?? ''} ${JSON.stringify(op.value)} ${op.error ?? ''}`,
    );
  }

  ready(): void {}

  heal(): void {
    this.faults.net.mend();
    this.faults.net.unshape?.();
    this.faults.process.resume?.(this.nodes);
    this.faults.clock.reset();
    this.faults.disk.free(this.nodes);
    this.faults.disk.disarm(this.nodes);
    this.faults.disk.unslow(this.nodes);
    this.faults.disk.repair(this.nodes);
    this.faults.process.start(this.nodes);
  }

  close(): void {}
}
