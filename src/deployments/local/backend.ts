/**
 * Nodes as unprivileged processes on this machine. Their traffic passes through fault proxies in the control
 * process. They exit when its pipes close, and a watchdog kills them if it is killed.
 */
import { join } from 'node:path';
import type { NodeId } from '../../core/node.ts';
import type { HostSpec } from '../../env/real/host-protocol.ts';
import { programTarget } from '../../target/server-target.ts';
import { entryPointOf } from '../deploys/installation.ts';
import type { BackendSpec, NodeBackend } from '../linux/backend.ts';
import { CleanupRegistry } from '../linux/cleanup/cleanup-registry.ts';
import { NodeRunner } from '../linux/node-runner.ts';
import { linksBetween, ProxyNet } from '../linux/proxy/proxy-net.ts';
import { startLimitS } from '../linux/start-timeout.ts';

export interface LocalOptions {
  /** Node i listens on this port + i. Default: ports chosen by the system. */
  readonly basePort?: number;
}

const LOOPBACK = '127.0.0.1';

export class LocalBackend implements NodeBackend {
  readonly nodes = new Map<NodeId, NodeRunner>();
  readonly faults: { readonly net: ProxyNet };
  readonly #spec: BackendSpec;
  readonly #options: LocalOptions;
  readonly #cleanup: CleanupRegistry;

  private constructor(spec: BackendSpec, options: LocalOptions, cleanup: CleanupRegistry) {
    this.#spec = spec;
    this.#options = options;
    this.#cleanup = cleanup;
    const addressOf = (node: NodeId) => this.nodes.get(node)?.address;
    const links = linksBetween(spec.nodes);
    this.faults = { net: new ProxyNet({ links, addressOf, seed: spec.seed }) };
    const { distanceMs } = programTarget(spec.target);
    for (const link of links) this.faults.net.place(link, distanceMs?.([link.from, link.to], spec) ?? 0);
    for (const node of spec.nodes) this.nodes.set(node, this.#makeNode(node));
  }

  static async open(spec: BackendSpec, options: LocalOptions = {}): Promise<LocalBackend> {
    const backend = new LocalBackend(spec, options, await CleanupRegistry.start(spec.runDir));
    try {
      await backend.faults.net.listen();
      return backend;
    } catch (error) {
      await backend.close();
      throw error;
    }
  }

  async heal(): Promise<void> {
    this.faults.net.mend();
    this.faults.net.unshape();
  }

  async close(): Promise<void> {
    await this.faults.net.close();
    await this.#cleanup.close();
  }

  #makeNode(id: NodeId): NodeRunner {
    const { events } = this.#spec;
    return new NodeRunner(id, {
      spec: () => this.#hostSpec(id),
      onSpawn: (process) => this.#cleanup.watch(id, process),
      onGone: (process) => this.#cleanup.forget(id, process),
      onLog: (text) => events.onLog(id, text),
      onUnaskedExit: (reason, crash) => events.onUnaskedExit(id, reason, crash),
    });
  }

  #hostSpec(id: NodeId): HostSpec {
    const { targetPath, bugPath, settings, nodes, token, runDir } = this.#spec;
    const { basePort } = this.#options;
    return {
      id,
      nodes,
      cluster: token,
      targetPath,
      ...(bugPath === undefined ? {} : { bugPath }),
      settings,
      dataDirectory: join(runDir, 'data', id),
      listen: { host: LOOPBACK, port: basePort === undefined ? 0 : basePort + nodes.indexOf(id) },
      addresses: this.faults.net.addressesFor(id),
      startTimeoutMs: 1000 * startLimitS(this.#spec),
      ...entryPointOf(this.#spec, id, this.#spec.installFolder),
    };
  }
}
