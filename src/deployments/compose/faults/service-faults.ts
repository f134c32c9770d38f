/** The faults of the services' own resources: disks, clocks, CPU and memory. */

import type { Faults } from '../../../core/cluster.ts';
import { BadInputError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import type { CheckResult } from '../../../core/verdict/verdict.ts';
import type { BackendSpec } from '../../linux/backend.ts';
import { ContainerResourceFaults } from '../../linux/resource-faults.ts';
import type { QuietPeriods } from '../../project/quiet-periods.ts';
import type { RunningProject } from '../running-project.ts';
import type { ServiceNode } from '../service-node.ts';
import { Equipment, NOT_PRELOADED } from './equip.ts';
import type { OwnLimits } from './pause-lease.ts';
import { ServiceClockFaults } from './service-clocks.ts';
import { ServiceDiskFaults } from './service-disks.ts';
import { checkLimits, type EngineLimits, ServiceLimits } from './service-limits.ts';

/** What libfaketime prints before a program hangs that calls for the time from within `malloc`. */
const CLASH = 'libfaketime: Cannot recover';

export class ServiceFaults {
  readonly equipment: Equipment;
  readonly #spec: BackendSpec;
  readonly #project: RunningProject;
  readonly #quiet: QuietPeriods;
  readonly #limits = new Map<NodeId, ServiceLimits>();
  readonly #clashes = new Set<NodeId>();
  #disks: ServiceDiskFaults | undefined;

  constructor(spec: BackendSpec, project: RunningProject, quiet: QuietPeriods) {
    this.#spec = spec;
    this.#project = project;
    this.#quiet = quiet;
    this.equipment = new Equipment(spec, project);
  }

  /** Call before the services start. */
  async faultsFor(
    nodes: ReadonlyMap<NodeId, ServiceNode>,
  ): Promise<Pick<Faults, 'disk' | 'clock' | 'resources'>> {
    const { disks, clocks } = this.equipment;
    this.#disks = new ServiceDiskFaults(nodes, disks, this.#quiet);
    const clock = new ServiceClockFaults(clocks, this.#quiet);
    return { disk: this.#disks, clock, ...(await this.#resourceFaults(nodes)) };
  }

  async #resourceFaults(nodes: ReadonlyMap<NodeId, ServiceNode>): Promise<Pick<Faults, 'resources'>> {
    const { needs } = this.#spec;
    if (!needs.some((need) => need.startsWith('resource.'))) return {};
    const engine = (await this.#project.runEngine.engine.info()) as EngineLimits;
    checkLimits(needs, engine);
    for (const [id, node] of nodes) {
      const { HostConfig: own } = await node.container.inspect();
      this.#limits.set(id, new ServiceLimits(node, own, engine, this.#quiet));
    }
    return { resources: new ContainerResourceFaults((id) => this.#limits.get(id)!) };
  }

  onLog(id: NodeId, text: string): void {
    if (this.equipment.clocks.has(id) && text.startsWith(CLASH)) this.#clashes.add(id);
  }

  /** Throws `BadInputError` if libfaketime has broken a service, which is not the service's failure. */
  checkClashes(): void {
    if (this.#clashes.size === 0) return;
    throw new BadInputError(
      'no-capability',
      `clock faults need libfaketime, which clashes with a library, such as jemalloc, of ` +
        `${[...this.#clashes].join(', ')}; name the other services with --nemesis-targets`,
    );
  }

  /** The services are ready. Throws `BadInputError` if none of them can get a wrong clock. */
  async checkClocks(): Promise<void> {
    const { clocks } = this.equipment;
    const preloaded = new Set<NodeId>();
    for (const [id, { agent }] of clocks) if (await agent.call('isPreloaded', undefined)) preloaded.add(id);
    if (preloaded.size < clocks.size) this.equipment.check(NOT_PRELOADED, (id) => preloaded.has(id));
  }

  unsyncedData(): CheckResult | undefined {
    return this.#disks?.unsyncedData();
  }

  wipe(node: NodeId): Promise<number> {
    return this.#disks!.wipe(node);
  }

  withoutStalls<T>(node: NodeId, act: () => Promise<T>): Promise<T> {
    return this.#disks!.withoutStalls(node, act);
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
    const clock = action === 'start' ? this.equipment.clocks.get(id) : undefined;
    // An agent that is lost ends the run by itself.
    clock?.agent.call('onStart', undefined).catch(() => {});
  }

  async heal(): Promise<void> {
    await Promise.all([...this.#limits.values()].map((limits) => limits.lift()));
    await Promise.all(this.equipment.all.map(({ agent }) => agent.call('heal', undefined)));
  }

  /** The services have stopped. */
  async close(): Promise<void> {
    await Promise.all(this.equipment.all.map((each) => each.close()));
  }
}
