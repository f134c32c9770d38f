/** A cluster in the simulator: nodes and clients as processes of one `SimWorld`. */

import type { Client } from '../../core/client.ts';
import type { Cluster, Faults, NodeExit, NodeHealth, Recovery, TraceView } from '../../core/cluster.ts';
import { type ClusterEvidence, gatheredEvidence } from '../../core/cluster-evidence.ts';
import type { FileCoverage } from '../../core/code-coverage.ts';
import type { ClusterView, NodeView } from '../../core/context.ts';
import type { FileCallCounts } from '../../core/file-calls.ts';
import type { FileDigest, HostLookup } from '../../core/fingerprint.ts';
import { NEMESIS_PROCESS, type NewOp } from '../../core/history/history.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { MaybePromise } from '../../core/maybe-promise.ts';
import type { NodeId } from '../../core/node.ts';
import type { ClusterServers } from '../../core/node-exec.ts';
import type { NodeFacts } from '../../core/node-facts.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import type { LogEvent } from '../../env/env.ts';
import { snapshotOf } from '../../sim/disk-snapshot.ts';
import { KIND } from '../../sim/trace.ts';
import { SimTriggers } from '../../sim/triggers.ts';
import { SimWorld } from '../../sim/world.ts';
import type { ClusterSpec } from '../deployment.ts';
import { supervisedFaults } from '../server/supervised-faults.ts';
import { EnvSystem } from './env-system.ts';
import { SimDeployFaults } from './faults/deploy-faults.ts';
import { countFileCalls } from './faults/file-calls.ts';
import { type SimFaults, simFaults } from './faults.ts';
import { SimLateExits } from './late-exits.ts';
import { SimNodeCommands } from './node-commands.ts';
import type { SimSystem, SimSystemFactory } from './system.ts';
import { SimTime } from './time.ts';

function logText(event: LogEvent): string {
  if ('antithesis_assert' in event) return JSON.stringify(event);
  const { name, ...fields } = event;
  return `${name} ${JSON.stringify(fields)}`;
}

/** Its JSON, with a shortcut for the most frequent values. */
function valueText(value: unknown): string {
  return `${value === null || Number.isFinite(value) ? value : JSON.stringify(value)}`;
}

