/** Schedules jobs in FIFO order, regardless of tenant. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import type { Tenant } from '../state/records.ts';
import { Tables } from '../state/tables.ts';

class SingleQueue extends Tables {
  protected override isServedBefore(a: Tenant, b: Tenant): boolean {
    return this.#waitingSince(a) < this.#waitingSince(b);
  }

  #waitingSince({ name }: Tenant): number {
    return this.queueOf(name).first?.number ?? Infinity;
  }

  /** Also disables preemption. */
  override shareOf(): number {
    return 0;
  }
}

const bug: Bug<Message> = {
  name: 'fifo-starvation',
  formerName: 'first-come-first-served',
  summary: 'Jobs run in FIFO order, so a tenant with many jobs starves all others.',
  incident:
    'Postel, https://github.com/postel-sh/postel/issues/126 (2026): FIFO reservation let one tenant ' +
    'starve all others.',
  caughtBy: 'fair-share',
  seeds: 20,
  soak: { workload: 'fair-share' },
  program: (env) => new SchedulerNode(env, { tables: (limits) => new SingleQueue(limits) }),
};

export default bug;
