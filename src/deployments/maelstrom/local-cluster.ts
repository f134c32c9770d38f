/**
 * Maelstrom nodes as processes on this machine. The network, the services and the clients are in this one.
 */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Client } from '../../core/client.ts';
import type { Cluster, Faults, NodeExit } from '../../core/cluster.ts';
import type { ClusterView } from '../../core/context.ts';
import type { NodeId } from '../../core/node.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import { RealTime } from '../../env/real/real-time.ts';
import { SERVICES } from '../../runtimes/maelstrom/services.ts';
import type { MaelstromTarget } from '../../target/maelstrom-target.ts';
import type { ClusterSpec } from '../deployment.ts';
import { CleanupRegistry } from '../linux/cleanup/cleanup-registry.ts';
import { removeResources } from '../linux/cleanup/resources.ts';
import { NodeProcessFaults } from '../linux/process-faults.ts';
import { watchProcesses } from '../linux/process-watch.ts';
import { startLimitS } from '../linux/start-timeout.ts';
import { LocalNode, type LocalNodeOptions } from './local-node.ts';
import { commandLineOf } from './program.ts';
import { IN_FLIGHT_MAX, Router } from './router.ts';
import { Session } from './session.ts';

interface Resources extends Pick<LocalNodeOptions, 'argv' | 'registry'> {
  readonly directory: string;
}

export class LocalMaelstromCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly time = new RealTime();
  readonly view: ClusterView;
  readonly faults: Required<Pick<Faults, 'net' | 'process'>>;
  readonly checkers: readonly Checker[];
  /** An exit ends the run with a `NodeFailure` instead. */
  readonly exits: readonly NodeExit[] = [];
  readonly #spec: ClusterSpec;
  readonly #target: MaelstromTarget;
  readonly #resources: Resources;
  readonly #marker = randomUUID();
  readonly #session: Session;
  readonly #router: Router;
  readonly #nodes: ReadonlyMap<NodeId, LocalNode>;
  #hasStarted = false;
  #error: { readonly thrown: unknown } | null = null;
  #closed: Promise<void> | null = null;
  #endWatch: (() => void) | undefined;

  static async start(spec: ClusterSpec, target: MaelstromTarget): Promise<LocalMaelstromCluster> {
    const directory = path.resolve(spec.runDir || mkdtempSync(path.join(tmpdir(), 'faultline-')));
    try {
      const argv = await commandLineOf(target.maelstrom, directory, spec.bundle);
      const registry = await CleanupRegistry.start(directory);
      return new LocalMaelstromCluster(spec, target, { directory, argv, registry });
    } catch (error) {
      if (spec.runDir === '') rmSync(directory, { recursive: true, force: true });
      throw error;
    }
  }

  private constructor(spec: ClusterSpec, target: MaelstromTarget, resources: Resources) {
    this.nodes = spec.nodes;
    this.#spec = spec;
    this.#target = target;
    this.#resources = resources;
    const session = new Session(spec, () => (this.#hasStarted ? this.time.nowNs() : 0));
    const { network, traffic } = session;
    const onError = (thrown: unknown) => {
      this.#error ??= { thrown };
      this.time.fail(thrown);
    };
    const onStorm = (sender: NodeId) =>
      this.#node(sender).fail(
        'flood',
        `is part of a message storm: over ${IN_FLIGHT_MAX} messages are in flight`,
      );
    const initTimeoutS = startLimitS(spec, Number(spec.settings['init-timeout']));
    const settings = { ...spec.settings, 'init-timeout': initTimeoutS };
    const router = new Router({ ...spec, settings, network, traffic, onStorm, onError });
    for (const [name, service] of Object.entries(SERVICES)) router.attach(name, service).onStart();
    const marker = this.#marker;
    resources.registry.willMake({ kind: 'marked-processes', marker });
    const shared = {
      ...resources,
      marker,
      session,
      router,
      onError,
      workload: spec.workload,
      program: target.program,
    };
    const nodes = spec.nodes.map(
      (id) => new LocalNode({ ...shared, id, cwd: path.join(resources.directory, 'data', id) }),
    );
    this.#session = session;
    this.#router = router;
    this.#nodes = new Map(nodes.map((node) => [node.id, node]));
    this.checkers = [session.checker];
    this.faults = { net: network, process: new NodeProcessFaults((id) => this.#node(id)) };
    this.view = {
      get nodes() {
        return nodes.map((node) => node.view);
      },
    };
  }

  async ready(): Promise<void> {
    let isStarted = false;
    const starts = [...this.#nodes.values()].map((node) => node.start());
    this.time.hold(Promise.all(starts).then(() => (isStarted = true)));
    await this.time.runUntil(() => isStarted);
    this.time.restart();
    this.#hasStarted = true;
    const { onNodeEvent } = this.#spec;
    this.#endWatch ??= onNodeEvent && watchProcesses([...this.#nodes.values()], this.time, onNodeEvent);
  }

  client(process: number, node: NodeId): Client {
    const id = `c${process}`;
    const client = this.#router.attach(id, (env) => this.#target.clients[this.#spec.workload]!(env, node));
    return {
      servingNode: node,
      invoke: (op, done) => client.invoke(op, done),
      close: () => {
        client.close();
        this.#router.detach(id);
      },
    };
  }

  /** Rejects if a node has failed, which may happen after the last operation. */
  async heal(): Promise<void> {
    await this.#throwIfFailed();
    this.#session.network.heal();
    this.#session.network.unshape();
    await this.faults.process.resume!(this.nodes);
    await this.faults.process.start(this.nodes);
    await this.#throwIfFailed();
  }

  /** The first failure is the cause; others may follow from it. */
  async #throwIfFailed(): Promise<void> {
    await Promise.all([...this.#nodes.values()].map((node) => node.failure));
    if (this.#error !== null) throw this.#error.thrown;
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    const { registry, directory } = this.#resources;
    this.#endWatch?.();
    this.time.stop();
    this.#router.close();
    await Promise.all([...this.#nodes.values()].map((node) => node.retire()));
    removeResources([{ kind: 'marked-processes', marker: this.#marker }]);
    await registry.close();
    if (this.#spec.runDir === '') rmSync(directory, { recursive: true, force: true });
  }

  #node(id: NodeId): LocalNode {
    return this.#nodes.get(id)!;
  }
}
