/**
 * External servers as processes on this machine. Each node has its own loopback address, so that all nodes
 * can use the same ports.
 */
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import type { NodeId } from '../../core/node.ts';
import type { ServerNode } from '../../target/server-target.ts';
import type { BackendSpec, NodeBackend } from '../linux/backend.ts';
import { CleanupRegistry } from '../linux/cleanup-registry.ts';
import { NodeRunner } from '../linux/node-runner.ts';
import { installHere } from '../linux/server/install.ts';
import {
  portsOf,
  registerDaemons,
  type ServerMachine,
  serverNodes,
  serverSpec,
} from '../linux/server/nodes.ts';
import { checkPortsFree } from '../linux/server/prepare.ts';
import { LocalClockFaults } from './clock-faults.ts';

const FIRST_NODE = 11;

export class LocalServerBackend implements NodeBackend {
  readonly nodes: ReadonlyMap<NodeId, NodeRunner>;
  readonly servers: readonly ServerNode[];
  readonly faults: { readonly clock?: LocalClockFaults };
  readonly #cleanup: CleanupRegistry;

  private constructor(
    spec: BackendSpec,
    servers: readonly ServerNode[],
    cleanup: CleanupRegistry,
    faults: LocalServerBackend['faults'],
  ) {
    this.#cleanup = cleanup;
    this.faults = faults;
    this.servers = servers;
    this.nodes = new Map(this.servers.map((node) => [node.id, this.#runner(spec, node)]));
    registerDaemons(spec, cleanup);
  }

  static async open(spec: BackendSpec): Promise<LocalServerBackend> {
    const servers = serverNodes(spec, loopbackHosts(spec.nodes));
    for (const node of servers) await checkPortsFree(node.id, node.host, portsOf(spec, node));
    await installHere(spec);
    const faults = spec.needs.includes('clock.skew') ? { clock: await LocalClockFaults.make(spec) } : {};
    return new LocalServerBackend(spec, servers, await CleanupRegistry.start(spec.runDir), faults);
  }

  async heal(): Promise<void> {
    this.faults.clock?.reset();
  }

  async close(): Promise<void> {
    await this.heal();
    await this.#cleanup.close();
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
      onLog: (text) => spec.events.onLog(id, text),
      onUnaskedExit: (reason, isClean) => spec.events.onUnaskedExit(id, reason, isClean),
    });
  }
}

/** All of 127.0.0.0/8 is loopback. A random subnet keeps concurrent runs apart. */
function loopbackHosts(nodes: readonly NodeId[]): ServerMachine[] {
  const subnet = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
  return nodes.map((node, i) => ({ node, host: `${subnet}.${FIRST_NODE + i}` }));
}
