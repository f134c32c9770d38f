/** A simulated cluster for scenario tests, which issue operations, inject faults and inspect nodes. */
import { SimCluster } from '../../../src/deployments/sim/cluster.ts';
import {
  type Completion,
  type NodeId,
  nodeIds,
  type Settings,
  settingsInForce,
  type Target,
  withSettingAliases,
} from '../../../src/index.ts';

export interface TestClusterOptions {
  readonly nodes?: number;
  readonly workload: string;
  readonly seed?: number;
  readonly settings?: Settings;
}

export class TestCluster {
  readonly cluster: SimCluster;
  /** The nodes' log lines. */
  readonly logs: string[] = [];
  #clients = 0;

  constructor(target: Target, { nodes = 3, workload, seed = 1, settings = {} }: TestClusterOptions) {
    this.cluster = new SimCluster({
      target: { ...target, kind: 'env' },
      targetPath: '',
      bundle: async () => {},
      settings: { ...settingsInForce(target.settings), ...withSettingAliases(target.settings, settings) },
      workload,
      nodes: nodeIds(nodes),
      concurrency: 1,
      seed,
      needs: [],
      runDir: '',
      onLog: ({ node, text }) => void this.logs.push(`${node} ${text}`),
    });
  }

  async advance(ms: number): Promise<void> {
    const endNs = this.cluster.time.nowNs() + 1e6 * ms;
    this.cluster.world.wakeAt(endNs, () => {});
    await this.cluster.time.runUntil(() => this.cluster.time.nowNs() >= endNs);
  }

  /** Creates a client at this node, and returns a function that runs one operation. */
  client(node: NodeId): (f: string, key: string, value: unknown) => Promise<Completion> {
    const client = this.cluster.client(this.#clients++, node);
    return async (f, key, value) => {
      let result: Completion | undefined;
      client.invoke({ f, key, value }, (completion) => {
        result = completion;
      });
      await this.cluster.time.runUntil(() => result !== undefined);
      return result!;
    };
  }

  status(node: NodeId): Readonly<Record<string, unknown>> {
    return this.cluster.world.machine(node).process?.handler?.status?.() ?? {};
  }
}
