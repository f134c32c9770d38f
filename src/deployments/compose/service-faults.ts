/** The faults of the services' own resources: CPU and memory. */
import type { Faults } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import type { BackendSpec } from '../linux/backend.ts';
import { ContainerResourceFaults } from '../linux/resource-faults.ts';
import type { OwnLimits } from './pause-lease.ts';
import type { QuietPeriods } from './quiet-periods.ts';
import type { RunningProject } from './running-project.ts';
import { checkLimits, type EngineLimits, ServiceLimits } from './service-limits.ts';
import type { ServiceNode } from './service-node.ts';

export class ServiceFaults {
  readonly #spec: BackendSpec;
  readonly #project: RunningProject;
  readonly #quiet: QuietPeriods;
  readonly #limits = new Map<NodeId, ServiceLimits>();

  constructor(spec: BackendSpec, project: RunningProject, quiet: QuietPeriods) {
    this.#spec = spec;
    this.#project = project;
    this.#quiet = quiet;
  }

  /** Call before the services start. */
  async faultsFor(nodes: ReadonlyMap<NodeId, ServiceNode>): Promise<Pick<Faults, 'resources'>> {
    const { needs } = this.#spec;
    if (!needs.some((need) => need.startsWith('resource.'))) return {};
    const engine = (await this.#project.engine.info()) as EngineLimits;
    checkLimits(needs, engine);
    for (const [id, node] of nodes) {
      const { HostConfig: own } = await node.container.inspect();
      this.#limits.set(id, new ServiceLimits(node, own, engine, this.#quiet));
    }
    return { resources: new ContainerResourceFaults((id) => this.#limits.get(id)!) };
  }

  /** What the lease must restore. Undefined if the run has no such fault. */
  get ownLimits(): OwnLimits | undefined {
    if (this.#limits.size === 0) return undefined;
    const { needs } = this.#spec;
    return Object.fromEntries(
      [...this.#limits].map(([id, { ownCpu, ownMemory }]) => [
        this.#project.container(id).id,
        {
          ...(needs.includes('resource.cpu') && ownCpu),
          ...(needs.includes('resource.memory') && ownMemory),
        },
      ]),
    );
  }

  /** An event of the engine. */
  onEvent(id: NodeId, action: string): void {
    if (action === 'oom') this.#limits.get(id)?.onOom();
  }

  async heal(): Promise<void> {
    await Promise.all([...this.#limits.values()].map((limits) => limits.lift()));
  }
}
