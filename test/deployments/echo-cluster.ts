/** A cluster of the echo target on any deployment, with helpers that query its nodes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { bundleWhole } from '../../src/catalog/module.ts';
import type { ClusterSpec, Deployment } from '../../src/deployments/deployment.ts';
import type { Capability, Client, Cluster, NodeId, Target } from '../../src/index.ts';
import { withKind } from '../../src/target/kinds.ts';

/** Plain JavaScript, which a node's process can load too. */
const ECHO = fileURLToPath(new URL('../fixtures/echo/index.mjs', import.meta.url));
const { default: echo } = (await import(/* @vite-ignore */ pathToFileURL(ECHO).href)) as { default: Target };

export const NODES = ['n1', 'n2', 'n3'];

export interface Answer {
  readonly count: number;
  /** The number of gossip messages received from each peer. */
  readonly told: Readonly<Record<NodeId, number>>;
  /** The disk error of a failed save. */
  readonly error: string | null;
  readonly nowMs: number;
  readonly monotonicMs: number;
}

export class EchoCluster {
  readonly cluster: Cluster;
  readonly runDir: string;
  #processes = 0;

  private constructor(cluster: Cluster, runDir: string) {
    this.cluster = cluster;
    this.runDir = runDir;
  }

  static async start(deployment: Deployment, needs: readonly Capability[]): Promise<EchoCluster> {
    const runDir = mkdtempSync(join(tmpdir(), 'faultline-conformance-'));
    const spec: ClusterSpec = {
      target: withKind('env', echo),
      targetPath: ECHO,
      bundle: bundleWhole,
      settings: {},
      workload: 'echo',
      nodes: NODES,
      concurrency: 3,
      seed: 1,
      needs,
      runDir,
      onLog: () => {},
    };
    try {
      const cluster = await deployment.start(spec);
      await cluster.ready();
      return new EchoCluster(cluster, runDir);
    } catch (error) {
      rmSync(runDir, { recursive: true });
      throw error;
    }
  }

  /** Sends a request to a node on a new connection. */
  async ask(node: NodeId, f: 'get' | 'add' | 'scribble' | 'save' | 'publish' = 'get'): Promise<Answer> {
    const client: Client = this.cluster.client(this.#processes++, node);
    try {
      return await new Promise((resolve) => client.invoke({ f }, ({ value }) => resolve(value as Answer)));
    } finally {
      client.close();
    }
  }

  /** Resolves when a new gossip message from `from` has reached `to`. */
  async hears(to: NodeId, from: NodeId): Promise<void> {
    const before = await this.told(to, from);
    await until(async () => {
      await this.ask(from, 'add');
      return (await this.told(to, from)) > before;
    });
  }

  /** Whether gossip from `from` reaches the third node but not `to`. */
  async isDeaf(to: NodeId, from: NodeId): Promise<boolean> {
    const before = await this.told(to, from);
    await this.hears(NODES.find((node) => node !== to && node !== from)!, from);
    return (await this.told(to, from)) === before;
  }

  /**
   * The latency of the next gossip message from `from` to `to`, in milliseconds, with no older one in flight.
   */
  async travelMs(to: NodeId, from: NodeId): Promise<number> {
    let before = -1;
    await until(async () => {
      const last = before;
      before = await this.told(to, from);
      return before === last;
    });
    const startMs = performance.now();
    await this.hears(to, from);
    return performance.now() - startMs;
  }

  /** The number of gossip messages that the node has received from `from`. */
  async told(node: NodeId, from: NodeId): Promise<number> {
    return (await this.ask(node)).told[from] ?? 0;
  }

  async close(): Promise<void> {
    await this.cluster.close();
    rmSync(this.runDir, { recursive: true, force: true });
  }
}

export async function until(holds: () => boolean | Promise<boolean>, intervalMs = 20): Promise<void> {
  while (!(await holds())) await new Promise((resolve) => setTimeout(resolve, intervalMs));
}
