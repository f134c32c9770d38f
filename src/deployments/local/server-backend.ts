/**
 * External servers as processes on this machine. Each node has its own loopback address, so that all nodes
 * can use the same ports.
 */
import { join } from 'node:path';
import type { NodeId } from '../../core/node.ts';
import type { NodeExec } from '../../core/node-exec.ts';
import type { ServerNode } from '../../target/server-target.ts';
import type { BackendSpec, NodeBackend } from '../linux/backend.ts';
import { CleanupRegistry } from '../linux/cleanup/cleanup-registry.ts';
import { NodeRunner } from '../linux/node-runner.ts';
import { installHere } from '../linux/server/install.ts';
import { portsOf, registerDaemons, serverNodes, serverSpec } from '../linux/server/nodes.ts';
import { checkPortsFree } from '../linux/server/prepare.ts';
import { LocalClockFaults } from './clock-faults.ts';
import { checkNoFalsePeer, type LoopbackHosts, reserveLoopbackHosts } from './loopback-hosts.ts';

export class LocalServerBackend implements NodeBackend {
  readonly nodes: ReadonlyMap<NodeId, NodeRunner>;
  readonly servers: readonly ServerNode[];
  readonly faults: { readonly clock?: LocalClockFaults };
  readonly #cleanup: CleanupRegistry;
  readonly #loopback: LoopbackHosts;

  private constructor(
    spec: BackendSpec,
    servers: readonly ServerNode[],
    cleanup: CleanupRegistry,
    faults: LocalServerBackend['faults'],
    loopback: LoopbackHosts,
  ) {
    this.#loopback = loopback;
    this.#cleanup = cleanup;
    this.faults = faults;
    this.servers = servers;
    this.nodes = new Map(this.servers.map((node) => [node.id, this.#runner(spec, node)]));
    registerDaemons(spec, cleanup);
  }

  static async open(spec: BackendSpec): Promise<LocalServerBackend> {
    const loopback = await reserveLoopbackHosts(spec.nodes.length, 'or use --on docker');
    try {
      const servers = serverNodes(
        spec,
        spec.nodes.map((node, i) => ({ node, host: loopback.hosts[i]! })),
      );
      for (const node of servers) await checkPortsFree(node.id, node.host, portsOf(spec, node));
      await checkNoFalsePeer(servers.map((node) => portsOf(spec, node)));
      await installHere(spec);
      const faults = spec.needs.includes('clock.skew') ? { clock: await LocalClockFaults.make(spec) } : {};
      return new LocalServerBackend(
        spec,
        servers,
        await CleanupRegistry.start(spec.runDir),
        faults,
        loopback,
      );
    } catch (error) {
      loopback.release();
      throw error;
    }
  }

  readonly exec: NodeExec = (node, argv, stop) => this.nodes.get(node)!.commands.run(argv, stop);

  async heal(): Promise<void> {
    this.faults.clock?.reset();
  }

  async close(): Promise<void> {
    await this.heal();
    await this.#cleanup.close();
    this.#loopback.release();
  }

  #runner(spec: BackendSpec, node: ServerNode): NodeRunner {
    const { id } = node;
    const { clock } = this.faults;
    return new NodeRunner(id, {
      spec: () => serverSpec(spec, node, join(spec.runDir, 'data', id)),
      wrap: () => clock?.wrap(id) ?? [],
      onSpawn: (process) => this.#cleanup.watch(id, process),
      onGone: (process) => {
        this.#cleanup.forget(id, process);
        clock?.onProcessGone(process.pid);
      },
      onCommandExit: (pid) => clock?.onProcessGone(pid),
      onLog: (text) => spec.events.onLog(id, text),
      onUnaskedExit: (reason, crash) => spec.events.onUnaskedExit(id, reason, crash),
    });
  }
}
