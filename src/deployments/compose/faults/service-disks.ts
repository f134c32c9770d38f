/** Disk faults of Compose services. A service without a disk is unaffected, except that it loses power. */

import type { DiskDamage, DiskFaults, Effect, Repair } from '../../../core/cluster.ts';
import type { NodeId } from '../../../core/node.ts';
import type { CheckResult } from '../../../core/verdict/verdict.ts';
import { UNSYNCED_DATA } from '../../../core/warnings/of-results.ts';
import { AgentDiskFaults } from '../../linux/agent-disk.ts';
import type { QuietPeriods } from '../../project/quiet-periods.ts';
import type { ServiceNode } from '../service-node.ts';
import type { ServiceEquipment } from './service-equipment.ts';

export const IN_QUIET_PERIOD: Effect = { count: 0, evidence: {} };

export class ServiceDiskFaults implements DiskFaults {
  readonly #nodes: ReadonlyMap<NodeId, ServiceNode>;
  readonly #disks: ReadonlyMap<NodeId, ServiceEquipment>;
  readonly #quiet: QuietPeriods;
  readonly #faults: AgentDiskFaults;
  readonly #poweredOff = new Set<NodeId>();

  constructor(
    nodes: ReadonlyMap<NodeId, ServiceNode>,
    disks: ReadonlyMap<NodeId, ServiceEquipment>,
    quiet: QuietPeriods,
  ) {
    this.#nodes = nodes;
    this.#disks = disks;
    this.#quiet = quiet;
    const diskNodes = [...nodes].map(([id, node]) => {
      const diskNode = {
        get view() {
          return node.view;
        },
        get agent() {
          return disks.get(id)!.agent;
        },
        pause: () => node.pause(),
        cutPower: () => this.#cutPower(node),
      };
      return [id, diskNode] as const;
    });
    this.#faults = new AgentDiskFaults(new Map(diskNodes));
  }

  corrupt(nodes: readonly NodeId[], damage: DiskDamage, file?: string): Promise<Effect> {
    return this.#inject(() => this.#faults.corrupt(this.#withDisks(nodes), damage, file));
  }

  repair(nodes: readonly NodeId[]): Promise<Repair> {
    return this.#faults.repair(this.#withDisks(nodes));
  }

  fill(nodes: readonly NodeId[]): Promise<Effect> {
    return this.#inject(() => this.#faults.fill(this.#withDisks(nodes)));
  }

  /** A service that could not write may just have exited. */
  async free(nodes: readonly NodeId[]): Promise<Effect> {
    const effect = await this.#faults.free(this.#withDisks(nodes));
    await Promise.all(this.#withDisks(nodes).map((id) => this.#nodes.get(id)!.catchUp()));
    return effect;
  }

  slow(nodes: readonly NodeId[], stallMs: number): Promise<Effect> {
    return this.#inject(() => this.#faults.slow(this.#withDisks(nodes), stallMs));
  }

  unslow(nodes: readonly NodeId[]): Promise<Effect> {
    return this.#faults.unslow(this.#withDisks(nodes));
  }

  cutPower(nodes: readonly NodeId[]): Promise<Effect> {
    return this.#inject(() => this.#faults.cutPower(nodes));
  }

  /** Set if only services without a disk have lost power. Other seeds of a soak make up for that. */
  unsyncedData(): CheckResult | undefined {
    if (this.#poweredOff.size === 0 || this.#withDisks([...this.#poweredOff]).length > 0) return undefined;
    const summary = 'no service with a volume of its own lost power';
    const advice = `raise --time-limit, or pass --nemesis-targets ${[...this.#disks.keys()].join(',')}`;
    const singleRunWarning = `${summary}, so durability was not tested; ${advice}`;
    return { checker: UNSYNCED_DATA, valid: true, anomalies: [], summary, stats: { singleRunWarning } };
  }

  /** The node is down. Resolves to the number of files removed. */
  async wipe(node: NodeId): Promise<number> {
    return (await this.#quiet.inject(async () => this.#disks.get(node)?.agent.call('wipe', undefined))) ?? 0;
  }

  async withoutStalls<T>(node: NodeId, act: () => Promise<T>): Promise<T> {
    const agent = this.#disks.get(node)?.agent;
    await agent?.call('suspendStalls', undefined);
    try {
      return await act();
    } finally {
      await agent?.call('resumeStalls', undefined);
    }
  }

  async #cutPower(node: ServiceNode): Promise<{ pid: number | null; lostBytes: number; isSilent: boolean }> {
    const { pid, isSilent } = await node.powerOff();
    this.#poweredOff.add(node.id);
    const disk = node.view.state === 'down' ? this.#disks.get(node.id) : undefined;
    return { pid, isSilent, lostBytes: (await disk?.cutPower()) ?? 0 };
  }

  #withDisks(nodes: readonly NodeId[]): NodeId[] {
    return nodes.filter((id) => this.#disks.has(id));
  }

  async #inject(act: () => Promise<Effect>): Promise<Effect> {
    return (await this.#quiet.inject(act)) ?? IN_QUIET_PERIOD;
  }
}
