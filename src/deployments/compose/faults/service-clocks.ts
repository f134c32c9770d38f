/** Clock faults of Compose services. They count the services that have read the wrong time. */
import type { ClockFaults, Effect, Strobe } from '../../../core/cluster.ts';
import type { NodeId } from '../../../core/node.ts';
import type { ClockChange } from '../../linux/protocol.ts';
import type { QuietPeriods } from '../../project/quiet-periods.ts';
import { IN_QUIET_PERIOD } from './service-disks.ts';
import type { ServiceEquipment } from './service-equipment.ts';

export class ServiceClockFaults implements ClockFaults {
  readonly #clocks: ReadonlyMap<NodeId, ServiceEquipment>;
  readonly #quiet: QuietPeriods;

  constructor(clocks: ReadonlyMap<NodeId, ServiceEquipment>, quiet: QuietPeriods) {
    this.#clocks = clocks;
    this.#quiet = quiet;
  }

  bump(nodes: readonly NodeId[], offsetMs: number): Promise<Effect> {
    return this.#change(nodes, { bumpMs: offsetMs });
  }

  drift(nodes: readonly NodeId[], ratio: number): Promise<Effect> {
    return this.#change(nodes, { driftRatio: ratio });
  }

  strobe(nodes: readonly NodeId[], strobe: Strobe): Promise<Effect> {
    return this.#change(nodes, strobe);
  }

  reset(): Promise<Effect> {
    return this.#each([...this.#clocks.keys()], ({ agent }) => agent.call('resetClock', undefined));
  }

  async #change(nodes: readonly NodeId[], change: ClockChange): Promise<Effect> {
    const act = () => this.#each(nodes, ({ agent }) => agent.call('changeClock', change));
    return (await this.#quiet.inject(act)) ?? IN_QUIET_PERIOD;
  }

  async #each(nodes: readonly NodeId[], act: (clock: ServiceEquipment) => Promise<boolean>): Promise<Effect> {
    const skewed = nodes.filter((id) => this.#clocks.has(id));
    const proofs = await Promise.all(skewed.map((id) => act(this.#clocks.get(id)!)));
    const wrongTimeReadBy = skewed.filter((_, i) => proofs[i]);
    return { count: wrongTimeReadBy.length, evidence: { wrongTimeReadBy } };
  }
}
