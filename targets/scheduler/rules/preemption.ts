/**
 * Preemption for a tenant below its fair share. A victim must be left with at least the weighted share that
 * the preemptor reaches, so two tenants cannot keep preempting each other. The newest leases are revoked
 * first, which loses the least work.
 */
import type { Job, Lease, Tenant, WorkerRecord } from '../state/records.ts';
import { fits, minus, plus, type Resources } from '../state/resources.ts';
import type { Tables } from '../state/tables.ts';

/** The leases to revoke so that the tenant's next job can start. Empty if that would be unfair. */
export function preempt(tables: Tables, name: string): readonly Lease[] {
  const tenant = tables.tenants.get(name);
  const job = tables.queueOf(name).first;
  if (tenant === undefined || job === undefined) return [];
  if (!fits(tenant.quota, tenant.used, job.size)) return [];
  let fewest: readonly Lease[] | undefined;
  for (const worker of tables.workers.values()) {
    if (!tables.takesJobs(worker)) continue;
    const victims = victimsOn(tables, worker, { tenant, job });
    if (victims !== undefined && victims.length < (fewest?.length ?? Infinity)) fewest = victims;
  }
  return fewest ?? [];
}

/** Returns undefined if preemption cannot free enough capacity on this worker. */
function victimsOn(
  tables: Tables,
  { node, capacity, used }: WorkerRecord,
  { tenant, job }: { readonly tenant: Tenant; readonly job: Job },
): readonly Lease[] | undefined {
  const here = [...tables.leases.values()].filter((lease) => lease.node === node);
  // Leases that are already revoked count as free capacity.
  let left = here.filter(({ isRevoked }) => isRevoked).reduce((sum, { size }) => minus(sum, size), used);
  const target = tables.shareOf({ ...tenant, used: plus(tenant.used, job.size) });
  const usageAfter = new Map<string, Resources>();
  const victims: Lease[] = [];
  const youngestFirst = here.filter(({ isRevoked }) => !isRevoked).sort((a, b) => b.token - a.token);
  for (const lease of youngestFirst) {
    if (fits(capacity, left, job.size)) break;
    const owner = tables.tenants.get(lease.tenant)!;
    const after = minus(usageAfter.get(owner.name) ?? owner.used, lease.size);
    if (owner.name === tenant.name || tables.shareOf({ ...owner, used: after }) < target) continue;
    usageAfter.set(owner.name, after);
    left = minus(left, lease.size);
    victims.push(lease);
  }
  return fits(capacity, left, job.size) ? victims : undefined;
}
