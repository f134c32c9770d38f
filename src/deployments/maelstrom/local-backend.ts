/**
 * Maelstrom nodes as processes on this machine. The network, the services and the clients are in this one.
 */
import { once } from 'node:events';
import path from 'node:path';
import type { Client } from '../../core/client.ts';
import type { NodeId } from '../../core/node.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import type { Network } from '../../runtimes/maelstrom/network.ts';
import { SERVICES } from '../../runtimes/maelstrom/services.ts';
import type { MaelstromTarget } from '../../target/maelstrom-target.ts';
import type { BackendSpec, NodeBackend } from '../linux/backend.ts';
import { CleanupRegistry } from '../linux/cleanup/cleanup-registry.ts';
import { removeResources } from '../linux/cleanup/resources.ts';
import { startLimitS } from '../linux/start-timeout.ts';
import { LocalNode, type LocalNodeOptions } from './local-node.ts';
import { commandLineOf } from './program.ts';
import { IN_FLIGHT_MAX, Router } from './router.ts';
import { Session } from './session.ts';

type Resources = Pick<LocalNodeOptions, 'argv' | 'registry'>;

export class LocalMaelstromBackend implements NodeBackend {
  readonly nodes: ReadonlyMap<NodeId, LocalNode>;
  readonly faults: { readonly net: Network };
  readonly checkers: readonly Checker[];
  readonly #spec: BackendSpec;
  readonly #target: MaelstromTarget;
  readonly #registry: CleanupRegistry;
  readonly #router: Router;
  readonly #failure = new AbortController();

  static async open(spec: BackendSpec, target: MaelstromTarget): Promise<LocalMaelstromBackend> {
    const argv = await commandLineOf(target.maelstrom, spec.runDir, spec.bundle);
    const registry = await CleanupRegistry.start(spec.runDir);
    return new LocalMaelstromBackend(spec, target, { argv, registry });
  }

  private constructor(spec: BackendSpec, target: MaelstromTarget, resources: Resources) {
    const { token: marker, workload, runDir } = spec;
    const session = new Session(spec, spec.nowNs);
    const { network, traffic } = session;
    const onError = (thrown: unknown) => {
      spec.events.onFailure(thrown);
      this.#failure.abort(thrown);
    };
    const onStorm = (sender: NodeId) =>
      this.nodes
        .get(sender)!
        .fail('flood', `is part of a message storm: over ${IN_FLIGHT_MAX} messages are in flight`);
    const initTimeoutS = startLimitS(spec, Number(spec.settings['init-timeout']));
    const settings = { ...spec.settings, 'init-timeout': initTimeoutS };
    const router = new Router({ ...spec, settings, network, traffic, onStorm, onError });
    for (const [name, service] of Object.entries(SERVICES)) router.attach(name, service).onStart();
    resources.registry.willMake({ kind: 'marked-processes', marker });
    const failed = once(this.#failure.signal, 'abort').then(() => this.#failure.signal.reason);
    const shared = {
      ...resources,
      marker,
      session,
      router,
      onError,
      failed,
      workload,
      program: target.program,
    };
    const nodeOf = (id: NodeId) => new LocalNode({ ...shared, id, cwd: path.join(runDir, 'data', id) });
    this.nodes = new Map(spec.nodes.map((id) => [id, nodeOf(id)]));
    this.faults = { net: network };
    this.checkers = [session.checker];
    this.#spec = spec;
    this.#target = target;
    this.#registry = resources.registry;
    this.#router = router;
  }

  client(id: string, node: NodeId): Client {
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

  async heal(): Promise<void> {
    await this.throwIfFailed();
    this.faults.net.heal();
    this.faults.net.unshape();
  }

  /** The first failure is the cause; others may follow from it. */
  async throwIfFailed(): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node.failure));
    this.#failure.signal.throwIfAborted();
  }

  async close(): Promise<void> {
    this.#router.close();
    removeResources([{ kind: 'marked-processes', marker: this.#spec.token }]);
    await this.#registry.close();
  }
}