export class SimCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly clientNodes: readonly NodeId[];
  readonly time: SimTime;
  readonly faults: SimFaults & Faults;
  readonly view: ClusterView;
  readonly world: SimWorld;
  readonly triggers: SimTriggers | undefined;
  readonly recovery: Recovery | undefined;
  readonly fileCalls: FileCallCounts;
  inputDigests: readonly FileDigest[] = [];
  readonly #system: SimSystem;
  readonly #lateExits: SimLateExits;
  readonly #writers: ReadonlySet<NodeId>;

  constructor(spec: ClusterSpec, createSystem: SimSystemFactory = (world) => new EnvSystem(world, spec)) {
    this.nodes = spec.nodes;
    this.world = new SimWorld({
      seed: spec.seed,
      forks: spec.forks,
      whatIf: spec.whatIf,
      ...spec.observers,
      nodes: spec.nodes,
      settings: spec.settings,
      recordTrace: spec.recordTrace ?? false,
      onLog: (node, timeNs, event) => {
        const text = logText(event);
        this.world.actions?.add(node, { kind: 'log', text });
        spec.onLog({ node, timeNs, text });
      },
    });
    this.triggers = spec.triggers && new SimTriggers(this.world, { ...spec, ...spec.triggers });
    if (this.triggers !== undefined) this.world.observers.push(this.triggers);
    this.#lateExits = new SimLateExits(this.world, (node) => this.#system.boot(node));
    this.#system = createSystem(this.world, this.#lateExits);
    this.clientNodes = this.#system.clientNodes ?? spec.nodes;
    this.time = new SimTime(this.world, this.#system.guard, this.#system.fetch);
    const system = this.#system;
    const booter = {
      boot: (node: NodeId) => system.boot(node),
      hasExited: (node: NodeId) => system.supervisor?.hasExited(node) ?? false,
      isRemoved: (node: NodeId) => system.supervisor?.isRemoved(node) ?? false,
    };
    const nodeViews = () =>
      this.nodes.map((node) => ({
        ...this.#view(node),
        ...system.versions?.viewOf(node),
        ...system.supervisor?.viewOf(node),
        ...system.serverOf?.(node)?.view,
      }));
    this.view = Object.defineProperties({} as ClusterView, {
      nodes: { get: nodeViews, enumerable: true },
      steps: { get: () => system.stepWatcher?.steps },
      callSites: { get: () => system.stalls?.sites },
    });
    const deploys = new SimDeployFaults(this.world, system, this.view);
    const own = simFaults(this.world, booter);
    own.disk.watchesFiles = spec.needs?.includes('disk.corrupt') === true;
    const watched = spec.needs?.includes('disk.full') ? this.#lateExits.watch(own) : own;
    const faults = { ...watched, deploys, ...system.faults };
    this.recovery = system.recovery;
    const { counts, writers } = countFileCalls(
      this.world,
      (node) => !own.process.isDown(node) && !system.supervisor?.viewOf(node).isStarting,
    );
    this.fileCalls = counts;
    this.#writers = writers;
    this.faults = this.recovery === undefined ? faults : supervisedFaults(faults, () => system.supervisor);
  }

  get trace(): TraceView {
    return this.world.trace;
  }

  get inspection(): Inspection {
    return {
      diskOf: (node) => snapshotOf(this.world.machine(node).storage!.root),
      setCause: (cause) => this.world.setCause(cause),
      unwatched: (work) => this.time.unwatched(work),
      commands:
        this.#system.serverOf && new SimNodeCommands(this.world, this.time, this.#system, this.faults),
    };
  }

  get servers(): ClusterServers | undefined {
    return this.#system.servers;
  }

  get invariants(): CheckResult | undefined {
    return this.#system.invariants;
  }

  get checkers(): readonly Checker[] {
    return this.#system.checkers ?? [];
  }

  get exits(): readonly NodeExit[] {
    const all = this.#lateExits.attributed(this.#system.exits ?? this.world.exits);
    return all.filter((_, i) => !this.#system.isExitExcused?.(i));
  }

  #view(node: NodeId): NodeView {
    if (this.faults.process.isDown(node)) return { id: node, state: 'down', role: 'unknown' };
    const process = this.world.machine(node).process!;
    return {
      id: node,
      state: process.paused ? 'paused' : 'up',
      role: this.#system.roleOf(node),
    };
  }

  client(process: number, node: NodeId): Client {
    return this.#system.client(process, node);
  }

  evidence(): ClusterEvidence {
    const callSites = this.#system.callSites?.();
    return { ...gatheredEvidence(this), ...(callSites && { callSites }) };
  }

  codeCoverage(): readonly FileCoverage[] {
    return this.#system.codeCoverage?.() ?? [];
  }

  usedLinks(): readonly (readonly [NodeId, NodeId])[] {
    const hasSent = (from: NodeId, to: NodeId): boolean =>
      this.world.machine(from).links[this.world.machine(to).index]?.hasCarriedData === true;
    return this.nodes
      .flatMap((first, i) => this.nodes.slice(i + 1).map((second) => [first, second] as const))
      .filter(([first, second]) => hasSent(first, second) || hasSent(second, first));
  }

  nodeFacts(): readonly NodeFacts[] | undefined {
    if (this.#system.serverOf === undefined) return undefined;
    return this.nodes.map((id) => {
      const { programs, callees, hasThreads } = this.world.machine(id);
      return {
        id,
        programs: [...programs],
        callees: this.nodes.filter((other) => other !== id && callees.has(other)),
        writesFiles: this.#writers.has(id),
        ...(hasThreads && { hasThreads }),
        isSpared: this.#system.serverOf!(id)?.view?.isSpared === true,
      };
    });
  }

  nativeFiles(): readonly string[] {
    return this.#system.nativeFiles?.() ?? [];
  }

  hostLookups(): readonly HostLookup[] {
    return this.#system.hostLookups?.() ?? [];
  }

  simulatorGaps(): CheckResult | undefined {
    return this.#system.gaps?.result;
  }

  diskReach(): CheckResult | undefined {
    return this.#system.diskReach?.();
  }

  unsyncedData(): CheckResult | undefined {
    return this.#system.supervisor === undefined ? undefined : this.faults.disk.unsyncedData();
  }

  lastWords(): readonly string[] {
    return this.#system.lastWords?.() ?? [];
  }

  observe(op: NewOp): void {
    this.faults.disk.onOperation(op);
    const process = op.process === 'nemesis' ? NEMESIS_PROCESS : op.process;
    const kind = op.process === 'nemesis' ? KIND.fault : KIND.operation;
    const words = [op.type, op.f, `${op.key ?? ''}`, valueText(op.value), `${op.error ?? ''}`];
    if (op.process === 'nemesis') this.world.isFaultFree = false;
    this.world.note(kind, process, words);
    this.world.actions?.onHistory(op.process, op.type);
  }

  ready(): MaybePromise<void> {
    return this.#system.ready(this.time, this.faults);
  }

  isStarting(): boolean {
    return this.#system.isStarting?.() ?? false;
  }

  awaitedNodes(): readonly NodeId[] {
    return this.#system.supervisor?.awaitedNodes ?? [];
  }

  heal(): void {
    this.faults.net.mend();
    this.faults.net.unshape?.();
    this.faults.connections?.stopResets();
    this.faults.connections?.stopDrops();
    this.faults.proxy?.heal();
    this.faults.steps?.heal();
    this.faults.stalls?.heal();
    this.faults.dns?.heal(this.nodes);
    this.faults.process.resume?.(this.nodes);
    this.faults.clock.reset();
    this.faults.disk.free(this.nodes);
    this.faults.disk.disarm(this.nodes);
    this.faults.disk.unfail(this.nodes);
    this.faults.disk.unslow(this.nodes);
    this.faults.disk.repair(this.nodes);
    this.faults.process.start(this.nodes, { skipsExited: true });
  }

  async health(): Promise<readonly NodeHealth[]> {
    if (this.#system.health === undefined)
      return this.nodes.map((node) => ({
        node,
        probe: 'process',
        ...(this.faults.process.isDown(node) && { problem: 'is not running' }),
      }));
    // A run has the same hash with and without the probes.
    this.world.trace.close();
    return this.#system.health(this.time);
  }

  async settle(): Promise<void> {
    if (this.#system.settle === undefined) return;
    // Adding an invariant must not change the hash of a stored run.
    this.world.trace.close();
    let isSettled = false;
    this.#system.settle(() => {
      isSettled = true;
    });
    if (!isSettled) await this.time.runUntil(() => isSettled);
  }

  close(): void {
    this.world.actions?.close();
    this.#system.close?.();
  }
}
