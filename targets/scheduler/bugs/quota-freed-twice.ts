/** A job's quota is released on cancellation, and again when its worker has stopped it. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import type { Lease, Tenant } from '../state/records.ts';
import { minus, type Resources } from '../state/resources.ts';
import { Tables } from '../state/tables.ts';

class DoubleReleaseTables extends Tables {
  override putLease(lease: Lease): void {
    super.putLease(lease);
    if (!lease.isRevoked) return;
    const tenant = this.tenants.get(lease.tenant)!;
    this.putTenant({ ...tenant, used: minus(tenant.used, lease.size) });
  }

  /** Clamps usage at zero, since a negative value would expose the bug. */
  override putTenant(tenant: Tenant): void {
    super.putTenant({ ...tenant, used: clampedAtZero(tenant.used) });
  }
}

function clampedAtZero({ cpu, memory, slots }: Resources): Resources {
  return { cpu: Math.max(0, cpu), memory: Math.max(0, memory), slots: Math.max(0, slots) };
}

const bug: Bug<Message> = {
  name: 'quota-freed-twice',
  summary: 'Cancelling a running job releases its quota twice, so the tenant can exceed it.',
  incident:
    'Kubernetes, https://github.com/kubernetes/kubernetes/pull/30396 (2016): negative usage let a tenant ' +
    'game its quota.',
  caughtBy: 'jobs',
  seeds: 50,
  soak: { workload: 'jobs' },
  program: (env) => new SchedulerNode(env, { tables: (limits) => new DoubleReleaseTables(limits) }),
};

export default bug;
